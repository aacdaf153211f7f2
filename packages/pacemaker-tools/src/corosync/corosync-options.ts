import { type CommandCall, CommandFailure, EXIT } from '../command-call.ts';
import { type GivenOptions, type OptionRule, readOptions } from '../read-options.ts';

/** Corosync's version whose tools these follow. */
const COROSYNC_VERSION = '3.1.7';

/** Text with which a tool tells its version. */
export function versionText(program: string): string {
  return `${program} version: ${COROSYNC_VERSION}\n`;
}

/**
 * Reads arguments of a tool of Corosync, which ends with 1 for those that it does not know.
 * @param instead options that change what is no part of Holdfast, or done by another command, which is named
 * @throws CommandFailure
 */
export function readCorosyncOptions(
  { args, program }: CommandCall,
  rules: readonly OptionRule[],
  instead: Readonly<Record<string, string>>,
): GivenOptions {
  const refused = Object.entries(instead);
  const all = [
    ...rules,
    ...refused.map(([name]): OptionRule => ({ names: name.split(' '), value: 'maybe' })),
  ];
  let given: GivenOptions;
  try {
    given = readOptions(args, all);
  } catch (error) {
    if (error instanceof CommandFailure) throw new CommandFailure(EXIT.error, error.message);
    throw error;
  }
  const wanted = refused.find(([name]) => given.has(name.split(' ')[0] ?? ''));
  if (wanted) throw new CommandFailure(EXIT.error, `${program} only tells here; instead: ${wanted[1]}`);
  return given;
}
