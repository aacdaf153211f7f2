import { HIDDEN_VALUE, HoldfastError, isSecretName, redactValue, textRedactor } from '@holdfast/model';

/** A word of crm syntax. It may have an unclosed quote or spaces around `=`, which are common errors. */
const WORD = /(?: ?=(?: +(?![\w-]+=)(?=\S))?|[^\s"'\\=]+|\\.?|"(?:[^"\\]+|\\.?)*"?|'[^']*'?)+/gs;
/** The names whose values show where in a file the error is. */
const STRUCTURE = /^(\$?id(-ref)?|name|class|provider|type|role|score|interval|timeout)$/;
/** A longer line is not quoted, because searching it would take too long. */
const MAX_LINE_CHARS = 100_000;

/** An error and the line that it refers to, both without secrets. */
export interface MaskedError {
  readonly error: HoldfastError;
  /** Absent if the error has no position in the text. The offset of the error counts from 0. */
  readonly quoted?: { readonly line: string; readonly offset: number };
}

/**
 * Masks the line at an error's position, and what the error repeats of it. A line of a file loses all its values,
 * because an invalid file does not tell which parameters are private, and its errors end up in the logs of CI jobs.
 */
export function maskError(error: HoldfastError, text: string | undefined): MaskedError {
  const { position } = error;
  const source = position && text?.split('\n')[position.line - 1];
  if (!position || source === undefined) return { error };
  const isFile = position.source !== undefined;
  const replaced: (readonly [plain: string, masked: string])[] = [];
  let offset = position.column - 1;
  let previous = '';
  const line = source.slice(0, MAX_LINE_CHARS).replace(WORD, (word, at: number) => {
    const masked = maskWord(word, previous, isFile);
    previous = word;
    if (masked === word) return word;
    replaced.push([word, masked], [unquoted(word), masked]);
    const before = position.column - 1 - at;
    if (before >= word.length) offset += masked.length - word.length;
    else if (before > 0) offset -= before - Math.min(before, masked.indexOf(HIDDEN_VALUE));
    return masked;
  });
  const mask = (message: string) =>
    replaced.reduce((result, [plain, masked]) => textRedactor([plain], masked)(result), message);
  const details = Object.entries(error.details).map(([key, value]) => [
    key,
    typeof value === 'string' ? mask(value) : value,
  ]);
  // The statement is the first two words, unquoted and cut short, and may begin on an earlier line.
  const statement = position.statement?.replace(
    /^(\S*?=|\S+ [^\s=]*=|to |\S+ (?=\S+:\/\/)).*/s,
    `$1${HIDDEN_VALUE}`,
  );
  const place = statement === undefined ? position : { ...position, statement };
  const masked = new HoldfastError(error.code, Object.fromEntries(details), place);
  return { error: masked, ...(source.length > MAX_LINE_CHARS ? {} : { quoted: { line, offset } }) };
}

function maskWord(word: string, previous: string, isFile: boolean): string {
  const plain = unquoted(word);
  const [, name, value = ''] = /^([\w$.:-]+) ?=(.+)/s.exec(plain) ?? [];
  if (name !== undefined) {
    // In XML, the name of a value is in another attribute.
    const isSecret = isFile ? !STRUCTURE.test(name) : name === 'value' || isSecretName(name);
    const masked = isSecret ? HIDDEN_VALUE : redactValue(name, value, isSecretName);
    return masked === value ? word : `${name}=${masked}`;
  }
  const isIntroduced = previous === 'to' || (!previous.includes('=') && isSecretName(previous));
  const isValue = plain.includes('://') || (isFile && /["']|=./.test(word));
  return isIntroduced || isValue ? HIDDEN_VALUE : word;
}

function unquoted(word: string): string {
  return word.replace(/"((?:[^"\\]+|\\.?)*)"?|'([^']*)'?|\\(.)/gs, (_, double, single, escaped) =>
    double === undefined ? (single ?? escaped) : double.replace(/\\(["\\])/g, '$1'),
  );
}
