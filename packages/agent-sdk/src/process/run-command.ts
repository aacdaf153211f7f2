import { type ExecFileOptions, execFile } from 'node:child_process';

/** Result of a command. */
export interface CommandResult {
  /** Exit code; 127 if the command was not found, 128 if it was killed by a signal or timed out. */
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

type RunOptions = Pick<ExecFileOptions, 'cwd' | 'env' | 'uid' | 'gid'> & {
  readonly timeoutMs: number;
  readonly input?: string;
};

const MAX_OUTPUT_BYTES = 4 * 1024 * 1024;

/**
 * Runs a command and reads its output to the end. The `timeout` of `execFile` is not used, because it discards unread
 * output: after a stall of this process, a command that exited in time would succeed with empty output.
 */
export function runCommand(
  file: string,
  args: readonly string[],
  options: RunOptions,
): Promise<CommandResult> {
  const { timeoutMs, input = '', ...spawnOptions } = options;
  return new Promise((resolve) => {
    const settings = { ...spawnOptions, killSignal: 'SIGKILL' as const, maxBuffer: MAX_OUTPUT_BYTES };
    const child = execFile(file, args, settings, (error, stdout, stderr) => {
      clearTimeout(timer);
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
