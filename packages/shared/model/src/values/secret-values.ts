import { quoteForShell } from '@holdfast/text';
import { keepHarmlessParts, PROSE_FIELDS } from './harmless-parts.ts';
import { objectsIn } from './objects-in.ts';
import { isSecretName, type SecretTest } from './secret-names.ts';
import { replaceInText, replaceInValue, type SecretSearch } from './secret-parts.ts';
import { ENVIRONMENT_PARAMETER } from './secret-references.ts';
import { introducedWords, suspectWords, unusualWords } from './suspect-words.ts';

/*
 * Every output hides secrets with these functions. Values that leave the operator's own terminal pass `harmlessData` or
 * `harmlessValue`. That terminal, and text that is no value, lose only the secrets that `withoutSecrets` recognizes.
 */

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

/** The fields of a bundle's container that are passed to a program. */
const CONTAINER_VALUES: ReadonlySet<string> = new Set(['options', 'run-command']);

/**
 * Returns a copy of a configuration, or of any data that contains parts of one, in which each value is reduced to the
 * parts that are known to be harmless.
 * @param hidden the placeholder, or a function that returns it for a hidden part
 */
export function harmlessData<T>(
  data: T,
  isSecret: SecretTest = isSecretName,
  hidden: string | SecretSearch['replace'] = HIDDEN_VALUE,
): T {
  const search = typeof hidden === 'string' ? hiding(isSecret, hidden) : { isSecret, replace: hidden };
  return replaceInData(data, search, keepHarmlessParts) as T;
}

/** Reduces a value to the parts that are known to be harmless. */
export function harmlessValue(name: string, value: string, isSecret: SecretTest = isSecretName): string {
  return keepHarmlessParts(name, value, hiding(isSecret, HIDDEN_VALUE));
}

/** Returns a copy of plain data without the recognized secrets, in `{ name, value }` pairs and in other strings. */
export function withoutSecrets<T>(data: T, isSecret: SecretTest = isSecretName): T {
  return replaceInData(data, hiding(isSecret, HIDDEN_VALUE), replaceInValue) as T;
}

export function redactValue(name: string, value: string, isSecret: SecretTest): string {
  return replaceInValue(name, value, hiding(isSecret, HIDDEN_VALUE));
}

/** Returns whether two values of a parameter differ in nothing but their secrets, as after a rotation. */
export function differInSecretsOnly(
  name: string,
  values: readonly [string, string],
  isSecret: SecretTest,
): boolean {
  const [one, other] = values.map((value) => {
    const redacted = redactValue(name, value, isSecret);
    return introducedWords(redacted).reduce((text, word) => text.replaceAll(word, HIDDEN_VALUE), redacted);
  });
  return one === other;
}

/** Returns the parts that `harmlessData` hides. */
export function hiddenPartsOf(data: unknown, isSecret: SecretTest = isSecretName): string[] {
  return replacedIn(data, isSecret, keepHarmlessParts);
}

/** Returns what must be masked where a message repeats it: the recognized secrets, and what else may be one. */
export function secretValuesOf(data: unknown, isSecret: SecretTest = isSecretName): Set<string> {
  const suspects: string[] = [];
  replaceInData(data, hiding(isSecret, HIDDEN_VALUE), (name, value, search) => {
    // In a sentence, the word after `key` or `auth` is an ordinary one.
    const wordsIn = PROSE_FIELDS.has(name) ? unusualWords : suspectWords;
    const replace = (part: string) => {
      suspects.push(...wordsIn(part));
      return part;
    };
    return keepHarmlessParts(name, value, { ...search, replace });
  });
  return new Set([...replacedIn(data, isSecret, replaceInValue), ...suspects]);
}

