import { takeFlags } from '@holdfast/admin';
import { STATEMENT_KEYWORDS } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import { type GivenOptions, type OptionRule, readLeadingOptions } from '@holdfast/pacemaker-tools';
import { expandAbbreviation, fuzzyMatch } from './abbreviations.ts';
import { type TranslatedCommand, translateArguments, translateStatus } from './crm-arguments.ts';
import { DRAFT_COMMANDS, LEVELS, LEVELS_IN_CONFIGURE, ROOT } from './crm-levels.ts';
import { replacementOf } from './crm-replacements.ts';
import { helpTopic } from './help-topic.ts';
import { splitLine } from './split-line.ts';

/** Global options of crmsh. Only the first four have an effect; the others ask for the default or do not apply. */
const GLOBAL_OPTIONS: readonly OptionRule[] = [
  { names: ['force', 'F'], value: 'none' },
  { names: ['wait', 'w'], value: 'none' },
  { names: ['cib', 'c'], value: 'text' },
  { names: ['file', 'f'], value: 'text' },
  { names: ['no', 'n', 'debug', 'd', 'regression-tests', 'R'], value: 'none' },
  { names: ['display', 'D', 'opt', 'o', 'history', 'H', 'scriptdir'], value: 'text' },
];

/** Returns the global options of a crmsh command line by their long names. */
export function readCrmOptions(argv: readonly string[]): GivenOptions {
  return readLeadingOptions(argv, GLOBAL_OPTIONS).given;
}

/** The commands and statement keywords that may follow `configure`. */
const CONFIGURE_KEYWORDS: readonly string[] = [
  ...(LEVELS.configure?.keys() ?? []),
  ...DRAFT_COMMANDS.keys(),
  ...STATEMENT_KEYWORDS,
];

/**
 * Translates a crmsh command line to a Holdfast command. Levels and commands may be abbreviated if unambiguous.
 * @throws HoldfastError USAGE if the command has no equivalent
 */
export function translateCrm(argv: readonly string[]): TranslatedCommand {
  const { given, rest } = readLeadingOptions(argv, GLOBAL_OPTIONS);
  const file = given.get('file');
  if (file !== undefined) return { id: 'configure:load', argv: ['update', file] };
  const command = translateCommand(rest);
  if (!given.has('force')) return command;
  const words = command.argv.map((each) => (each === 'commit' ? 'commit force' : each));
  return { ...command, argv: [...words, ...forceFlags(command.id)] };
}

/** Patterns for the ids of the commands that change the configuration. */
const CHANGES = [
  /^configure(?!:show|:verify)/,
  /^maintenance$/,
  /^node:(standby|online|maintenance|ready|attribute|utilization)/,
  /^resource:(?!list|locate|cleanup|restart|failcount|operations)/,
];

/** Returns the Holdfast flags equivalent to `crm -F`. A move that cannot succeed is still refused. */
export function forceFlags(id: string): string[] {
  if (id === 'shell') return ['--yes'];
  if (id === 'ticket') return ['--force'];
  if (!CHANGES.some((each) => each.test(id))) return [];
  return id.startsWith('configure') ? ['--force', '--yes'] : ['--yes'];
}

/** Levels that start a shell when given without a command. `configure` reads piped statements instead. */
const INTERACTIVE_LEVELS = ['resource', 'node', 'cluster', 'ra', 'cib', 'site'];

/** The `node` commands that the shell implements. */
const IN_SHELL = ['server', 'show', 'list'];

