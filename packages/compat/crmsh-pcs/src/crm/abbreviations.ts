const ALIASES: Readonly<Record<string, string>> = {
  collocation: 'colocation',
  get_property: 'get-property',
  default_timeouts: 'default-timeouts',
  bye: 'quit',
  exit: 'quit',
  end: 'up',
  back: 'up',
};

/** Further crmsh commands. They count as candidates so that abbreviations resolve as they do in crmsh. */
const OTHER_COMMANDS = [
  'assist',
  'cib',
  'cibstatus',
  'graph',
  'history',
  'ptest',
  'rsctest',
  'template',
  'upgrade',
];

/**
 * Resolves a token to a command name, ignoring case: by exact match, then unique prefix, then fuzzy match. Returns
 * undefined if there is no match or more than one.
 */
export function expandAbbreviation(token: string, names: Iterable<string>): string | undefined {
  const written = token.toLowerCase();
  const candidates = new Set<string>();
  if (written === '') return undefined;
  for (const name of [...names, ...OTHER_COMMANDS]) {
    if (name === written) return name;
    if (name.startsWith(written)) candidates.add(ALIASES[name] ?? name);
  }
  const [only] = candidates;
  if (candidates.size > 0) return candidates.size === 1 ? only : undefined;
  return fuzzyMatch(written, [...names, ...OTHER_COMMANDS], (name) => ALIASES[name] ?? name);
}

/** Minimum length of a token, as a fraction of the name, for a fuzzy match. */
const MIN_LENGTH_RATIO = 1 / 4;

/**
 * Returns the only name that starts with the token's first letter and contains the token as a subsequence, as in crmsh:
 * `mv` is `move`, `primitve` is `primitive`. Returns undefined if there is no match or more than one.
 * @param meaning maps aliases to one canonical value
 */
export function fuzzyMatch(
  token: string,
  names: readonly string[],
  meaning: (name: string) => string = (name) => name,
): string | undefined {
  if (token.length < 2) return undefined;
  const matches = (name: string): boolean => {
    if (name[0] !== token[0] || token.length < name.length * MIN_LENGTH_RATIO) return false;
    let at = 0;
    for (const letter of name) if (letter === token[at]) at += 1;
    return at === token.length;
  };
  const candidates = names.filter(matches);
  return new Set(candidates.map(meaning)).size === 1 ? candidates[0] : undefined;
}
