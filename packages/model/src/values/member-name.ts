/** Returns whether a string is a valid node name: 1 to 63 letters, digits, dots, dashes and underscores. */
export function isMemberName(text: string): boolean {
  return /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/.test(text);
}
