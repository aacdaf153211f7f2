const MAX_NAMES = 4;

/** Formats a list of names, abbreviating a long one as `a, b, c and N more`. */
export function listed(names: readonly string[], most: number = MAX_NAMES): string {
  if (names.length <= most) return names.join(', ');
  return `${names.slice(0, most - 1).join(', ')} and ${names.length - most + 1} more`;
}
