/** Byte values of the XML syntax characters. For speed, hot loops should destructure them into their own constants. */
export const CHARACTERS = {
  exclamation: 33,
  quote: 34,
  ampersand: 38,
  apostrophe: 39,
  slash: 47,
  less: 60,
  equals: 61,
  greater: 62,
  question: 63,
} as const;

/** Lookup table of the bytes allowed in a name: some ASCII characters, and all non-ASCII bytes. */
const NAME = new Uint8Array(256).fill(1, 128);
for (const char of 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_:-.') {
  NAME[char.charCodeAt(0)] = 1;
}

/** Returns the offset after the name that starts at `from`. */
export function nameEnd(bytes: Uint8Array, from: number): number {
  let at = from;
  while (at < bytes.length && NAME[bytes[at] as number] === 1) at++;
  return at;
}

/** Returns the offset after the whitespace that starts at `from`. */
export function spaceEnd(bytes: Uint8Array, from: number): number {
  let at = from;
  while (at < bytes.length && isSpace(bytes[at] as number)) at++;
  return at;
}

function isSpace(byte: number): boolean {
  return byte === 32 || byte === 10 || byte === 9 || byte === 13;
}

/** Returns whether XML forbids a byte: anything below U+0020 except tab, line feed and carriage return. */
export function isForbidden(byte: number): boolean {
  return byte < 0x20 && byte !== 9 && byte !== 10 && byte !== 13;
}
