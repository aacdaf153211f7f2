/** Command aliases, mapped to their canonical names. */
const SAME: Readonly<Record<string, string>> = {
  collocation: 'colocation',
  get_property: 'get-property',
  default_timeouts: 'default-timeouts',
  bye: 'quit',
  exit: 'quit',
  end: 'up',
  back: 'up',
};

/** Further crmsh commands. They count as candidates so that abbreviations resolve as they do in crmsh. */
const ELSEWHERE = [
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
export function wholeWord(word: string, names: Iterable<string>): string | undefined {
  const written = word.toLowerCase();
  const meant = new Set<string>();
  if (written === '') return undefined;
  for (const name of [...names, ...ELSEWHERE]) {
    if (name === written) return name;
    if (name.startsWith(written)) meant.add(SAME[name] ?? name);
  }
  const [only] = meant;
  if (meant.size > 0) return meant.size === 1 ? only : undefined;
  return slipOf(written, [...names, ...ELSEWHERE], (name) => SAME[name] ?? name);
}

/** Minimum length of a token, as a fraction of the name, for a fuzzy match. */
const LEAST_SHARE = 1 / 4;

/**
 * Returns the only name that starts with the token's first letter and contains the token as a subsequence, as in crmsh:
 * `mv` is `move`, `primitve` is `primitive`. Returns undefined if there is no match or more than one.
 * @param meaning maps aliases to one canonical value
 */
export function slipOf(
  word: string,
  names: readonly string[],
  meaning: (name: string) => string = (name) => name,
): string | undefined {
  if (word.length < 2) return undefined;
  const isMeant = (name: string): boolean => {
    if (name[0] !== word[0] || word.length < name.length * LEAST_SHARE) return false;
    let at = 0;
    for (const letter of name) if (letter === word[at]) at += 1;
    return at === word.length;
  };
  const meant = names.filter(isMeant);
  return new Set(meant.map(meaning)).size === 1 ? meant[0] : undefined;
}
