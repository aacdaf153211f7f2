/** Ways to compare two attribute values. */
export type ValueType = 'string' | 'integer' | 'number' | 'version';

/**
 * Compares two attribute values and returns a negative number, 0 or a positive number. Values that do not parse as the
 * requested numeric type are compared as strings, ignoring ASCII case and the locale.
 */
export function compareValues(a: string, b: string, type: ValueType): number {
  if (type === 'version') return compareVersions(a, b);
  if (type !== 'string') {
    const read = type === 'integer' ? readInteger : readNumber;
    const left = read(a);
    const right = read(b);
    if (left !== undefined && right !== undefined) return left < right ? -1 : left > right ? 1 : 0;
  }
  return compareStrings(a, b);
}

/** Parses a leading integer. Returns undefined beyond 64 bits, so such values compare as strings. */
function readInteger(text: string): bigint | undefined {
  const match = /^\s*([+-]?\d+)/.exec(text)?.[1]?.replace('+', '');
  const number = match === undefined ? undefined : BigInt(match);
  return number === undefined || BigInt.asIntN(64, number) !== number ? undefined : number;
}

/** Parses a leading number, including hexadecimal, `inf` and `nan`. NaN compares equal to everything. */
function readNumber(text: string): number | undefined {
  const [, sign, hexadecimal, word, decimal] = NUMBER.exec(text) ?? [];
  const size = hexadecimal ?? (word && (word.toLowerCase() === 'nan' ? NaN : Infinity)) ?? decimal;
  return size === undefined ? undefined : Number(size) * (sign === '-' ? -1 : 1);
}

const NUMBER = /^\s*([+-]?)(?:(0x[\da-f]+)|(inf|nan)|((?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?))/i;

function compareStrings(a: string, b: string): number {
  const left = lowerAscii(a);
  const right = lowerAscii(b);
  return left < right ? -1 : left > right ? 1 : 0;
}

function lowerAscii(text: string): string {
  return text.replace(/[A-Z]/g, (char) => String.fromCharCode(char.charCodeAt(0) + 32));
}

/** Compares dotted versions part by part. A missing part counts as 0, and an empty string sorts first. */
export function compareVersions(a: string, b: string): number {
  if (a === '' || b === '') return Number(a !== '') - Number(b !== '');
  const left = versionParts(a);
  const right = versionParts(b);
  for (let i = 0; i < Math.max(left.length, right.length); i++) {
    const difference = (left[i] ?? 0) - (right[i] ?? 0);
    if (difference !== 0) return difference < 0 ? -1 : 1;
  }
  return 0;
}

/** Splits a version into signed 32-bit integers, which may wrap. A sign also starts a part: `1.2-3` is 1, 2, -3. */
function versionParts(text: string): number[] {
  return text
    .split('.')
    .flatMap((part) => /^\s*[+-]?\d+(?:[+-]\d+)*/.exec(part)?.[0].match(/[+-]?\d+/g) ?? ['0'])
    .map((part) => Number(BigInt.asIntN(32, limitedTo64Bits(BigInt(part.replace('+', ''))))));
}

function limitedTo64Bits(number: bigint): bigint {
  const most = 2n ** 63n - 1n;
  if (number > most) return most;
  return number < -most - 1n ? -most - 1n : number;
}
