import type { SpawnReport } from '../spawner/spawn-protocol.ts';
import type { ProgramRun, SpawnerClient } from '../spawner/spawner-client.ts';
import { failureQuery } from './failure-query.ts';
import type { Invocation, ProcedureContext, ProcedureReport } from './invocation.ts';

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
