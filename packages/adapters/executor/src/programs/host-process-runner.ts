import { setTimeout as sleep } from 'node:timers/promises';
import type { ProcessFailure, ProcessResult, ProcessRun, ProcessRunner } from '@holdfast/ports';
import { isReplaceable } from '../host/is-replaceable.ts';
import type { SpawnReport } from '../spawner/spawn-protocol.ts';
import type { SpawnerClient } from '../spawner/spawner-client.ts';

/** Delays from SIGTERM to SIGKILL, and from SIGKILL until the run is abandoned. */
const LIMITS = { graceMs: 1000, killWaitMs: 3000 };
const MAX_OUTPUT_BYTES = 16 * 1024;

/** Runs programs through the spawner, like agents. */
export class HostProcessRunner implements ProcessRunner {
  readonly #spawner: SpawnerClient;
  readonly #running = new Set<number>();
  #isStopped = false;

  constructor(options: { readonly spawner: SpawnerClient }) {
    this.#spawner = options.spawner;
  }

  start(): void {
    this.#isStopped = false;
    this.#spawner.start();
  }

  async run(run: ProcessRun): Promise<ProcessResult> {
    if (run.guardedFile === undefined || process.geteuid?.() !== 0) return this.#spawn(run);
    const refusal = await refusalOf(run.guardedFile, run.timeoutMs);
    if (!refusal && !this.#isStopped) return this.#spawn(run);
    return { failure: refusal ?? { kind: 'cancelled' }, stdout: '', stderr: '' };
  }

  #spawn(run: ProcessRun): Promise<ProcessResult> {
    const { file, args = [], environment: env, input, timeoutMs, maxOutputBytes = MAX_OUTPUT_BYTES } = run;
    return new Promise((resolve) => {
      const limits = { timeoutMs, ...LIMITS, maxOutputBytes };
      const program = { file, args, env, ...limits, ...(input === undefined ? {} : { input }) };
      const id = this.#spawner.run(program, (report) => {
        this.#running.delete(id);
        resolve(resultOf(report, timeoutMs));
      });
      this.#running.add(id);
    });
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    for (const id of this.#running) this.#spawner.cancel(id);
    await this.#spawner.stop();
  }
}

/** Returns why root must not run the program. Its file system may hang, so the timeout applies here too. */
function refusalOf(file: string, timeoutMs: number): Promise<ProcessFailure | undefined> {
  const examined = isReplaceable(file).then<ProcessFailure | undefined, ProcessFailure>(
    (isUnsafe) => (isUnsafe ? { kind: 'replaceable', file } : undefined),
    (error: NodeJS.ErrnoException) => ({ kind: 'notExecuted', error: error.code }),
  );
  const late = sleep<ProcessFailure>(timeoutMs, { kind: 'timedOut', afterMs: timeoutMs }, { ref: false });
  return Promise.race([examined, late]);
}

function resultOf(report: SpawnReport, timeoutMs: number): ProcessResult {
  const { code, signal, error, stdout, stderr } = report;
  const failed = (failure: ProcessFailure) => ({ failure, stdout, stderr });
  // A program may handle SIGTERM and exit with 0, which is no answer.
  if (report.timedOut) return failed({ kind: 'timedOut', afterMs: timeoutMs });
  if (report.cancelled) return failed({ kind: 'cancelled' });
  if (error !== undefined) return failed({ kind: 'notExecuted', error: report.exitReason ?? error });
  return code === undefined ? failed({ kind: 'killed', signal }) : { code, stdout, stderr };
}
