/**
 * Encodes fields as space-separated pairs, such as `role=replica node=n2`, omitting undefined ones. Values stored with
 * cluster commands pass through shells, XML and XPath, so the result avoids their metacharacters.
 */
export function encodeKeyValues(fields: Readonly<Record<string, string | undefined>>): string {
  return Object.entries(fields)
    .flatMap(([name, value]) => (value === undefined ? [] : `${name}=${escapeValue(value)}`))
    .join(' ');
}

/** Decodes the output of `encodeKeyValues`. For duplicate names, the last value wins. */
export function decodeKeyValues(text: string): Readonly<Record<string, string>> {
  const pairs = text.split(' ').map((token) => /^([\w-]+)=(\S*)$/.exec(token));
  return Object.fromEntries(
    pairs.flatMap((pair) => (pair ? [[pair[1], percentDecoded(pair[2] ?? '') ?? pair[2]]] : [])),
  );
}

/** Percent-encodes spaces, quotes and shell, XML and XPath metacharacters. Keeps `/`, `:`, `@` and `,`. */
function escapeValue(value: string): string {
  const kept: Readonly<Record<string, string>> = { '%2F': '/', '%3A': ':', '%40': '@', '%2C': ',' };
  return encodeURIComponent(value.toWellFormed())
    .replace(/%(?:2F|3A|40|2C)/g, (code) => kept[code] ?? code)
    .replace(/[!'()*~]/g, (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`);
}

/** Decodes percent-encoded text. Returns undefined if an escape is invalid. */
export function percentDecoded(token: string): string | undefined {
  try {
    return decodeURIComponent(token);
  } catch {
    return undefined;
  }
}
