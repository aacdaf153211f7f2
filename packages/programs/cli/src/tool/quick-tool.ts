import { writeFileSync } from 'node:fs';
import { restrictStandardOutput, writePrivateFile } from '@holdfast/admin';
import { liveIntervalMs, PROGRAMS } from '@holdfast/pacemaker-tools';
import { exitOnBrokenPipe } from '../command/broken-pipe.ts';
import { cibFileOf, type Destination } from '../command/cib-selection.ts';
import { runLiveMonitor } from './live-monitor.ts';
import { runPacemakerCommand } from './run-pacemaker-command.ts';

/**
 * Runs `holdfast tool NAME ...` without loading oclif. Agents reach this when the daemon cannot serve a call itself, as
 * with `CIB_file`. Returns false if the program is implemented by a `holdfast` command, which needs oclif.
 */
export async function quickTool(
  [program = '', ...args]: readonly string[],
  to: Destination = {},
): Promise<boolean> {
  if (!PROGRAMS.includes(program)) return false;
  exitOnBrokenPipe();
  const isWatched = program === 'crm_mon' && process.stdout.isTTY && cibFileOf(to) === undefined;
  const intervalMs = isWatched ? liveIntervalMs(args) : undefined;
  if (intervalMs !== undefined) return runLiveMonitor(args, to, intervalMs);
  const { code, stdout, stderr, apart, report, isPrivate } = await runPacemakerCommand(program, args, to);
  if (apart) return false;
  if (report) (isPrivate ? writePrivateFile : writeFileSync)(report.file, stdout);
  else {
    if (isPrivate) restrictStandardOutput();
    process.stdout.write(stdout);
  }
  process.stderr.write(stderr);
  // In a shell session, a successful command must not reset the exit code of an earlier failure.
  if (code !== 0) process.exitCode = code;
  return true;
}
