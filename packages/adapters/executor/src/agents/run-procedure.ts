import type { SpawnReport } from '../spawner/spawn-protocol.ts';
import type { ProgramRun, SpawnerClient } from '../spawner/spawner-client.ts';
import type { Invocation, ProcedureContext, ProcedureReport, Query } from './invocation.ts';

/** Total time for the queries about one failure. Recovery waits for them, and they normally take about 50 ms. */
const TIMEOUT_MS = 500;
const LIMITS = { graceMs: 100, killWaitMs: 1000, maxOutputBytes: 16_384 } as const;

/** Returns a function that runs the queries about one failure. All of its calls share one timeout. */
function failureQuery(spawner: SpawnerClient): Query {
  const deadlineMs = performance.now() + TIMEOUT_MS;
  return (file, args) =>
    new Promise((resolve) => {
      const timeoutMs = Math.round(deadlineMs - performance.now());
      if (timeoutMs <= 0) {
        resolve('');
        return;
      }
      // The spawner reports only after it has killed the program, which may take longer.
      const timer = setTimeout(() => resolve(''), timeoutMs);
      spawner.run({ file, args, env: {}, timeoutMs, ...LIMITS }, ({ code, stdout }) => {
        clearTimeout(timer);
        resolve(code === 0 ? stdout : '');
      });
    });
}

export interface ProcedureOptions extends Pick<ProcedureContext, 'isSettling'> {
  readonly spawner: SpawnerClient;
  /** The program and its limits. The timeout is that of the whole procedure. */
  readonly request: ProgramRun;
  /** Shared with the caller, which sets `isCancelled` and cancels the run that `spawnId` names. */
  readonly handle: { spawnId: number | undefined; readonly isCancelled?: true };
}

/** Runs an operation that takes several runs of a program, and reports it like a single run. */
export async function runProcedure(
  procedure: NonNullable<Invocation['procedure']>,
  { spawner, request, handle, isSettling }: ProcedureOptions,
): Promise<SpawnReport & ProcedureReport> {
  const startMs = performance.now();
  const elapsedMs = () => Math.round(performance.now() - startMs);
  let limitMs = request.timeoutMs;
  const remainingMs = () => Math.max(0, limitMs - elapsedMs());
  const empty = { type: 'done', id: 0, execTimeMs: 0, stdout: '', stderr: '' } as const;
  const run = (program: Partial<ProgramRun>) =>
    new Promise<SpawnReport>((resolve) => {
      const timeoutMs = Math.min(remainingMs(), program.timeoutMs ?? request.timeoutMs);
      if (handle.isCancelled) resolve({ ...empty, cancelled: true });
      else if (timeoutMs === 0) resolve({ ...empty, timedOut: true });
      else handle.spawnId = spawner.run({ ...request, ...program, timeoutMs }, resolve);
    });
  const context: ProcedureContext = {
    execute: (args, { isRepeatable }) => run({ args, isRepeatable }),
    check: (program) => run({ ...program, isRepeatable: true }),
    remainingMs,
    timeoutMs: () => limitMs,
    limitTo: (timeoutMs) => {
      limitMs = Math.min(timeoutMs, request.timeoutMs);
    },
    isSettling,
    failureQuery: () => failureQuery(spawner),
  };
  return { ...empty, ...(await procedure(context)), execTimeMs: elapsedMs() };
}
