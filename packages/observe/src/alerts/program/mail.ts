import { createTransport } from 'nodemailer';
import { type AlertMessage, isBad, linesOf } from './message.ts';

/**
 * Sends the events as one mail: through the SMTP server that the attribute `server` names (`HOST` or `HOST:PORT`), with
 * `user` and `password` where it wants them, else through this machine's own `sendmail`.
 * @throws Error when nobody took it
 */
export async function sendMail(message: AlertMessage): Promise<void> {
  const { recipient, attributes, cluster, member, events } = message;
  const { server, user, password, from = `holdfast@${member}` } = attributes;
  // A password goes over no open line, even where the server would take it.
  const auth = user === undefined ? {} : { auth: { user, pass: password ?? '' }, requireTLS: true };
  const transport =
    server === undefined
      ? createTransport({ sendmail: true })
      : createTransport({ ...addressOf(server, user === undefined), ...auth });
  const worst = events.find(isBad) ?? events[0];
  const more = events.length > 1 ? ` (and ${events.length - 1} more)` : '';
  const mail = {
    from,
    to: recipient,
    subject: `[${cluster}] ${worst?.text ?? ''}${more}`,
    text: `${linesOf(message).join('\n')}\n\nTold by ${member}. Ids: ${events.map(({ id }) => id).join(' ')}\n`,
  };
  await transport.sendMail(mail).catch((error: NodeJS.ErrnoException) => {
    const isMissing = server === undefined && error.code === 'ENOENT';
    throw isMissing
      ? new Error('this machine has no sendmail: name a mail server in the attribute "server"')
      : error;
  });
}

/**
 * Port 465 is the one on which encryption comes first; elsewhere it is asked for, if the server can. A relay that
 * takes the mail in clear text, too, mostly has a certificate that nobody signed, and encrypted is better all the same.
 */
function addressOf(server: string, isOpen: boolean) {
  const { hostname, port } = new URL(`smtp://${server}`);
  const secure = port === '465';
  return {
    host: hostname.replace(/^\[|\]$/g, ''),
    port: Number(port || 25),
    secure,
    tls: { rejectUnauthorized: secure || !isOpen },
  };
}
