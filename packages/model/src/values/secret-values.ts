import { isSecretName } from './secret-names.ts';

/** Placeholder for a redacted value. */
export const HIDDEN_VALUE = '******';

/** Returns whether a parameter of this name is secret and must not be displayed. */
export type SecretTest = (name: string) => boolean;

/** Minimum length of a secret to redact. Shorter ones occur in too many words and protect nothing. */
const MIN_SECRET_LENGTH = 3;

/** Returns a copy of plain data with secrets redacted, both in `{ name, value }` pairs and in named properties. */
export function withoutSecrets<T>(data: T, isSecret: SecretTest = isSecretName): T {
  if (Array.isArray(data)) return data.map((each) => withoutSecrets(each, isSecret)) as T;
  if (typeof data !== 'object' || data === null) return data;
  const { name } = data as { name?: unknown };
  const isSecretPair = typeof name === 'string' && isSecret(name);
  const entries = Object.entries(data).map(([key, value]) => {
    const hidden = typeof value === 'string' && ((key === 'value' && isSecretPair) || isSecret(key));
    return [key, hidden ? HIDDEN_VALUE : withoutSecrets(value, isSecret)];
  });
  return Object.fromEntries(entries) as T;
}

/** Returns the values that `withoutSecrets` redacts. */
export function secretValuesOf(data: unknown, isSecret: SecretTest = isSecretName): ReadonlySet<string> {
  const values = new Set<string>();
  collect(data, isSecret, values);
  return values;
}

/** Redacts the values of a program's secret parameters from its output. */
export function withoutSecretValues(
  text: string,
  parameters: Readonly<Record<string, string>>,
  isSecret: SecretTest = isSecretName,
): string {
  return text === '' ? text : redactStrings(text, secretValuesOf(parameters, isSecret));
}

/** Redacts every occurrence of the `hidden` strings, including their JSON-escaped forms. */
export function redactStrings(text: string, hidden: ReadonlySet<string>): string {
  const forms = new Set([...hidden].flatMap((each) => [each, JSON.stringify(each).slice(1, -1)]));
  // Replace the longest first. Otherwise a secret that starts with another one would be only partly redacted.
  const wanted = [...forms].filter(({ length }) => length >= MIN_SECRET_LENGTH);
  wanted.sort((one, other) => other.length - one.length);
  return wanted.reduce((redacted, each) => redacted.replaceAll(each, HIDDEN_VALUE), text);
}

function collect(data: unknown, isSecret: SecretTest, values: Set<string>): void {
  if (typeof data !== 'object' || data === null) return;
  const { name } = data as { name?: unknown };
  const isSecretPair = typeof name === 'string' && isSecret(name);
  for (const [key, value] of Object.entries(data))
    if (typeof value !== 'string') collect(value, isSecret, values);
    else if ((key === 'value' && isSecretPair) || isSecret(key)) values.add(value);
}

/** Shortens an HTTP URL to its host for display, because the rest of the URL often contains a secret. */
export function redactUrl(address: string): string {
  const server = /^https?:\/\/(?:[^/@]*@)?([^/?#]+)/i.exec(address)?.[1];
  return server === undefined ? address : `${server}/...`;
}
