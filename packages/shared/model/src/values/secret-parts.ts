import { isSecretVariable, type SecretTest } from './secret-names.ts';
import { ENVIRONMENT_PARAMETER, parseSecretReference } from './secret-references.ts';

/* This file recognizes secrets, for the operator's own terminal and for text that is no value, such as a message. */

/** What decides which parts of a string are secret, and what becomes of them. */
export interface SecretSearch {
  readonly isSecret: SecretTest;
  /** Returns the replacement of a secret. */
  readonly replace: (secret: string) => string;
  /** Whether the string belongs to an alert, where every URL is a webhook that anyone who knows it can post to. */
  readonly isAlert?: boolean;
  /** Whether the string is part of `environment`, where that name has no meaning. This bounds the recursion. */
  readonly isVariable?: boolean;
}

// The lookbehinds and bounds keep the search linear in the length of the string.
const VALUE = /"[^"]*"|'[^']*'|[^\s"'<>]+/y;
const NAMED = /(?<![\w.-])(?:(-*)([\w.][\w.-]*)=|--(\w[\w.-]*) +(?!-))/g;
const VARIABLE = /(?<!\S)([^\s=]+)=(\S+)/g;
const XML_PAIR = /<nvpair\b[^<>]*>/g;
const URL_PASSWORD = /(:\/\/[^\s/@:"']{0,256}:)(?!\d+[/?#])([^\s"']{1,512})@/g;
const HTTP_URL = /\b(https?:\/\/)(?:([^\s/"']{1,512})@)?([^\s/?#"'<>]+)(?:([/?#])([^\s"'<>]+))?/gi;
const WEBHOOK = /\bhooks?\b|webhook/i;

/** Replaces the secret parts of a named value. A reference to a secret is not secret itself. */
export function replaceInValue(name: string, value: string, search: SecretSearch): string {
  if (search.isSecret(name)) return replaceWhole(value, search);
  if (!isEnvironment(name, search)) return replaceInText(value, search, name);
  const inner = { ...search, isVariable: true };
  return value.replace(VARIABLE, (_, variable: string, text: string) => {
    const isSecret = search.isSecret(variable) || isSecretVariable(variable, text);
    return `${variable}=${isSecret ? replaceWhole(text, search) : replaceInText(text, inner, variable)}`;
  });
}

/** Replaces the secrets in free text: assignments and options with secret names, XML pairs, and parts of URLs. */
export function replaceInText(text: string, search: SecretSearch, name = ''): string {
  if (!/=|--|:\/\//.test(text)) return text;
  const withoutPairs = text.replace(XML_PAIR, (pair) => {
    const [, pairName = ''] = /\bname=["']([^"']*)["']/.exec(pair) ?? [];
    return pair.replace(/(?<=\bvalue=)("[^"]*"|'[^']*')/, (value) => replaceQuoted(pairName, value, search));
  });
  return replaceInUrls(replaceNamed(withoutPairs, search), search, name);
}

function isEnvironment(name: string, { isVariable }: SecretSearch): boolean {
  return name === ENVIRONMENT_PARAMETER && !isVariable;
}

function replaceWhole(value: string, { replace }: SecretSearch): string {
  return value === '' || parseSecretReference(value) ? value : replace(value);
}

function replaceQuoted(name: string, value: string, search: SecretSearch): string {
  const quote = /^["']/.test(value) ? value.charAt(0) : '';
  return quote + replaceInValue(name, quote === '' ? value : value.slice(1, -1), search) + quote;
}

/** Replaces the values in `NAME=VALUE` and `--NAME VALUE`. Other values are searched too, as they may contain more. */
function replaceNamed(text: string, search: SecretSearch): string {
  let result = '';
  let done = 0;
  for (const match of text.matchAll(NAMED)) {
    const name = match[2] ?? match[3] ?? '';
    if (match.index < done || !(search.isSecret(name) || isEnvironment(name, search))) continue;
    const from = match.index + match[0].length;
    VALUE.lastIndex = from;
    const value = VALUE.exec(text)?.[0];
    if (value === undefined) continue;
    result += text.slice(done, from) + replaceQuoted(name, value, search);
    done = from + value.length;
  }
  return result + text.slice(done);
}

/** Returns whether anyone who knows the whole URL may be able to post to it. */
export function isWebhook(name: string, url: string, { isAlert }: SecretSearch): boolean {
  return isAlert === true || name === 'recipient' || WEBHOOK.test(`${name.replaceAll('_', ' ')} ${url}`);
}

function replaceInUrls(text: string, search: SecretSearch, name: string): string {
  const { replace } = search;
  const withoutPasswords = text.includes('@')
    ? text.replace(URL_PASSWORD, (_, before: string, password: string) => `${before}${replace(password)}@`)
    : text;
  return withoutPasswords.replace(
    HTTP_URL,
    (url, scheme: string, user = '', host = '', separator = '', rest = '') => {
      if (!isWebhook(name, url, search)) return url;
      // A user name without a password is a token.
      const login = user === '' ? '' : `${user.includes(':') ? user : replace(user)}@`;
      return scheme + login + host + (rest === '' ? '' : separator + replace(rest));
    },
  );
}
