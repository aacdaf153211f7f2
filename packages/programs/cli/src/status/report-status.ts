import { CHECK_EXIT, checkExit, type StatusView, showStatus } from '@holdfast/admin';
import type { StatusReport } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import { type CommandOutput, reportError } from '../command/explain-error.ts';

/** The flags of `holdfast status` that shape its output and exit code. */
export interface StatusOptions extends StatusView {
  readonly 'exit-code': boolean;
}

/**
 * Reads and prints the status, or the error that prevents this, and sets the exit code. Both the command and its fast
 * path call this function.
 * @param print prints lines that contain colors
 * @returns the status, which the caller prints if JSON is requested; undefined after an error
 */
export async function reportStatus(
  read: () => Promise<StatusReport>,
  options: StatusOptions,
  output: CommandOutput,
  print: (lines: readonly string[]) => void | Promise<void>,
): Promise<StatusReport | undefined> {
  const isCheck = options['exit-code'] || options.simple;
  try {
    const status = await read();
    if (!output.jsonEnabled()) await print(showStatus(status, options));
    if (isCheck) process.exitCode = checkExit(status);
    return status;
  } catch (error) {
    if (!(error instanceof HoldfastError)) throw error;
    const isUnknown = isCheck && error.code !== 'USAGE';
    if (isUnknown && options.simple && !output.jsonEnabled()) output.log(`UNKNOWN: ${error.message}`);
    else reportError(error, output);
    if (isUnknown) process.exitCode = CHECK_EXIT.unknown;
    return undefined;
  }
}
