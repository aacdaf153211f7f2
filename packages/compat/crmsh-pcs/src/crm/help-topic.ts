import { STATEMENT_KEYWORDS } from '@holdfast/formats';
import { DRAFT_COMMANDS, LEVELS } from './crm-levels.ts';

/** Maps a crmsh help topic (a level, a command or both) to the arguments of `holdfast help`. */
export function helpTopic(args: readonly string[], level?: string): readonly string[] {
  const [first, command] = args;
  if (first === undefined) return level === undefined ? [] : [topicOf(level)];
  const inside = LEVELS[first];
  if (inside) return [holdfastCommand(inside, command) ?? topicOf(first)];
  const here = level === undefined ? undefined : LEVELS[level];
  const found = [here, ...Object.values(LEVELS)].flatMap((each) => holdfastCommand(each, first) ?? []);
  if (found[0] !== undefined) return found.slice(0, 1);
  return STATEMENT_KEYWORDS.includes(first) || DRAFT_COMMANDS.has(first) ? ['configure'] : args;
}

/** Returns the Holdfast command for a crmsh command, or undefined if a Pacemaker tool handles it. */
function holdfastCommand(commands: ReadonlyMap<string, string> | undefined, name = ''): string | undefined {
  const [id = ''] = commands?.get(name)?.split(' ') ?? [];
  return id === '' || id === 'tool' ? undefined : id;
}

/** Returns the Holdfast help topic for a crmsh level, which is that of the level's first command. */
function topicOf(level: string): string {
  const [first = level] = LEVELS[level]?.values() ?? [];
  return /^\w+/.exec(first)?.[0] ?? level;
}
