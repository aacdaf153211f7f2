import { createTransport } from 'nodemailer';
import { type AlertMessage, isSevere, linesOf } from './message.ts';

/**
 * Sends the events as one mail. Uses the SMTP server in the `server` attribute (`HOST` or `HOST:PORT`), with `user` and
 * `password` if set, and otherwise the host's `sendmail`.
 * @throws Error if the mail is not accepted
 */
export async function sendMail(message: AlertMessage): Promise<void> {
  const { recipient, attributes, cluster, member, events } = message;
  const { server, user, password, from = `holdfast@${member}` } = attributes;
  // TLS is required so that the password is never sent in clear text.
  const auth = user === undefined ? {} : { auth: { user, pass: password ?? '' }, requireTLS: true };
  const transport =
    server === undefined
      ? createTransport({ sendmail: true })
      : createTransport({ ...connectionOptions(server, user === undefined), ...auth });
  const worst = events.find(isSevere) ?? events[0];
  const more = events.length > 1 ? ` (and ${events.length - 1} more)` : '';
  const mail = {
    from,
    to: recipient,
    subject: `[${cluster}] ${worst?.text ?? ''}${more}`,
    text: `${linesOf(message).join('\n')}\n\nSent by ${member}. Event IDs: ${events.map(({ id }) => id).join(' ')}\n`,
  };
  await transport.sendMail(mail).catch((error: NodeJS.ErrnoException) => {
    const isMissing = server === undefined && error.code === 'ENOENT';
    throw isMissing
      ? new Error('sendmail is not installed on this node: set the attribute "server" to a mail server')
      : error;
  });
}

/**
 * Returns the SMTP options: implicit TLS on port 465, otherwise STARTTLS if offered. With STARTTLS, an open relay's
 * certificate is not verified, because it is usually self-signed and the alternative is clear text.
 */
function connectionOptions(server: string, isOpenRelay: boolean) {
  const { hostname, port } = new URL(`smtp://${server}`);
  const secure = port === '465';
  return {
    host: hostname.replace(/^\[|\]$/g, ''),
    port: Number(port || 25),
    secure,
    tls: { rejectUnauthorized: secure || !isOpenRelay },
  };
}
