import { HoldfastError } from '@holdfast/model';
import { editDistance } from '@holdfast/text';
import type { Hook } from '@oclif/core';
import { closest } from '../command/closest-word.ts';
import { explainError } from '../command/explain-error.ts';

/** Maximum number of a topic's commands to list when none resembles the input. */
const MAX_LISTED = 12;

/** What other tools' commands are called here. `ID` stands for the words that follow. */
const MEANINGS: readonly (readonly [typed: RegExp, command: string])[] = [
  [/^resource (show|config)$/, 'holdfast configure show ID'],
  [/^resource (status|stat|state|list)$/, 'holdfast resource why ID'],
  [/^resource (delete|remove|rm|del)$/, 'holdfast configure delete ID'],
  [/^resource (create|add)$/, 'holdfast configure primitive ID'],
  [/^resource enable$/, 'holdfast resource start ID'],
  [/^resource disable$/, 'holdfast resource stop ID'],
  [/^node (delete|remove|rm)$/, 'holdfast cluster remove ID'],
  [/^resource unmaintenance$/, 'holdfast resource maintenance ID off'],
  [/^node unmaintenance$/, 'holdfast node maintenance ID off'],
  [/^node offline$/, 'holdfast node standby ID'],
  [/^node unstandby$/, 'holdfast node online ID'],
  [/^(node|cluster) add$/, 'holdfast cluster token'],
  [/^(cluster|node) start$/, 'systemctl start holdfastd'],
  [/^(cluster (status|show|health)|node (status|show|list))$/, 'holdfast status --all'],
];

/** Commands that take a service down or destroy something. A similar spelling is no reason to suggest one. */
const HARMFUL =
  /\b(stop|demote|ban|restart|unmanage|fence|confirm|clearstate|standby|drain|remove|delete|recover|reinit)$/;

/** The oclif hook for unknown commands. Suggests what was meant, and exits with the usage code. */
export const unknownCommand: Hook.CommandNotFound = async ({ id, argv, config }) => {
  const known = config.commands.filter((each) => !each.hidden).map((each) => each.id.replaceAll(':', ' '));
  const words = [...id.split(':'), ...(argv ?? [])];
  const error = new HoldfastError('USAGE', { problem: unknownCommandProblem(words, known) });
  process.stderr.write(`${explainError(error).join('\n')}\n`);
  process.exit(error.exitCode);
};

/** Describes words that name no command. oclif also sends here a command without arguments that was given some. */
export function unknownCommandProblem(all: readonly string[], known: readonly string[]): string {
  const firstFlag = all.findIndex((word) => word.startsWith('-'));
  const words = firstFlag > 0 ? all.slice(0, firstFlag) : all;
  const [topic = '', verb, ...rest] = words;
  const inTopic = known.filter((command) => command.startsWith(`${topic} `));
  const typed = inTopic.length === 0 || verb === undefined ? topic : `${topic} ${verb}`;
  const problem = known.includes(typed) ? `"${typed}" takes no arguments` : `unknown command "${typed}"`;
  const meant = MEANINGS.find(([pattern]) => pattern.test(typed))?.[1];
  if (meant !== undefined)
    return `${problem}; did you mean "${meant.replace('ID', () => rest.join(' ') || 'ID')}"?`;
  if (known.includes(typed)) return `${problem}; see holdfast ${typed} --help`;
  const prefix = typed === topic ? '' : `${topic} `;
  const choices = prefix
    ? inTopic.map((each) => each.slice(prefix.length))
    : known.map((each) => each.replace(/ .*/, ''));
  const close = closest(typed.slice(prefix.length), choices);
  const verbs = prefix === '' ? known.filter((each) => each.endsWith(` ${topic}`)) : [];
  if (verbs.length > 0)
    return `${problem}; did you mean ${verbs.map((each) => `"holdfast ${each}"`).join(' or ')}?`;
  if (close !== undefined && isSlip(typed.slice(prefix.length), close) && !HARMFUL.test(`${prefix}${close}`))
    return `${problem}; did you mean "holdfast ${prefix}${close}"?`;
  const isListed = prefix !== '' && choices.length <= MAX_LISTED;
  return `${problem}; ${isListed ? `available commands: ${choices.join(', ')}` : `see holdfast ${prefix}--help`}`;
}

/** Tells a typing error from another word, such as `unmanage` or `offline`, which may mean the opposite. */
function isSlip(typed: string, word: string): boolean {
  const letters = (text: string) => [...text].sort().join('');
  const isLongStart = typed.length > 4 && typed.slice(0, 2) === word.slice(0, 2);
  return (
    typed !== word && (editDistance(typed, word) === 1 || letters(typed) === letters(word) || isLongStart)
  );
}
