/** Other names of a command, each with the one that stands for all of them. */
const SAME: Readonly<Record<string, string>> = {
  collocation: 'colocation',
  get_property: 'get-property',
  default_timeouts: 'default-timeouts',
  bye: 'quit',
  exit: 'quit',
  end: 'up',
  back: 'up',
};

/** Commands of crmsh that ours lacks: what is short for one of them is not short for another. */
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
 * The command that a word means in a level: itself in any case, the only one that begins with it, or the one that it
 * lacks letters of. Undefined where none or several are meant.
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

/** A word must have this share of a name's letters to be short for it. */
const LEAST_SHARE = 1 / 4;

/**
 * The only name that a word has letters of, in their order and with the first one: `mv` is `move`, `primitve` is
 * `primitive`, as in crmsh. Undefined where none or several are meant.
 * @param meaning the same for names that stand for the same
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
