/** Bidirectional marks and control characters other than tab and newline, which can manipulate a terminal. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what this is about.
const CONTROLS = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/g;
/** Characters that an XML document cannot contain, even as character references. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what this is about.
const NOT_IN_XML = /[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]|\p{Surrogate}/gu;

/** Escapes control characters in the form `\u001b`, so that they are visible and harmless. Also valid in JSON. */
export function escapeControlCharacters(text: string): string {
  return text.replace(CONTROLS, escapeOf);
}

/** Escapes the characters that XML cannot represent in the form `\u001b`. */
export function escapeUnwritableInXml(text: string): string {
  return text.replace(NOT_IN_XML, escapeOf);
}

function escapeOf(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

/** Applies `escapeControlCharacters` to every string in plain data. */
export function escapeControlCharactersDeep<T>(data: T): T {
  if (typeof data === 'string') return escapeControlCharacters(data) as T;
  if (Array.isArray(data)) return data.map(escapeControlCharactersDeep) as T;
  if (typeof data !== 'object' || data === null) return data;
  return Object.fromEntries(
    Object.entries(data).map(([key, value]) => [key, escapeControlCharactersDeep(value)]),
  ) as T;
}

/** Returns the index of the first character that XML cannot represent, or undefined if there is none. */
export function unwritableInXml(text: string): number | undefined {
  const at = text.search(NOT_IN_XML);
  return at < 0 ? undefined : at;
}

/** A name by XML 1.0 production 5, without the rarer letters on which its editions differ. */
const XML_NAME = /^[A-Za-z_:À-ÖØ-öø-ÿ][\w:.À-ÖØ-öø-ÿ-]*$/;

/** Returns whether every XML parser accepts the string as the name of an element or attribute. */
export function isXmlName(name: string): boolean {
  return XML_NAME.test(name);
}
