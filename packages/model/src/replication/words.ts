/**
 * Encodes fields as space-separated pairs, such as `role=replica node=n2`, omitting undefined ones. Values stored with
 * cluster commands pass through shells, XML and XPath, so the result avoids their metacharacters.
 */
export function toWords(fields: Readonly<Record<string, string | undefined>>): string {
  return Object.entries(fields)
    .flatMap(([name, value]) => (value === undefined ? [] : `${name}=${toWord(value)}`))
    .join(' ');
}

/** Decodes the output of `toWords`. For duplicate names, the last value wins. */
export function fromWords(text: string): Readonly<Record<string, string>> {
  const pairs = text.split(' ').map((word) => /^([\w-]+)=(\S*)$/.exec(word));
  return Object.fromEntries(pairs.flatMap((pair) => (pair ? [[pair[1], fromWord(pair[2] ?? '')]] : [])));
}

/** Percent-encodes spaces, quotes and shell, XML and XPath metacharacters. Keeps `/`, `:`, `@` and `,`. */
function toWord(value: string): string {
  const kept: Readonly<Record<string, string>> = { '%2F': '/', '%3A': ':', '%40': '@', '%2C': ',' };
  return encodeURIComponent(value)
    .replace(/%(?:2F|3A|40|2C)/g, (code) => kept[code] ?? code)
    .replace(/[!'()*~]/g, (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`);
}

function fromWord(word: string): string {
  try {
    return decodeURIComponent(word);
  } catch {
    return word;
  }
}
