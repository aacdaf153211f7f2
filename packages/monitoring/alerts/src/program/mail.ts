import { hostname as localHostName } from 'node:os';
import { createTransport, type NodemailerError, type SendMailOptions } from 'nodemailer';
import { encodeWord } from 'nodemailer/lib/mime-funcs';
import {
  type AlertMessage,
  incidentOf,
  isSevere,
  linesOf,
  type MailContent,
  type RefusedAddresses,
} from './message.ts';

/** Matches a word that does not fit on a header line of 78 characters (RFC 5322, 2.1.1). */
const LONG_WORD = /\S{68}/;
const ENCODED_WORD_CHARS = 52;
const MAX_REPLY_CHARS = 100;
/** "Too many recipients", which a client must treat as temporary despite its class (RFC 5321, 4.5.3.1.10). */
const TOO_MANY_RECIPIENTS = 552;
/** "Parameter not implemented", with which servers refuse a host name that has no domain. */
const BAD_PARAMETER = 504;

/** The server's replies to the addresses of a mail. */
interface AddressReplies {
  readonly accepted?: readonly string[] | undefined;
  readonly rejectedErrors?: readonly NodemailerError[] | undefined;
}

/**
 * Sends the message as one mail. Uses the SMTP server in the attribute `server` (`HOST` or `HOST:PORT`), with `user`
 * and `password` if set, and otherwise the host's `sendmail`.
 * @param onRefused called if the server refuses some or all addresses; it has accepted the mail for the others
 * @throws Error unless the mail is accepted for every address
 */
export async function sendMail(
  message: AlertMessage,
  onRefused: (refused: RefusedAddresses) => void,
): Promise<void> {
  const { server } = message.attributes;
  if (server === undefined) return runSendmail(await mailOf(message));
  const { accepted = [], rejectedErrors = [] } = await submit(server, message).catch(addressRepliesIn);
  if (rejectedErrors.length === 0) return;
  const deferred = rejectedErrors.filter((error) => !isPermanent(error));
  onRefused({
    deferred: deferred.map(({ recipient = '' }) => recipient),
    rejected: rejectedErrors.filter(isPermanent).map(({ recipient = '' }) => recipient),
  });
  const others = accepted.length > 0 ? ['the other addresses were accepted'] : [];
  throw new Error([...rejectedErrors.map(describeRefusal), ...others].join('; '));
}

async function mailOf(message: AlertMessage): Promise<SendMailOptions> {
  const { recipient, addresses, attributes, member } = message;
  const { from = `holdfast@${member}` } = attributes;
  const incident = incidentOf(message);
  const { subject, ...content } = incident
    ? (await import('./incident-mail.ts')).incidentMail(message, incident)
    : eventsMail(message);
  return {
    from,
    to: recipient,
    ...(addresses === undefined ? {} : { envelope: { from, to: [...addresses] } }),
    ...subjectOf(subject),
    ...content,
  };
}

function eventsMail(message: AlertMessage): MailContent {
  const { cluster, member, events } = message;
  const worst = events.find(isSevere) ?? events[0];
  const more = events.length > 1 ? ` (and ${events.length - 1} more)` : '';
  const ids = events.map(({ id }) => id).join(' ');
  return {
    subject: `[${cluster}] ${worst?.text ?? ''}${more}`,
    text: `${linesOf(message).join('\n')}\n\nSent by ${member}. Event IDs: ${ids}\n`,
  };
}

/** A header can be folded only at whitespace, so a subject with a long word is sent as encoded words (RFC 2047). */
function subjectOf(text: string): SendMailOptions {
  const subject = text.replace(/\s+/g, ' ');
  if (!LONG_WORD.test(subject)) return { subject };
  const value = encodeWord(subject, 'B', ENCODED_WORD_CHARS);
  return { headers: { Subject: { prepared: true, foldLines: true, value } } };
}

async function runSendmail(mail: SendMailOptions): Promise<void> {
  try {
    await createTransport({ sendmail: true }).sendMail(mail);
  } catch (error) {
    if ((error as NodemailerError).code !== 'ENOENT') throw error;
    throw new Error('sendmail is not installed on this node: set the attribute "server" to a mail server');
  }
}

async function submit(server: string, message: AlertMessage): Promise<AddressReplies> {
  const { user, password = '' } = message.attributes;
  // TLS is required so that the password is never sent in clear text.
  const auth = user === undefined ? {} : { auth: { user, pass: password }, requireTLS: true };
  const options = { ...connectionOptions(server, user === undefined), ...auth };
  const name = localHostName();
  try {
    return await createTransport({ ...options, name }).sendMail(await mailOf(message));
  } catch (error) {
    if (name.includes('.') || !refusesHostName(error as NodemailerError)) throw error;
    // Strict servers require a fully qualified name or an address literal. Without a name, the literal is sent.
    return createTransport(options).sendMail(await mailOf(message));
  }
}

function refusesHostName({ responseCode, command, response }: NodemailerError): boolean {
  return responseCode === BAD_PARAMETER || /\b(HELO|EHLO)\b/i.test(`${command} ${response}`);
}

/** Returns the replies of a server that has refused every address. @throws the error, if it has another cause */
function addressRepliesIn(error: NodemailerError): AddressReplies {
  if (error.command !== 'RCPT TO' || !error.rejectedErrors?.length) throw error;
  return { rejectedErrors: error.rejectedErrors };
}

function isPermanent({ permanent, responseCode }: NodemailerError): boolean {
  return permanent === true && responseCode !== TOO_MANY_RECIPIENTS;
}

function describeRefusal(error: NodemailerError): string {
  const { recipient, response = '' } = error;
  const verb = isPermanent(error) ? 'rejected' : 'deferred';
  return `${recipient} was ${verb} (${response.slice(0, MAX_REPLY_CHARS)})`;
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
