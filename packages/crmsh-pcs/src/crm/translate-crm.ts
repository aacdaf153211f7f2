import { takeFlags } from '@holdfast/admin';
import { STATEMENT_KEYWORDS } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import { shaped, shownStatus, type TranslatedCommand } from './crm-arguments.ts';
import { LEVELS, LEVELS_IN_CONFIGURE, OF_THE_DRAFT, ROOT } from './crm-levels.ts';
import { replacementOf } from './crm-replacements.ts';
import { helpTopic } from './help-topic.ts';
import { splitLine } from './split-line.ts';
import { slipOf, wholeWord } from './whole-word.ts';

/**
 * Global options of crmsh; true: a value follows. Their meaning here is the default, or they do not apply, except
 * that of `-F`: changes are made without a question, and against the word of agents.
 */
const GLOBAL_OPTIONS: ReadonlyMap<string, boolean> = new Map([
  ['-F', false],
  ['--force', false],
  ['-n', false],
  ['--no', false],
  ['-w', false],
  ['--wait', false],
  ['-d', false],
  ['--debug', false],
  ['-D', true],
  ['--display', true],
  ['-o', true],
  ['-c', true],
  ['--cib', true],
  ['--opt', true],
  ['-H', true],
  ['--history', true],
  ['--scriptdir', true],
  ['-R', false],
  ['--regression-tests', false],
]);

/** Options before the command with their values apart, as `--cib=NAME` has them joined. */
function apart(argv: readonly string[]): readonly string[] {
  const [first = '', ...rest] = argv;
  const [, name = '', value = ''] = /^(--\w+)=(.*)$/s.exec(first) ?? [];
  if (GLOBAL_OPTIONS.get(name) || name === '--file') return [name, value, ...apart(rest)];
  const isValued = GLOBAL_OPTIONS.get(first);
  if (isValued === undefined) return argv;
  return isValued ? [first, ...rest.slice(0, 1), ...apart(rest.slice(1))] : [first, ...apart(rest)];
}

/** First words behind `configure`. */
const CONFIGURE_WORDS: readonly string[] = [
  ...(LEVELS.configure?.keys() ?? []),
  ...OF_THE_DRAFT.keys(),
  ...STATEMENT_KEYWORDS,
];

/**
 * Turns a command line of crmsh into one of ours. Levels and commands may be abbreviated where that is unambiguous.
 * @throws HoldfastError USAGE for what there is no counterpart of
 */
export function translateCrm(written: readonly string[]): TranslatedCommand {
  const argv = apart(written);
  const file = scriptFile(argv);
  if (file !== undefined) return { id: 'configure:load', argv: ['update', file] };
  const forced = argv
    .slice(0, argv.length - withoutOptions(argv).length)
    .some((each) => FORCE.includes(each));
  const command = translateWords(withoutOptions(argv));
  if (!forced) return command;
  const words = command.argv.map((each) => (each === 'commit' ? 'commit force' : each));
  return { ...command, argv: [...words, ...forceFlags(command.id)] };
}

/** The copy of the configuration that `-c NAME` chooses. */
export function chosenCopy(written: readonly string[]): string | undefined {
  const argv = apart(written);
  const options = argv.slice(0, argv.length - withoutOptions(argv).length);
  const at = options.findIndex((each) => each === '-c' || each === '--cib');
  return at < 0 ? undefined : options[at + 1];
}

/** True where `-w` asks to wait until the cluster has done what a change makes it do. */
export function waitsForCluster(written: readonly string[]): boolean {
  const argv = apart(written);
  const options = argv.slice(0, argv.length - withoutOptions(argv).length);
  return options.some((each) => ['-w', '--wait'].includes(each));
}

const FORCE = ['-F', '--force'];
/** Commands that change the configuration, by the beginning of their ids. */
const CHANGES = [
  /^configure(?!:show|:verify)/,
  /^maintenance$/,
  /^node:(standby|online|maintenance|ready|attribute|utilization)/,
  /^resource:(?!list|locate|cleanup|restart|failcount|operations)/,
];