function translateCommand([first, ...rest]: readonly string[]): TranslatedCommand {
  if (first === undefined) return { id: 'shell', argv: [] };
  // The whole command line may be quoted as one argument.
  if (/\s/.test(first)) return translateCommand([...splitLine(first), ...rest]);
  if (first === '-h') return { id: 'help', argv: [] };
  // Options last for one shell session only, so the command runs in a session of its own.
  if (first === 'options') return { id: 'shell', argv: [asLine([first, ...rest])] };
  // Simulated events last for one shell session. Without arguments, it reads them from standard input.
  if (first === 'cibstatus')
    return inShell([first, ...rest], { after: takeFlags(rest).words.length === 0 ? ['-'] : [] });
  const outer = [...Object.keys(LEVELS), ...ROOT.keys()];
  const word = outer.some((each) => each.startsWith(first)) ? first : (fuzzyMatch(first, outer) ?? first);
  const level = match(word, Object.keys(LEVELS));
  if (level === undefined) {
    const id = ROOT.get(match(word, [...ROOT.keys()]) ?? '');
    if (id === undefined) throw unknown([first, ...rest]);
    if (id === 'help') return { id, argv: helpTopic(rest) };
    return id === 'status' ? translateStatus(rest) : { id, argv: rest };
  }
  const [inner = ''] = rest;
  const isInner = level === 'configure' && LEVELS_IN_CONFIGURE.includes(inner);
  if (isInner || (level === 'cib' && inner === 'cibstatus')) return translateCommand(rest);
  if (rest.length === 0 && INTERACTIVE_LEVELS.includes(level)) return { id: 'shell', argv: [level, '-'] };
  const [typed = '', ...args] = rest;
  if (typed === 'help') return { id: 'help', argv: helpTopic(args, level) };
  // The shell implements the longer `cib` commands, such as `cib new NAME empty`.
  const cibArgs = level === 'cib' ? rest.map((each) => each.replace(/^--force$/, 'force')) : [];
  const { words: cibWords } = takeFlags(cibArgs);
  if (cibWords.length > 2 || cibWords[0] === 'import') return inShell(['cib', ...cibArgs]);
  if (level === 'node' && IN_SHELL.includes(typed) && !args.includes('--json'))
    return inShell(['node', ...rest]);
  const verb = level === 'configure' ? (expandAbbreviation(typed, CONFIGURE_KEYWORDS) ?? typed) : typed;
  const commands = LEVELS[level] ?? new Map<string, string>();
  // In `configure` an unknown command is not an error, because it may be a statement.
  const name = level === 'configure' ? verb : commandOf(verb, commands);
  const known = name === undefined ? undefined : commands.get(name);
  if (known === '')
    throw new HoldfastError('USAGE', {
      problem: `"${verb}" is not needed: each command is committed immediately`,
    });
  if (known !== undefined) {
    const [id = '', ...before] = known.split(' ');
    if (id === 'tool') {
      const { flags, words } = takeFlags(args);
      return { id, argv: [...flags, ...before, ...words] };
    }
    const command = translateArguments(id, ignoresArguments(known, verb) ? takeFlags(args).flags : args);
    return { ...command, argv: prependArguments(before, command.argv) };
  }
  if (level !== 'configure' || replacementOf([level, verb])) throw unknown([level, verb]);
  const use = DRAFT_COMMANDS.get(verb);
  // Anything else is one or more statements, which are passed on as typed.
  if (use === undefined) return { id: 'configure', argv: [verb, ...args].slice(0, rest.length) };
  return inShell([verb, ...args], { before: ['configure'], after: use === 'changes' ? ['commit'] : [] });
}

/** Runs the arguments as one line of the shell, between the lines `before` and `after`. */
function inShell(
  argv: readonly string[],
  {
    before = [],
    after = [],
  }: { readonly before?: readonly string[]; readonly after?: readonly string[] } = {},
): TranslatedCommand {
  const { flags, words } = takeFlags(argv);
  return { id: 'shell', argv: [...before, asLine(words), ...after, ...flags] };
}

/** Resolves an abbreviated or mistyped command of a level. Aliases do not make a fuzzy match ambiguous. */
function commandOf(word: string, commands: ReadonlyMap<string, string>): string | undefined {
  const names = [...commands.keys()];
  if (names.some((each) => each.startsWith(word))) return match(word, names);
  return fuzzyMatch(word, names, (name) => commands.get(name) ?? name);
}

/** Returns true if the Holdfast command always covers the whole cluster and so takes no crmsh arguments. */
function ignoresArguments(known: string, verb: string): boolean {
  return known.startsWith('status') || verb.startsWith('validate');
}

/** Joins arguments into one shell line, with quoting. */
export function asLine(words: readonly string[]): string {
  return words.map(quoted).join(' ');
}

function quoted(word: string): string {
  if (/^[^\s"'\\]+$/.test(word)) return word;
  if (!/["\\]/.test(word)) return `"${word}"`;
  return word.includes("'") ? `"${word.replace(/["\\]/g, '\\$&')}"` : `'${word}'`;
}

/** Prepends `before` to `args`. If `before` ends with a colon, the two adjacent arguments are joined. */
function prependArguments(before: readonly string[], args: readonly string[]): readonly string[] {
  const last = before.at(-1) ?? '';
  const [first = '', ...others] = args;
  return last.endsWith(':') ? [...before.slice(0, -1), last + first, ...others] : [...before, ...args];
}

/** Levels that cannot be abbreviated, so that abbreviations in existing scripts stay unambiguous. */
const NOT_ABBREVIATED = ['ra', 'corosync', 'cib'];

function match(word: string, names: readonly string[]): string | undefined {
  if (names.includes(word)) return word;
  const starting = names.filter(
    (each) => each.startsWith(word) && word !== '' && !NOT_ABBREVIATED.includes(each),
  );
  return starting.length === 1 ? starting[0] : undefined;
}

function unknown(words: readonly string[]): HoldfastError {
  const requested = words.slice(0, 2).join(' ').trim();
  const [level = '', verb] = words;
  const names =
    verb === undefined ? [...Object.keys(LEVELS), ...ROOT.keys()] : [...(LEVELS[level]?.keys() ?? [])];
  const short = verb ?? level;
  const candidates = short === '' ? [] : names.filter((each) => each.startsWith(short));
  if (candidates.length > 1)
    return new HoldfastError('USAGE', {
      problem: `"crm ${requested}" is ambiguous: it matches ${candidates.join(', ')}`,
    });
  const instead = replacementOf(words);
  const problem = `"crm ${requested}" is not supported${instead ? `; instead: ${instead}` : ''}`;
  return new HoldfastError('USAGE', { problem });
}
