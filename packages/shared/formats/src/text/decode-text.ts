import { HoldfastError } from '@holdfast/model';

/**
 * Matches the encoding in an XML declaration. Without one, a document is UTF-8 (XML 1.0, 4.3.3). So is one that
 * declares ASCII, or that declares UTF-16 in single bytes, as it does after a conversion.
 */
const XML_DECLARATION = /^<\?xml\s[^>]*?\bencoding\s*=\s*["'](?!utf-?(?:8|16)|us-ascii)([a-z][\w.-]*)["']/i;
const DECLARATION_LENGTH = 200;
/** ANSI color sequences, which can be included in text copied from a terminal. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: escape sequences begin with one.
const COLOURS = /\x1b\[[\d;]*m/g;

/**
 * Decodes a text file in the encoding that its byte order mark or XML declaration names, or else as UTF-8. Strips ANSI
 * colors and normalizes line endings to `\n`.
 * @param source name of the input for errors, such as a file name
 * @param fatal false replaces invalid bytes with U+FFFD
 * @throws HoldfastError TEXT_ENCODING with the position of the first invalid byte
 */
export function decodeText(bytes: Uint8Array, source?: string, { fatal = true } = {}): string {
  const encoding = encodingOf(bytes);
  let text: string;
  try {
    text = new TextDecoder(encoding, { fatal }).decode(bytes);
  } catch (error) {
    if (error instanceof RangeError) throw unreadable(`unsupported encoding ${encoding}`, '', source);
    const [before = ''] = new TextDecoder(encoding).decode(bytes).split('\uFFFD', 1);
    throw unreadable(`the input is not valid ${encoding}`, before, source);
  }
  if (text.includes('\0')) {
    const problem = 'the input contains a zero byte, as UTF-32 and UTF-16 without a byte order mark do';
    throw unreadable(problem, text.slice(0, text.indexOf('\0')), source);
  }
  return text.replace(COLOURS, '').replace(/\r\n?/g, '\n');
}

function encodingOf(bytes: Uint8Array): string {
  const head = String.fromCharCode(...bytes.subarray(0, DECLARATION_LENGTH));
  if (head.startsWith('\xff\xfe')) return 'UTF-16LE';
  if (head.startsWith('\xfe\xff')) return 'UTF-16BE';
  return XML_DECLARATION.exec(head)?.[1] ?? 'UTF-8';
}

/** @param before the text that precedes the problem */
function unreadable(problem: string, before: string, source: string | undefined): HoldfastError {
  const place = { line: before.split('\n').length, column: before.length - before.lastIndexOf('\n') };
  return new HoldfastError('TEXT_ENCODING', { problem }, source === undefined ? place : { source, ...place });
}
