// Tells people what happened, by webhook or mail. A process of its own: whatever a receiver does, the daemon goes on.
import { text } from 'node:stream/consumers';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import type { AlertMessage } from './message.ts';

const message = JSON.parse(await text(process.stdin)) as AlertMessage;
// A company's own authorities are those of the machine, which Node does not trust by itself.
setDefaultCACertificates([...getCACertificates('default'), ...getCACertificates('system')]);
try {
  if (message.by === 'mail') await (await import('./mail.ts')).sendMail(message);
  else await (await import('./webhook.ts')).postWebhook(message);
} catch (error) {
  const { message: problem, cause } = error as Error & { readonly cause?: Error };
  process.stderr.write(`${cause?.message || problem}\n`);
  process.exit(1);
}
