// Sends the built-in alerts. Runs as a separate process so that no receiver can harm the daemon.
import { writeSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import type { AlertMessage, Refusal } from './message.ts';

const message = JSON.parse(await text(process.stdin)) as AlertMessage;
// Private CAs are installed in the system trust store, which Node.js does not use by default.
setDefaultCACertificates([...getCACertificates('default'), ...getCACertificates('system')]);
try {
  if (message.by === 'mail') await (await import('./mail.ts')).sendMail(message, printRefused);
  else await (await import('./webhook.ts')).postWebhook(message);
} catch (error) {
  // A failed connection to a host with several addresses has one error for each, and no message of its own.
  const errors = (error instanceof AggregateError ? error.errors : [error]) as Error[];
  const { refusal, syscall } = errors[0] as { refusal?: Refusal; syscall?: string };
  if (refusal || syscall) printRefused(refusal ?? { isUnavailable: true });
  const problem = errors.map((each) => each.message).join('; ');
  // Node.js advises a flag of its own, although the system trust store is already in use.
  const advice = "; add the issuer's certificate to the trust store of this host";
  process.stderr.write(`${problem.replace(/; [^;]*--use-system-ca/g, advice)}\n`);
  process.exit(1);
}

function printRefused(refused: Refusal): void {
  writeSync(1, JSON.stringify(refused));
}
