const TRUE: ReadonlySet<string> = new Set(['true', 'on', 'yes', 'y', '1']);
const FALSE: ReadonlySet<string> = new Set(['false', 'off', 'no', 'n', '0']);

/** Parses a boolean in any spelling that the CIB allows, ignoring case. Returns undefined if it is invalid. */
export function parseBoolean(text: string): boolean | undefined {
  const lower = text.trim().toLowerCase();
  if (TRUE.has(lower)) return true;
  return FALSE.has(lower) ? false : undefined;
}

/** Returns whether a string is a true boolean. Absent and invalid values are false. */
export function isTrue(text: string | undefined): boolean {
  return text !== undefined && parseBoolean(text) === true;
}

/** Parses a boolean, returning the default if the value is absent or invalid. */
export function booleanOr(text: string | undefined, otherwise: boolean): boolean {
  return text === undefined ? otherwise : (parseBoolean(text) ?? otherwise);
}
