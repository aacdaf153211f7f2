// Sends alerts by webhook or mail. Runs as a separate process so that no receiver can harm the daemon.
import { text } from 'node:stream/consumers';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import type { AlertMessage } from './message.ts';

const message = JSON.parse(await text(process.stdin)) as AlertMessage;
// Private CAs are installed in the system trust store, which Node.js does not use by default.
setDefaultCACertificates([...getCACertificates('default'), ...getCACertificates('system')]);
try {
  if (message.by === 'mail') await (await import('./mail.ts')).sendMail(message);
  else await (await import('./webhook.ts')).postWebhook(message);
} catch (error) {
  const { message: problem, cause } = error as Error & { readonly cause?: Error };
  process.stderr.write(`${cause?.message || problem}\n`);
  process.exit(1);
}
