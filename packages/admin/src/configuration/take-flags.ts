/** Flags that may appear anywhere in a statement's arguments, and whether each takes a value. */
const KNOWN: ReadonlyMap<string, boolean> = new Map([
  ['--socket', true],
  ['--file', true],
  ['--timeout', true],
  ['--json', false],
  ['--dry-run', false],
  ['--force', false],
  ['--ask', false],
  ['--yes', false],
  ['--help', false],
]);

/** Separates the command's flags from the tokens of a statement, which may also start with a hyphen. */
export function takeFlags(argv: readonly string[]): { flags: string[]; words: string[] } {
  const flags: string[] = [];
  const words: string[] = [];
  for (let index = 0; index < argv.length; index++) {
    const word = argv[index] ?? '';
    const [name = ''] = word.split('=');
    const takesValue = KNOWN.get(name);
    if (takesValue === undefined) {
      words.push(word);
      continue;
    }
    flags.push(word);
    if (takesValue && !word.includes('=') && argv[index + 1] !== undefined) flags.push(argv[++index] ?? '');
  }
  return { flags, words };
}
