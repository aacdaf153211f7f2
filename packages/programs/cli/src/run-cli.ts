import { execute, settings } from '@oclif/core';
import { exitOnBrokenPipe } from './command/broken-pipe.ts';
import { takeLeadingFile } from './command/cib-selection.ts';

/** Runs a command through oclif, which exits the process itself on failure. */
export async function runCli(argv: readonly string[]): Promise<void> {
  // Commands are bundled, so oclif need not search for TypeScript sources.
  settings.enableAutoTranspile = false;
  // Launchers such as `crm` set this variable to the command that they stand for.
  const calledAs = process.env.HOLDFAST_CALLED_AS;
  exitOnBrokenPipe();
  // Under a launcher, `--file` is left alone because in crmsh it names a script.
  const args = calledAs ? [calledAs, ...argv] : [...takeLeadingFile(argv)];
  await execute({ args, dir: import.meta.url });
}
