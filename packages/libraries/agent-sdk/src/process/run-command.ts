import { type ExecFileOptions, execFile } from 'node:child_process';
import { isShortage } from '@holdfast/protocol';
import { currentAction } from '../current-action.ts';
import { retrySpawn } from './retry-spawn.ts';

/** Result of a command. */
export interface CommandResult {
  /** Exit code; 127 if the command was not found, 128 if it was killed, timed out or could not be started. */
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

type RunOptions = Pick<ExecFileOptions, 'cwd' | 'env' | 'uid' | 'gid'> & {
  readonly timeoutMs: number;
  readonly input?: string;
  /** How long to keep trying if the host is too short of resources to start the command. @default `timeoutMs` */
  readonly startWaitMs?: number;
};

const MAX_OUTPUT_BYTES = 4 * 1024 * 1024;

/** Runs a command and reads its output to the end. */
export async function runCommand(
  file: string,
  args: readonly string[],
  { startWaitMs, ...options }: RunOptions,
): Promise<CommandResult> {
  const trace = currentAction.getStore()?.trace;
  trace?.(`run: ${[file, ...args].join(' ')}`);
  try {
    const result = await retrySpawn(startWaitMs ?? options.timeoutMs, () => runOnce(file, args, options));
    trace?.(`${file} exited with ${result.code}\n${result.stdout}${result.stderr}`);
    return result;
  } catch (error) {
    if (!isShortage((error as NodeJS.ErrnoException).code)) throw error;
    return { code: 128, stdout: '', stderr: (error as Error).message };
  }
}

/**
 * The `timeout` of `execFile` is not used, because it discards unread output: after a stall of this process, a command
 * that exited in time would succeed with empty output.
 */
function runOnce(file: string, args: readonly string[], options: RunOptions): Promise<CommandResult> {
  const { timeoutMs, input = '', ...spawnOptions } = options;
  return new Promise((resolve, reject) => {
    const settings = { ...spawnOptions, killSignal: 'SIGKILL' as const, maxBuffer: MAX_OUTPUT_BYTES };
    const child = execFile(file, args, settings, (error, stdout, stderr) => {
      clearTimeout(timer);
      if (child.pid === undefined && isShortage(error?.code)) return reject(error);
      const code = error === null ? 0 : typeof error.code === 'number' ? error.code : 128;
      resolve({ code: error?.code === 'ENOENT' ? 127 : code, stdout, stderr });
    });
    const exited = new Promise((done) => child.once('exit', done));
    const timer = setTimeout(
      async () => {
        child.kill('SIGKILL');
        await exited;
        // A descendant may keep the pipes open. The event loop reads what they hold between two immediates.
        await new Promise((done) => setImmediate(() => setImmediate(done)));
        child.stdout?.destroy();
        child.stderr?.destroy();
      },
      Math.max(1, timeoutMs),
    );
    // Ignore EPIPE: if the command exits without reading all its input, its exit code gives the result.
    child.stdin?.on('error', () => undefined);
    child.stdin?.end(input);
  });
}
