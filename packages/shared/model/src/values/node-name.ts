/** Returns whether a string is a valid node name: 1 to 63 letters, digits, dots, dashes and underscores. */
export function isNodeName(text: string): boolean {
  return /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/.test(text);
}

/** Returns whether two node names are equal apart from their case, which Pacemaker ignores. */
export function isSameNodeName(one: string, other: string): boolean {
  return one.length === other.length && one.toLowerCase() === other.toLowerCase();
}

/**
 * Returns the one of `names` that a written node name refers to, ignoring case. An exact match wins, because clusters
 * that were formed before version 0.10.0 may have names that differ only in case.
 */
export function matchNodeName(names: Iterable<string>, written: string): string | undefined {
  let found: string | undefined;
  for (const name of names) {
    if (name === written) return name;
    if (found === undefined && isSameNodeName(name, written)) found = name;
  }
  return found;
}

/** Returns a full host name without its domain. Any other text, such as an IP address, is returned as it is. */
export function shortHostName(text: string): string {
  return /^([\w-]+)\.(?:[\w-]+\.)*[A-Za-z][\w-]*\.?$/.exec(text)?.[1] ?? text;
}

/** Like `matchNodeName`, for what a user has typed: a full host name also refers to the node with its short name. */
export function resolveNodeName(names: readonly string[], written: string): string | undefined {
  return matchNodeName(names, written) ?? matchNodeName(names, shortHostName(written));
}