/** Flags of a command of ours by which it asks nobody. A move stays refused where nothing could come of it. */
export function forceFlags(id: string): string[] {
  if (id === 'shell') return ['--yes'];
  if (id === 'ticket') return ['--force'];
  if (!CHANGES.some((each) => each.test(id))) return [];
  return id.startsWith('configure') ? ['--force', '--yes'] : ['--yes'];
}

/** Levels that are entered by their name alone; `configure` reads statements then, if they are piped in. */
const ENTERED = ['resource', 'node', 'cluster', 'ra', 'cib', 'site'];

/** Questions about nodes that a session answers. */
const IN_SHELL = ['server', 'show', 'list'];

function translateWords([first, ...rest]: readonly string[]): TranslatedCommand {
  if (first === undefined) return { id: 'shell', argv: [] };
  // The whole line may be one word.
  if (/\s/.test(first)) return translateWords([...splitLine(first), ...rest]);
  if (first === '-h') return { id: 'help', argv: [] };
  // Preferences are those of one session: what they begin with can be shown, and set before other lines of a shell.
  if (first === 'options') return { id: 'shell', argv: [asLine([first, ...rest])] };
  if (first === 'cibstatus') return tryingOut(rest);
  const outer = [...Object.keys(LEVELS), ...ROOT.keys()];
  const word = outer.some((each) => each.startsWith(first)) ? first : (slipOf(first, outer) ?? first);
  const level = match(word, Object.keys(LEVELS));
  if (level === undefined) {
    const id = ROOT.get(match(word, [...ROOT.keys()]) ?? '');
    if (id === undefined) throw unknown([first, ...rest]);
    if (id === 'help') return { id, argv: helpTopic(rest) };
    return id === 'status' ? shownStatus(rest) : { id, argv: rest };
  }
  const [inner = ''] = rest;
  const isInner = level === 'configure' && LEVELS_IN_CONFIGURE.includes(inner);
  if (isInner || (level === 'cib' && inner === 'cibstatus')) return translateWords(rest);
  if (rest.length === 0 && ENTERED.includes(level)) return { id: 'shell', argv: [level, '-'] };
  const [typed = '', ...args] = rest;
  if (typed === 'help') return { id: 'help', argv: helpTopic(args, level) };
  // A session knows what else crmsh says of copies, such as `cib new NAME empty`.
  const copying = takeFlags(level === 'cib' ? rest.map((each) => each.replace(/^--force$/, 'force')) : []);
  if (copying.words.length > 2 || copying.words[0] === 'import')
    return { id: 'shell', argv: [asLine(['cib', ...copying.words]), ...copying.flags] };
  if (level === 'node' && IN_SHELL.includes(typed) && !args.includes('--json')) {
    const { flags, words } = takeFlags(rest);
    return { id: 'shell', argv: [asLine(['node', ...words]), ...flags] };
  }
  const verb = level === 'configure' ? (wholeWord(typed, CONFIGURE_WORDS) ?? typed) : typed;
  const commands = LEVELS[level] ?? new Map<string, string>();
  // Every word may be a statement in `configure`.
  const name = level === 'configure' ? verb : commandOf(verb, commands);
  const known = name === undefined ? undefined : commands.get(name);
  if (known === '')
    throw new HoldfastError('USAGE', {
      problem: `"${verb}" is not needed: each command is committed at once`,
    });
  if (known !== undefined) {
    const [id = '', ...before] = known.split(' ');
    if (id === 'tool') {
      const { flags, words } = takeFlags(args);
      return { id, argv: [...flags, ...before, ...words] };
    }
    const command = shaped(id, isWhole(known, verb) ? takeFlags(args).flags : args);
    return { ...command, argv: withWords(before, command.argv) };
  }
  if (level !== 'configure' || replacementOf([level, verb])) throw unknown([level, verb]);
  const use = OF_THE_DRAFT.get(verb);
  // What is no command is a statement, or a text of them, as it was typed.
  if (use === undefined) return { id: 'configure', argv: [verb, ...args].slice(0, rest.length) };
  const { flags, words } = takeFlags([verb, ...args]);
  const commit = use === 'changes' ? ['commit'] : [];
  return { id: 'shell', argv: ['configure', asLine(words), ...commit, ...flags] };
}

