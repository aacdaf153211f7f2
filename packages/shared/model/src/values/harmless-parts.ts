import { CLUSTER_OPTIONS } from '../configuration/cluster-options.ts';
import { DRILL_CALENDAR_PREFIX, RUNNING_DRILL } from '../configuration/drill-property-set.ts';
import { isMark } from '../configuration/record-marks.ts';
import { isOwnRecord } from '../configuration/runtime-records.ts';
import { OPERATION_META, RESOURCE_META } from '../validate/known-names.ts';
import { isPrivateAttribute } from './node-attribute.ts';
import { isWebhook, replaceInValue, type SecretSearch } from './secret-parts.ts';
import { ENVIRONMENT_PARAMETER, parseSecretReference } from './secret-references.ts';

/*
 * This file lists what may be shown of a value. A secret can be spelled in too many ways to list those instead. The
 * first doubtful part hides the rest of the value, because only its program knows where that part ends.
 */

const COMMAND_NAME = /(command|cmd|script|exec|program)$/i;
const LIST_NAME = new RegExp(
  '(^|_)((host|node|db|ip|server|device|port)_?(list|map)|addresses|track|holds|disposable|' +
    '(host|node|server|port|portal|route|rule|database|pooler|device|service)s)$',
  'i',
);
const OPTIONS_NAME = /opt(ion)?s$/i;
/** Names of identifiers in which a colon does not begin a password. */
const IDENTIFIER_NAME = /(^|_)(image|iqn|nqn|agent|initiators|roles)$/i;
/** Such a name may have a key as well as a path or a switch. */
const DOUBTFUL_NAME = /(key|auth|authorization|salt|dsn|pass|pw|pwd)$/i;
/** The settings in an option string that say where a connection goes. */
const ADDRESS_SETTING = /^(host(addr)?|server|addr|dbname|database|user(name)?|uid|gid|sslmode|proto|sec)$/i;

