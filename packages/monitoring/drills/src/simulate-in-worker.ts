import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { ClusterInformation } from '@holdfast/model';
import type { InjectedEvents, TransitionPreview } from '@holdfast/what-if';

/** A request to a worker thread to simulate the transition that a drill would cause. */
export interface SimulationJob {
  readonly kind: 'plan';
  readonly token: number;
  readonly now: ClusterInformation;
  /** The cluster after a configuration change. Absent if the configuration does not change. */
  readonly after?: ClusterInformation;
  readonly events: InjectedEvents;
}

/** The policy thread's response to a `SimulationJob`. */
export interface SimulationResult {
  readonly kind: 'plan';
  readonly plan: TransitionPreview;
  /** The steps of the transition, one line each. */
  readonly lines: readonly string[];
}

const TIMEOUT_MS = 60_000;
const MEMORY_MB = 512;

/**
 * Simulates events with the policy engine in a temporary worker thread, so that the node's own policy thread stays free
 * for real transitions. @throws Error if there is no result within a minute
 */
export async function simulateInWorker(
  entry: URL,
  job: Omit<SimulationJob, 'kind' | 'token'>,
): Promise<SimulationResult> {
  const worker = new Worker(entry, {
    name: 'simulation',
    resourceLimits: { maxOldGenerationSizeMb: MEMORY_MB },
  });
  try {
    worker.postMessage({ kind: 'plan', token: 0, ...job } satisfies SimulationJob);
    const [done] = (await once(worker, 'message', { signal: AbortSignal.timeout(TIMEOUT_MS) })) as [
      SimulationResult,
    ];
    return done;
  } finally {
    await worker.terminate();
  }
}
