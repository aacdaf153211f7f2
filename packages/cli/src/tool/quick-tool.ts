import { writeFileSync } from 'node:fs';
import { PROGRAMS } from '@holdfast/pacemaker-tools';
import type { Destination } from '../command/chosen-file.ts';
import { endQuietlyWithoutReader } from '../command/end-quietly.ts';
import { answerHere } from './answer-here.ts';

/**
 * `holdfast tool NAME ...` for commands that the daemon answers as well: on files, and where the daemon does not read
 * what they are given. Returns false for one that is a command of ours by another name.
 */
export async function quickTool(
  [program = '', ...args]: readonly string[],
  to: Destination = {},
): Promise<boolean> {
  if (!PROGRAMS.includes(program)) return false;
  endQuietlyWithoutReader();
  const { code, stdout, stderr, apart, report } = await answerHere(program, args, to);
  if (apart) return false;
  if (report) writeFileSync(report.file, stdout);
  else process.stdout.write(stdout);
  process.stderr.write(stderr);
  // In a session an answer does not make up for a line that was refused.
  if (code !== 0) process.exitCode = code;
  return true;
}