/** Events are those of one session; without words it goes on with lines that are piped in. */
function tryingOut(written: readonly string[]): TranslatedCommand {
  const { flags, words } = takeFlags(written);
  const lines = words.length === 0 ? ['cibstatus', '-'] : [asLine(['cibstatus', ...words])];
  return { id: 'shell', argv: [...lines, ...flags] };
}

/** A command of a level; names that stand for the same one do not make a word mean several. */
function commandOf(word: string, commands: ReadonlyMap<string, string>): string | undefined {
  const names = [...commands.keys()];
  if (names.some((each) => each.startsWith(word))) return match(word, names);
  return slipOf(word, names, (name) => commands.get(name) ?? name);
}

/** Commands of ours that always show or check everything. */
function isWhole(known: string, verb: string): boolean {
  return known.startsWith('status') || verb.startsWith('validate');
}

/** Words as a line of the shell. */
export function asLine(words: readonly string[]): string {
  return words.map(quoted).join(' ');
}

function quoted(word: string): string {
  if (/^[^\s"'\\]+$/.test(word)) return word;
  if (!/["\\]/.test(word)) return `"${word}"`;
  return word.includes("'") ? `"${word.replace(/["\\]/g, '\\$&')}"` : `'${word}'`;
}

/** `-f FILE` runs a script. */
export function scriptFile(written: readonly string[]): string | undefined {
  const argv = apart(written);
  const index = argv.findIndex((each) => each === '-f' || each === '--file');
  return index === 0 || (index > 0 && argv.slice(0, index).every((each) => each.startsWith('-')))
    ? argv[index + 1]
    : undefined;
}

function withoutOptions(argv: readonly string[]): string[] {
  const words = [...argv];
  for (let name = words[0]; name !== undefined && GLOBAL_OPTIONS.has(name); name = words[0])
    words.splice(0, GLOBAL_OPTIONS.get(name) ? 2 : 1);
  return words;
}

/** Words that ours needs before the arguments; one that ends with a colon is part of the first. */
function withWords(before: readonly string[], args: readonly string[]): readonly string[] {
  const last = before.at(-1) ?? '';
  const [first = '', ...others] = args;
  return last.endsWith(':') ? [...before.slice(0, -1), last + first, ...others] : [...before, ...args];
}

/** Levels that came later: abbreviations go on meaning what they meant. */
const NEVER_SHORT = ['ra', 'corosync', 'cib'];

function match(word: string, names: readonly string[]): string | undefined {
  if (names.includes(word)) return word;
  const starting = names.filter(
    (each) => each.startsWith(word) && word !== '' && !NEVER_SHORT.includes(each),
  );
  return starting.length === 1 ? starting[0] : undefined;
}

function unknown(words: readonly string[]): HoldfastError {
  const asked = words.slice(0, 2).join(' ').trim();
  const [level = '', verb] = words;
  const names =
    verb === undefined ? [...Object.keys(LEVELS), ...ROOT.keys()] : [...(LEVELS[level]?.keys() ?? [])];
  const short = verb ?? level;
  const meant = short === '' ? [] : names.filter((each) => each.startsWith(short));
  if (meant.length > 1)
    return new HoldfastError('USAGE', {
      problem: `"crm ${asked}" is short for several: ${meant.join(', ')}`,
    });
  const instead = replacementOf(words);
  const problem = `there is no counterpart of "crm ${asked}"${instead ? `; instead: ${instead}` : ''}`;
  return new HoldfastError('USAGE', { problem });
}
