import { type CommandCall, CommandFailure, EXIT } from '../command-call.ts';
import { type GivenOptions, type OptionRule, readOptions } from '../read-options.ts';

const COROSYNC_VERSION = '3.1.7';

/** Returns the version line of a Corosync tool. */
export function versionText(program: string): string {
  return `${program} version: ${COROSYNC_VERSION}\n`;
}

/**
 * Parses the arguments of a Corosync tool. As in Corosync, a usage error exits with 1.
 * @param instead unsupported options, each with the alternative to suggest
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
  if (wanted)
    throw new CommandFailure(
      EXIT.error,
      `this option is not supported (${program} is read-only); instead: ${wanted[1]}`,
    );
  return given;
}
