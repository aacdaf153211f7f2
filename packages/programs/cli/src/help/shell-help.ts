import { expandAbbreviation, LEVELS, ROOT } from '@holdfast/crmsh-pcs';
import { LEVEL_HELP } from './level-help.ts';
import { type HelpEntry, STATEMENT_HELP } from './statement-help.ts';

/** A text, or the id of the `holdfast` command whose help applies. */
export type ShellHelp = { readonly text: string } | { readonly id: string };

type SummaryOf = (id: string) => string;

/** Other names that crmsh has for statements and commands. */
const SYNONYMS = new Map([
  ['ms', 'clone'],
  ['master', 'clone'],
  ['collocation', 'colocation'],
  ['user', 'acl_target'],
  ['run', 'simulate'],
]);

const NAVIGATION = [
  ['help', 'Describe a level, command or statement, as in "help primitive".'],
  ['up', 'Leave the level.'],
  ['quit', 'Leave the shell.'],
] as const;

/** Returns the help for `[LEVEL] [TOPIC]`, or undefined if there is none. A topic may belong to another level. */
export function shellHelp([first, ...rest]: readonly string[], summaryOf: SummaryOf): ShellHelp | undefined {
  if (first === undefined || NAVIGATION.some(([name]) => name === first))
    return { text: overview(summaryOf) };
  if (Object.hasOwn(LEVEL_HELP, first)) {
    if (rest[0] === undefined) return { text: levelText(first, summaryOf) };
    return topicIn(first, rest[0]) ?? shellHelp(rest, summaryOf);
  }
  const id = ROOT.get(first);
  return id ? { id } : Object.keys(LEVEL_HELP).flatMap((level) => topicIn(level, first) ?? [])[0];
}

function topicIn(level: string, typed: string): ShellHelp | undefined {
  const own = new Map(
    Object.entries({ ...LEVEL_HELP[level]?.commands, ...(level === 'configure' && STATEMENT_HELP) }),
  );
  const targets = LEVELS[level] ?? new Map<string, string>();
  const name =
    SYNONYMS.get(typed) ??
    expandAbbreviation(typed, [...new Set([...own.keys(), ...targets.keys()])]) ??
    typed;
  const target = targets.get(name);
  const entry = own.get(name) ?? [...own].find(([each]) => target && targets.get(each) === target)?.[1];
  if (entry) return { text: entryText(entry) };
  return target ? { id: idOf(target) } : undefined;
}

function entryText({ summary, syntax, example }: HelpEntry): string {
  const indented = (text: string): string => text.replace(/^/gm, '  ');
  return `${summary}\n\nUSAGE\n${indented(syntax)}\n\nEXAMPLE\n${indented(example)}`;
}

function overview(summaryOf: SummaryOf): string {
  const commands = [...new Set(ROOT.values())]
    .filter((id) => id !== 'help')
    .map((id) => [id, summaryOf(id)] as const);
  return [list('LEVELS', summaries(LEVEL_HELP)), list('COMMANDS', [...commands, ...NAVIGATION])].join('\n\n');
}

/** Lists the commands of a level, each under one name. */
function levelText(level: string, summaryOf: SummaryOf): string {
  const { summary, commands = {} } = LEVEL_HELP[level] ?? {};
  const targets = [...(LEVELS[level] ?? [])].filter(([name]) => name !== '');
  const shared = [...Map.groupBy(targets, ([, target]) => target)]
    .filter(([, names]) => names.every(([name]) => !(name in commands)))
    .map(([target, names]) => [names[0]?.[0] ?? '', summaryOf(idOf(target))] as const);
  const statements = level === 'configure' ? [list('STATEMENTS', summaries(STATEMENT_HELP))] : [];
  return [summary, ...statements, list('COMMANDS', [...shared, ...summaries(commands), ...NAVIGATION])].join(
    '\n\n',
  );
}

function idOf(target: string): string {
  return target.replace(/ .*/, '');
}

function summaries(entries: Readonly<Record<string, { readonly summary: string }>>): [string, string][] {
  return Object.entries(entries).map(([name, { summary }]) => [name, summary]);
}

function list(title: string, rows: readonly (readonly [string, string])[]): string {
  const width = Math.max(...rows.map(([name]) => name.length));
  return [title, ...rows.map(([name, text]) => `  ${name.padEnd(width)}  ${text}`)].join('\n');
}