const PROGRAM = /^\s*(?:exec +)?[\w./][\w./+-]*(?:\s+|$)/;
const PLAIN = /^(?:[\p{L}\p{N}_./+#*~[][\p{L}\p{N}_./+#*~[\]%|-]*|-\d[\d.]*|-inf(?:inity)?)$/iu;
/** What may follow a colon: a port, a path, or a group of an IPv6 address, a MAC address or a time. */
const AFTER_COLON = /^(?:[\da-f]{0,4}|\d{5}|\d\d(?:\.\d{1,3})?(?:Z|[+-]\d\d))\]?(?:\/[\w./-]*)?$/i;
const MAIL_ADDRESS = /^[\w.+-]+@[\w-]+\.[\w.-]+$|^\w+@localhost$/;
const IPV4_ADDRESS = /^\d{1,3}(?:\.\d{1,3}){3}(?:[:/]\d{1,5})?$/;
const QUANTITY = /^(?:\d{1,5}(?:\.\d{1,3})?[a-z%]{0,3}|true|false|yes|no|on|off)$/i;
const SCHEME = /^(?:jdbc:)?[a-z][a-z\d+.-]*:\/\//i;
const SERVER = /^(?:[\w.-]*|\[[\da-f:.]+\])(?::\d{1,5})?(?:[/?#;]|$)/i;
/** Tokens in paths are longer, or mix cases and digits. */
const PATH_SEGMENT = /^[a-z._-]{0,24}\d{0,2}$/;
/** An alert agent may take the key of a service as its recipient. */
const RECIPIENT_KEY = /^[\w-]{16,}$/;
/** The only part of a drill's record that may be a command or a URL. */
const DRILL_PROBE = /(?<="probe":")(?:[^"\\]|\\.)*/;

/** The fields in which people write sentences. */
export const PROSE_FIELDS: ReadonlySet<string> = new Set(['description', 'comments']);
/** A word as sentences have it, without its punctuation: `shop's`, `HAProxy`, `web-1`, `v2`, `15.4`. */
const WORD =
  /^(?:(?:\p{Lu}{0,6}[\p{Ll}\p{Lo}]{0,20}){1,2}\p{Lu}{0,5}s?|\p{L}{0,4}\d{1,2}|[\d.]{1,5}|[&#-])(?:[-'’](?:\p{L}\p{Ll}{0,12}|\d{1,2})){0,2}$/u;
const PUNCTUATION = /^[("']|[)"']?[.,;!?]?$/g;
const MAX_WORD_LENGTH = 40;
const MENTIONS_SECRET = new RegExp(
  'passw|passphrase|kennwort|contrase|secret|token|credential|login|community|' +
    '\\b(?:passe?|creds|keys?(?!-)|ps?wd?|psk|pin|auth|senha)\\b',
  'i',
);

/** Replaces everything in a named value that is not known to be harmless. */
export function keepHarmlessParts(name: string, value: string, search: SecretSearch): string {
  if (name === RUNNING_DRILL || name.startsWith(DRILL_CALENDAR_PREFIX))
    return value.replace(DRILL_PROBE, (probe) => (isPlain(probe) ? probe : search.replace(probe)));
  if (PROSE_FIELDS.has(name)) return hideFrom(proseLength(value), value, search);
  if (search.isSecret(name) || parseSecretReference(value) || isDefinedByCluster(name))
    return replaceInValue(name, value, search);
  if (name === ENVIRONMENT_PARAMETER) return keepVariableNames(value, search);
  if (SCHEME.test(value)) return keepServer(name, value, search);
  return hideFrom(harmlessLength(name, value, search), value, search);
}

/** The cluster gives these values their meaning, and its tools cannot work without them. */
function isDefinedByCluster(name: string): boolean {
  return (
    [CLUSTER_OPTIONS, RESOURCE_META, OPERATION_META].some((table) => table.has(name)) ||
    /^(pcmk_|repair-of-)/.test(name) ||
    isOwnRecord(name) ||
    isMark({ name }) ||
    isPrivateAttribute(name)
  );
}

function hideFrom(length: number, value: string, { replace }: SecretSearch): string {
  return length >= value.length ? value : value.slice(0, length) + replace(value.slice(length));
}

function harmlessLength(name: string, value: string, search: SecretSearch): number {
  if (COMMAND_NAME.test(name)) return PROGRAM.exec(value)?.[0].length ?? 0;
  if (DOUBTFUL_NAME.test(name) && !/^(\/|(true|false|yes|no|on|off|0|1)$)/i.test(value)) return 0;
  if (name === 'recipient' && RECIPIENT_KEY.test(value)) return 0;
  if (IDENTIFIER_NAME.test(name) && /^[\w./: -]*$/.test(value)) return value.length;
  // Only the options of a rule, which are NAME=VALUE, can have a password.
  if (name === 'hba') return value.indexOf('=') + 1 || value.length;
  if (isPlain(value)) return value.length;
  const isList = LIST_NAME.test(name);
  if (!isList && value.startsWith('/')) return PROGRAM.exec(value)?.[0].length ?? 0;
  // Options that white space separates may be the arguments of a program.
  const hasWords = isList || (OPTIONS_NAME.test(name) && !/\s/.test(value));
  for (const { 0: item, index } of value.matchAll(/[^\s,;]+/g)) {
    if (hasWords ? isPlain(item) : IPV4_ADDRESS.test(item)) continue;
    const [, key, setting = ''] = /^(\w[\w.-]*)=(?=[^=])(.*)$/.exec(item) ?? [];
    if (key === undefined) return index;
    const isAddress = ADDRESS_SETTING.test(key) || name === 'hosts';
    const isHarmless = QUANTITY.test(setting) || (isAddress && isPlain(setting));
    if (!isHarmless || search.isSecret(key) || DOUBTFUL_NAME.test(key)) return index + key.length + 1;
  }
  return value.length;
}

/** A password may look like a word, so nothing is shown of a text that speaks of one. */
function proseLength(text: string): number {
  if (MENTIONS_SECRET.test(text)) return 0;
  // A word with a colon is a label, and so no word. What follows it may be anything.
  const isHarmless = (word: string) =>
    word.length <= MAX_WORD_LENGTH && (WORD.test(word) || IPV4_ADDRESS.test(word));
  const doubtful = [...text.matchAll(/\S+/g)].find(([word]) => !isHarmless(word.replace(PUNCTUATION, '')));
  return doubtful?.index ?? text.length;
}

/** Returns whether a value is one name, number, path or address. */
function isPlain(value: string): boolean {
  if (value.includes('******')) return false;
  const [first = '', ...others] = value.split(':');
  return (
    MAIL_ADDRESS.test(value) ||
    ((first === '' || PLAIN.test(first)) && others.every((each) => AFTER_COLON.test(each)))
  );
}

function keepVariableNames(value: string, search: SecretSearch): string {
  let result = '';
  for (const { 1: space, 2: word = '', index } of value.matchAll(/(?<!\s)(\s*)(\S+)/g)) {
    const head = /^\w+=/.exec(word)?.[0] ?? '';
    const text = word.slice(head.length);
    // After a quote or a stray word, a name cannot be told from the rest of a value.
    if (head === '' || /["']/.test(text))
      return result + hideFrom(`${space}${head}`.length, value.slice(index), search);
    result += space + (parseSecretReference(text) ? word : hideFrom(head.length, word, search));
  }
  return result + value.slice(value.trimEnd().length);
}

function keepServer(name: string, url: string, search: SecretSearch): string {
  const start = url.indexOf('://') + 3;
  const login = url.slice(start, Math.max(start, url.lastIndexOf('@')));
  const rest = url.slice(login === '' ? start : start + login.length + 1);
  const server = SERVER.exec(rest)?.[0];
  // With such a character before the `@`, what follows it may be a part of the path or the query.
  if (server === undefined || /[\s/?#;]/.test(login)) return hideFrom(start, url, search);
  const path = server.endsWith('/') ? (/^[^?#]*[?#]?/.exec(rest.slice(server.length))?.[0] ?? '') : '';
  const segments = path.replace(/[?#]$/, '').split('/');
  const isShown = !isWebhook(name, url, search) && segments.every((each) => PATH_SEGMENT.test(each));
  const head = url.slice(0, start) + (login === '' ? '' : `${search.replace(login)}@`);
  return head + hideFrom(server.length + (isShown ? path.length : 0), rest, search);
}
