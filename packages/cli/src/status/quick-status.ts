import { CHECK_EXIT, checkExit, type StatusView, showStatus } from '@holdfast/admin';
import { ControlClient } from '@holdfast/client';
import { HoldfastError, visibleText } from '@holdfast/model';
import { awaitStart } from '../command/await-start.ts';
import { cibFileOf } from '../command/chosen-file.ts';
import { endQuietlyWithoutReader } from '../command/end-quietly.ts';
import { errorAsJson, explainError } from '../command/explain-error.ts';
import { resolveSocket } from '../command/socket-path.ts';

/** Options that `status` takes on the short way. */
interface QuickOptions extends StatusView {
  readonly json: boolean;
  readonly exitCode: boolean;
  readonly socket: string | undefined;
}

const SWITCHES: ReadonlySet<string> = new Set(['--json', '--all', '--simple', '--exit-code']);

/**
 * `status` without anything but itself: loading the command framework takes longer than the answer, and this is the
 * command that people and monitoring call most. Returns false, having done nothing, when the arguments ask for more
 * than the plain status; then the command of the framework does it, with the same output.
 */
export async function quickStatus(argv: readonly string[]): Promise<boolean> {
  const options = readOptions(argv);
  if (!options || cibFileOf(options)) return false;
  endQuietlyWithoutReader();
  try {
    const socketPath = resolveSocket(options.socket, process.env, process.cwd());
    awaitStart(socketPath);
    const status = await new ControlClient({ socketPath, origin: 'holdfast status' }).status();
    const text = options.json
      ? visibleText(JSON.stringify(status, null, 2))
      : showStatus(status, options).join('\n');
    if (options.exitCode || options.simple) process.exitCode = checkExit(status);
    process.stdout.write(`${text}\n`);
  } catch (error) {
    if (!(error instanceof HoldfastError)) throw error;
    process.exitCode = options.exitCode || options.simple ? CHECK_EXIT.unknown : error.exitCode;
    if (options.simple && !options.json) process.stdout.write(`UNKNOWN: ${error.message}\n`);
    else if (options.json) process.stdout.write(`${JSON.stringify(errorAsJson(error), null, 2)}\n`);
    else process.stderr.write(`${explainError(error).join('\n')}\n`);
  }
  return true;
}

function readOptions([command, ...words]: readonly string[]): QuickOptions | undefined {
  if (command !== 'status') return undefined;
  const given = new Set<string>();
  let socket: string | undefined;
  for (let index = 0; index < words.length; index++) {
    const word = words[index] ?? '';
    if (SWITCHES.has(word)) given.add(word);
    else if (word.startsWith('--socket=')) socket = word.slice('--socket='.length);
    else if (word === '--socket' && words[index + 1] !== undefined) socket = words[++index];
    else return undefined;
  }
  return {
    json: given.has('--json'),
    all: given.has('--all'),
    simple: given.has('--simple'),
    exitCode: given.has('--exit-code'),
    socket,
  };
}
