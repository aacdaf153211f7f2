import { HoldfastError } from '@holdfast/model';
import type { Hook } from '@oclif/core';
import { closest } from '../command/closest-word.ts';
import { explainError } from '../command/explain-error.ts';

/** Maximum number of a topic's commands to list when none resembles the input. */
const MAX_LISTED = 12;

/** The oclif hook for unknown commands. Suggests the closest command and exits with the usage code. */
export const unknownCommand: Hook.CommandNotFound = async ({ id, argv, config }) => {
  const known = config.commands.filter((each) => !each.hidden).map((each) => each.id.replaceAll(':', ' '));
  const words = [...id.split(':'), ...(argv ?? [])];
  const error = new HoldfastError('USAGE', { problem: problemOf(words, known) });
  process.stderr.write(`${explainError(error).join('\n')}\n`);
  process.exit(error.exitCode);
};

function problemOf(words: readonly string[], known: readonly string[]): string {
  const [topic = '', verb] = words;
  const inTopic = known.filter((command) => command.startsWith(`${topic} `));
  if (inTopic.length === 0 || verb === undefined) {
    const topics = [...new Set(known.map((command) => command.split(' ')[0] ?? command))];
    return `unknown command "${topic}"${didYouMean(closest(topic, topics))}`;
  }
  const verbs = inTopic.map((command) => command.slice(topic.length + 1));
  const close = closest(verb, verbs);
  const list =
    verbs.length <= MAX_LISTED
      ? `; available commands: ${verbs.join(', ')}`
      : `; see holdfast ${topic} --help`;
  return `unknown command "${topic} ${verb}"${close === undefined ? list : didYouMean(`${topic} ${close}`)}`;
}

function didYouMean(command: string | undefined): string {
  return command === undefined ? '' : `; did you mean "holdfast ${command}"?`;
}
