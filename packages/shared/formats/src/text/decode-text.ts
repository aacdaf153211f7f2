import { HoldfastError } from '@holdfast/model';

/** Matches the encoding in an XML declaration. Without one, a document is UTF-8 (XML 1.0, 4.3.3). */
const XML_DECLARATION = /^<\?xml\s[^>]*?\bencoding\s*=\s*["']([A-Za-z][A-Za-z0-9._-]*)["']/;
const DECLARATION_LENGTH = 200;
/** Magic numbers of compressed files and the program that unpacks each. Pacemaker compresses its scheduler inputs. */
const COMPRESSED_FORMATS: readonly (readonly [bytes: readonly number[], program: string])[] = [
  [[0x42, 0x5a, 0x68], 'bunzip2'],
  [[0x1f, 0x8b], 'gunzip'],
  [[0xfd, 0x37, 0x7a], 'unxz'],
  [[0x28, 0xb5, 0x2f, 0xfd], 'unzstd'],
];
/** ANSI color sequences, which can be included in text copied from a terminal. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: escape sequences begin with one.
const COLOURS = /\x1b\[[\d;]*m/g;
const START = { line: 1, column: 1 };
/** Number of bytes sampled to detect UTF-16 without a byte order mark. */
const SAMPLE_BYTES = 64;

/**
 * Decodes a text file: UTF-8 with or without a byte order mark, UTF-16, or XML in its declared encoding. Strips ANSI
 * colors and normalizes line endings to `\n`.
 * @param source name of the input for errors, such as a file name
 * @throws HoldfastError TEXT_ENCODING with the position of the first invalid byte
 */
export function decodeText(bytes: Uint8Array, source?: string): string {
  const text = decode(bytes, source).replace(COLOURS, '');
  return text.includes('\r') ? text.replace(/\r\n?/g, '\n') : text;
}

function decode(bytes: Uint8Array, source: string | undefined): string {
  const packed = COMPRESSED_FORMATS.find(([first]) => first.every((byte, at) => bytes[at] === byte));
  if (packed)
    throw unreadable(`the input is compressed: decompress it with ${packed[1]} first`, START, source);
  const wide = utf16(bytes);
  if (wide !== undefined) return decodeAs(wide, bytes, source);
  const head = new TextDecoder('latin1').decode(bytes.subarray(0, DECLARATION_LENGTH));
  const declared = XML_DECLARATION.exec(head)?.[1];
  // A UTF-16 declaration that is readable as single bytes is left over from a conversion, so decode as UTF-8.
  if (declared === undefined || /^utf-?(8|16)|^us-ascii$/i.test(declared)) return utf8(bytes, source);
  return decodeAs(declared, bytes, source);
}

/** Detects `utf-16le` or `utf-16be` from a byte order mark, or from every second byte being 0. */
function utf16(bytes: Uint8Array): string | undefined {
  const [first, second, third, fourth] = bytes;
  if (first === 0xff && second === 0xfe) return third === 0 && fourth === 0 ? 'utf-32le' : 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  const sample = bytes.subarray(0, Math.min(bytes.length, SAMPLE_BYTES) & ~1);
  if (sample.length < 4) return undefined;
  const zeros = (from: number): number =>
    sample.reduce((sum, byte, at) => sum + Number(byte === 0 && at % 2 === from), 0);
  const [even, odd] = [zeros(0), zeros(1)];
  if (odd > sample.length / 4 && even === 0) return 'utf-16le';
  return even > sample.length / 4 && odd === 0 ? 'utf-16be' : undefined;
}

function decodeAs(encoding: string, bytes: Uint8Array, source: string | undefined): string {
  let decoder: { decode(bytes: Uint8Array): string };
  try {
    decoder = new TextDecoder(encoding, { fatal: true });
  } catch {
    throw unreadable(`unsupported encoding ${encoding}`, START, source);
  }
  try {
    return decoder.decode(bytes);
  } catch {
    throw unreadable(
      `the input appears to be encoded in ${encoding}, but is not valid ${encoding}`,
      START,
      source,
    );
  }
}

function utf8(bytes: Uint8Array, source: string | undefined): string {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch {
    const at = firstUnreadable(bytes);
    const before = new TextDecoder().decode(bytes.subarray(0, at));
    const lineStart = before.lastIndexOf('\n') + 1;
    const place = { line: before.split('\n').length, column: before.length - lineStart + 1 };
    const byte = (bytes[at] ?? 0).toString(16).toUpperCase().padStart(2, '0');
    const letter = new TextDecoder('windows-1252').decode(bytes.subarray(at, at + 1));
    const guess = /\p{L}|\p{P}|\p{S}/u.test(letter) ? ` (${letter} in Latin-1)` : '';
    throw unreadable(`invalid UTF-8 byte 0x${byte}${guess}`, place, source);
  }
}

function firstUnreadable(bytes: Uint8Array): number {
  for (let at = 0; at < bytes.length; ) {
    const lead = bytes[at] ?? 0;
    const length = lead < 0x80 ? 1 : lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : 4;
    if (length > 1 && !isCharacter(bytes.subarray(at, at + length))) return at;
    at += length;
  }
  return bytes.length;
}

function isCharacter(bytes: Uint8Array): boolean {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes) !== '';
  } catch {
    return false;
  }
}

function unreadable(
  problem: string,
  place: { readonly line: number; readonly column: number },
  source: string | undefined,
): HoldfastError {
  return new HoldfastError('TEXT_ENCODING', { problem }, source === undefined ? place : { source, ...place });
}