/** Returns the recognized secrets among the parameters of a program. */
export function secretParameterValues(
  parameters: Readonly<Record<string, string>>,
  isSecret: SecretTest = isSecretName,
): Set<string> {
  const pairs = Object.entries(parameters).map(([name, value]) => ({ name, value }));
  return new Set(replacedIn(pairs, isSecret, replaceInValue));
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
    const escaped = RegExp.escape(form);
    // In JSON, a word may follow the letter of an escape such as `\n`, and the number after a key must stay a number.
    return form.length < DISTINCT_LENGTH || /^\d+$/.test(form)
      ? new RegExp(`(?:(?<![A-Za-z0-9]|": ?)|(?<=\\\\[nrt]))${escaped}(?![A-Za-z0-9])`, 'g')
      : form;
  });
  return (text) => patterns.reduce<string>((result, each) => result.replaceAll(each, hidden), text);
}

/**
 * Returns the secrets of a configuration and the `earlier` ones, for `textRedactor`. A word that is also a name in the
 * configuration, such as `postgres`, is left out: masking every mention would garble the text and give it away.
 */
export function secretsToSearchFor(
  configuration: unknown,
  isSecret: SecretTest = isSecretName,
  earlier: Iterable<string> = [],
): string[] {
  const secrets = [...secretValuesOf(configuration, isSecret), ...earlier];
  if (secrets.length === 0) return secrets;
  const names = new Set(
    objectsIn(configuration).flatMap(({ id, name, type, provider }) => [id, name, type, provider]),
  );
  return secrets.filter((each) => !names.has(each));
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
  // A reason is written for the readers of the audit log.
  const reduce = (name: string, value: string) =>
    (name === 'reason' ? replaceInValue : keepHarmlessParts)(name, value, search);
  return words.map((word, at) => {
    const previous = words[at - 1] ?? '';
    const before = previous === '--' ? 'command' : (/^-*([\w.-]+)$/.exec(previous)?.[1] ?? '');
    // In `dashboard token create`, `token` is a command name, so the next argument is not a secret.
    const isCommand = at === 2 && before === 'token';
    if ((isSecretName(before) && !isCommand) || before === ENVIRONMENT_PARAMETER) return reduce(before, word);
    // In an assignment such as `passwd=...` or `--set=passwd=...`, the value extends to the end of the argument.
    const [, head, name = '', value = ''] = /^((?:--set=(?=[\w.-]+=))?-*([\w.-]+)=)(.*)$/s.exec(word) ?? [];
    if (head !== undefined) return head + reduce(name, value);
    // Any other single word may be a keyword or an option. If it is a value, the daemon hides it with the change.
    return /\s|:\/\//.test(word) ? reduce(before, word) : replaceInText(word, search);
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

function replacedIn(data: unknown, isSecret: SecretTest, inValue: typeof replaceInValue): string[] {
  const found: string[] = [];
  const replace = (part: string) => {
    found.push(part);
    return part;
  };
  replaceInData(data, { isSecret, replace }, inValue);
  return found;
}

/**
 * Applies `inValue` to the values in plain data, and `replaceInValue` to its other strings.
 * @param element the name of the XML element, if `data` is its attributes
 */
function replaceInData(
  data: unknown,
  search: SecretSearch,
  inValue: typeof replaceInValue,
  element?: unknown,
): unknown {
  if (typeof data === 'string') return replaceInValue('', data, search);
  if (Array.isArray(data)) return data.map((each) => replaceInData(each, search, inValue));
  if (typeof data !== 'object' || data === null) return data;
  const own = data as Readonly<Record<string, unknown>>;
  const inner = own.name === 'alert' && own.children ? { ...search, isAlert: true } : search;
  // A rule's operand is treated like the attribute that it is compared with, so that the two stay equal.
  const valueName = own.name ?? own.attribute ?? element;
  const replace = (key: string, value: unknown): unknown => {
    if (PROSE_FIELDS.has(key) && Array.isArray(value)) return value.map((each) => replace(key, each));
    if (typeof value !== 'string')
      return replaceInData(value, inner, inValue, key === 'attributes' ? own.name : undefined);
    if (key === 'value' && typeof valueName === 'string') return inValue(valueName, value, inner);
    if (CONTAINER_VALUES.has(key) || PROSE_FIELDS.has(key)) return inValue(key, value, inner);
    return replaceInValue(STRUCTURE.has(key) ? '' : key, value, inner);
  };
  return Object.fromEntries(Object.entries(data).map(([key, value]) => [key, replace(key, value)]));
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
