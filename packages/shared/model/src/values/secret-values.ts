import { objectsIn } from './objects-in.ts';
import { quoteForShell } from './quote-for-shell.ts';
import { isSecretName, type SecretTest } from './secret-names.ts';
import { replaceInText, replaceInValue, type SecretSearch } from './secret-parts.ts';

/* Every output that hides secrets does so with these functions. `secret-parts.ts` decides what is secret. */

/** Placeholder for a redacted value. */
export const HIDDEN_VALUE = '******';
/** Placeholder for a redacted value in an audit record. */
export const HIDDEN_IN_AUDIT = '(hidden)';

/** Minimum length of a secret to search for. Shorter ones occur in too many words and protect nothing. */
const MIN_SECRET_LENGTH = 3;
/** A secret shorter than this may occur by chance inside a word of unrelated text. */
const DISTINCT_LENGTH = 8;
/** Minimum length of the remainder of a secret that is recognized where output was truncated. */
const MIN_FRAGMENT_LENGTH = 6;
/** Values of switches with secret-looking names, and the placeholders themselves. */
const HARMLESS = /^(true|false|yes|off|none|null|auto|\*+|\(hidden\))$/i;
/** The arguments of the program that a drain runs. Every program has its own way to take a password. */
const DRAIN_ARGUMENTS = /^((?:\S+ ){1,8}?(?:node:)?drain (?:\S+ ){0,8}?-- '?[^\s=]*)[\s=].*/s;
/** Properties that describe an object. They are not hidden if an agent has a private parameter of the same name. */
const STRUCTURE: ReadonlySet<string> = new Set([
  'id',
  'kind',
  'name',
  'class',
  'provider',
  'type',
  'value',
  'path',
]);

/** Returns a copy of plain data with secrets redacted, both in `{ name, value }` pairs and in other strings. */
export function withoutSecrets<T>(data: T, isSecret: SecretTest = isSecretName, hidden = HIDDEN_VALUE): T {
  return replaceInData('', data, hiding(isSecret, hidden)) as T;
}

export function redactValue(name: string, value: string, isSecret: SecretTest): string {
  return replaceInValue(name, value, hiding(isSecret, HIDDEN_VALUE));
}

/** Returns the values that `withoutSecrets` redacts. */
export function secretValuesOf(data: unknown, isSecret: SecretTest = isSecretName): Set<string> {
  const values = new Set<string>();
  const replace = (secret: string) => {
    values.add(secret);
    return secret;
  };
  replaceInData('', data, { isSecret, replace });
  return values;
}

/** Returns the secrets among the parameters of a program. */
export function secretParameterValues(
  parameters: Readonly<Record<string, string>>,
  isSecret: SecretTest = isSecretName,
): Set<string> {
  return secretValuesOf(
    Object.entries(parameters).map(([name, value]) => ({ name, value })),
    isSecret,
  );
}

/**
 * Redacts the output of a program that was given the secrets. They are replaced wherever they occur, also line by line,
 * and so is what remains of one at either end of output that was truncated.
 */
export function redactOutput(text: string, secrets: Iterable<string>): string {
  if (text === '') return text;
  const lines = [...secrets].flatMap((each) => [each, ...each.split('\n').map((line) => line.trim())]);
  const forms = formsOf(lines);
  const redacted = forms.reduce((result, each) => result.replaceAll(each, HIDDEN_VALUE), text);
  return forms.reduce((result, each) => withoutFragments(result, each, HIDDEN_VALUE), redacted);
}

/**
 * Returns a function that redacts known secrets from text that is mostly about other things, such as a log. A short
 * secret is replaced only where it stands as a word.
 */
export function textRedactor(secrets: Iterable<string>, hidden = HIDDEN_VALUE): (text: string) => string {
  const patterns = formsOf(secrets).map((form) => {
    const escaped = form.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
    // In JSON, a word may follow the letter of an escape such as `\n`, and the number after a key must stay a number.
    return form.length < DISTINCT_LENGTH || /^\d+$/.test(form)
      ? new RegExp(`(?:(?<![A-Za-z0-9]|": ?)|(?<=\\\\[nrt]))${escaped}(?![A-Za-z0-9])`, 'g')
      : form;
  });
  return (text) => patterns.reduce<string>((result, each) => result.replaceAll(each, hidden), text);
}

/**
 * Returns the secrets of a configuration and the `earlier` ones, for `textRedactor`. A plain word that is also a name in
 * the configuration, such as `postgres`, is left out: masking every mention would garble the text and give it away.
 */
export function secretsToSearchFor(
  configuration: unknown,
  isSecret: SecretTest = isSecretName,
  earlier: Iterable<string> = [],
): string[] {
  const secrets = [...secretValuesOf(configuration, isSecret), ...earlier];
  const isWord = (secret: string) => /^[a-z]+$/.test(secret);
  if (!secrets.some(isWord)) return secrets;
  const names = new Set(
    objectsIn(configuration).flatMap(({ id, name, type, provider }) => [id, name, type, provider]),
  );
  return secrets.filter((each) => !(isWord(each) && names.has(each)));
}

/** Redacts text for an audit record: what looks secret, and the given values, even if the text ends in one of them. */
export function redactForAudit(
  text: string,
  isSecret: SecretTest = isSecretName,
  secrets: readonly string[] = [],
): string {
  const withoutValues = formsOf(secrets).reduce(
    (result, each) => withoutFragments(result, each, HIDDEN_IN_AUDIT),
    textRedactor(secrets, HIDDEN_IN_AUDIT)(text),
  );
  const withoutArguments = withoutValues.replace(DRAIN_ARGUMENTS, `$1 ${HIDDEN_IN_AUDIT}`);
  return replaceInText(withoutArguments, hiding(isSecret, HIDDEN_IN_AUDIT));
}

/** Redacts the arguments of a command for an audit record. One argument may contain a whole statement or XML. */
export function redactArguments(words: readonly string[]): string[] {
  const isAlert = words.some((word) => /(^|[\s<])(alert|recipient)(\s|$)/.test(word));
  const search = { ...hiding(isSecretName, HIDDEN_IN_AUDIT), isAlert };
  return words.map((word, at) => {
    // In an assignment such as `passwd=...` or `--set=passwd=...`, the value extends to the end of the argument.
    const [, head, name = '', value = ''] =
      /^((?:--[\w-]+=(?=[\w.-]+=))?-*([\w.-]+)=)(.*)$/s.exec(word) ?? [];
    const before = /^-*([\w.-]+)$/.exec(words[at - 1] ?? '')?.[1] ?? '';
    // In `dashboard token create`, `token` is a command name, so the next argument is not a secret.
    const isCommand = at === 2 && before === 'token';
    const alone =
      head === undefined ? word : replaceInText(head + replaceInValue(name, value, search), search);
    return replaceInValue(isCommand ? '' : before, alone, search);
  });
}

/** Shortens an HTTP URL to its host for display, because the rest of the URL often contains a secret. */
export function redactUrl(address: string): string {
  const redacted = replaceInText(address, { ...hiding(isSecretName, HIDDEN_VALUE), isAlert: true });
  const server = /^https?:\/\/(?:[^/]*@)?([^/?#]+)/i.exec(redacted)?.[1];
  return server === undefined ? redacted : `${server}/...`;
}

function hiding(isSecret: SecretTest, hidden: string): SecretSearch {
  return { isSecret, replace: (secret) => (secret === HIDDEN_IN_AUDIT ? secret : hidden) };
}

function replaceInData(name: string, data: unknown, search: SecretSearch): unknown {
  if (typeof data === 'string') return replaceInValue(name, data, search);
  if (Array.isArray(data)) return data.map((each) => replaceInData('', each, search));
  if (typeof data !== 'object' || data === null) return data;
  const own = data as { readonly name?: unknown; readonly children?: unknown };
  const inner = own.name === 'alert' && own.children ? { ...search, isAlert: true } : search;
  const nameOf = (key: string) => {
    if (key === 'value' && typeof own.name === 'string') return own.name;
    return STRUCTURE.has(key) ? '' : key;
  };
  return Object.fromEntries(
    Object.entries(data).map(([key, value]) => [key, replaceInData(nameOf(key), value, inner)]),
  );
}

/** Returns the secrets as programs print them: plain, and escaped for JSON, XML, a shell or a URL. */
function formsOf(secrets: Iterable<string>): string[] {
  const wanted = [...secrets].filter((each) => each.length >= MIN_SECRET_LENGTH && !HARMLESS.test(each));
  const forms = wanted.flatMap((each) => [
    each,
    JSON.stringify(each).slice(1, -1),
    each.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('"', '&quot;'),
    quoteForShell(each).replace(/^'(.*)'$/s, '$1'),
    // Lone surrogates cannot be encoded.
    encodeURIComponent(each.replace(/\p{Cs}/gu, '\ufffd')),
  ]);
  // Replace the longest first. Otherwise a secret that starts with another one would be only partly redacted.
  return [...new Set(forms)].sort((one, other) => other.length - one.length);
}

/** Replaces the end of a secret at the start of the text, and its beginning at the end of the text. */
function withoutFragments(text: string, secret: string, hidden: string): string {
  let result = text;
  for (let length = Math.min(secret.length - 1, text.length); length >= MIN_FRAGMENT_LENGTH; length--) {
    if (result.startsWith(secret.slice(-length))) result = hidden + result.slice(length);
    if (result.endsWith(secret.slice(0, length))) result = result.slice(0, -length) + hidden;
  }
  return result;
}
