import { type OptionRule, scanArguments } from '@holdfast/text';

/** Flags that may appear anywhere in a statement's arguments. */
const KNOWN: readonly OptionRule[] = [
  ...['socket', 'file', 'timeout', 'accept'].map((name): OptionRule => ({ names: [name], value: 'text' })),
  ...['json', 'dry-run', 'force', 'ask', 'yes', 'help'].map(
    (name): OptionRule => ({ names: [name], value: 'none' }),
  ),
];

/**
 * Separates the command's flags from the tokens of a statement, which may also start with a hyphen. `more` names
 * further flags with a value.
 */
export function takeFlags(
  argv: readonly string[],
  more: readonly string[] = [],
): { flags: string[]; words: string[] } {
  const flags: string[] = [];
  const words: string[] = [];
  for (const { start, end, option } of scanArguments(argv, [
    ...KNOWN,
    ...more.map((name): OptionRule => ({ names: [name], value: 'text' })),
  ]))
    (option?.rule ? flags : words).push(...argv.slice(start, end));
  return { flags, words };
}
