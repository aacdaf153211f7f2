import { escapeForTerminal } from '@holdfast/admin';
import { type OptionRule, readLeadingOptions } from '@holdfast/pacemaker-tools';
import { exitOnBrokenPipe } from '../command/broken-pipe.ts';
import { cibFileOf } from '../command/cib-selection.ts';
import { connectDaemon } from '../command/create-client.ts';
import type { CommandOutput } from '../command/explain-error.ts';
import { reportStatus } from './report-status.ts';

/** The flags of `status` that the fast path handles. */
const FLAGS: readonly OptionRule[] = [
  ...['json', 'all', 'simple', 'exit-code'].map((name) => ({ names: [name], value: 'none' }) as const),
  { names: ['socket'], value: 'text' },
];

/**
 * Fast path for `status`, the most frequent command: loading the command framework takes longer than the request.
 * Returns false without side effects if the arguments need more than the plain status. The full command then runs and
 * produces the same output.
 */
export async function quickStatus([command, ...args]: readonly string[]): Promise<boolean> {
  const { given, rest } = readLeadingOptions(args, FLAGS);
  const socket = given.get('socket');
  if (command !== 'status' || rest.length > 0 || cibFileOf({ socket })) return false;
  exitOnBrokenPipe();
  const output: CommandOutput = {
    jsonEnabled: () => given.has('json'),
    log: (line) => process.stdout.write(`${escapeForTerminal(process.stdout, line)}\n`),
    logToStderr: (line) => process.stderr.write(`${escapeForTerminal(process.stderr, line)}\n`),
    logJson: (json) => output.log(JSON.stringify(json, null, 2)),
  };
  const status = await reportStatus(
    () => connectDaemon(socket, { origin: 'holdfast status' }).status(),
    { all: given.has('all'), simple: given.has('simple'), 'exit-code': given.has('exit-code') },
    output,
    (lines) => void process.stdout.write(`${lines.join('\n')}\n`),
  );
  if (status && output.jsonEnabled()) output.logJson(status);
  return true;
}
