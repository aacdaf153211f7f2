import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { ClusterInformation } from '@holdfast/model';
import type { InjectedEvents, Plan } from '@holdfast/simulate';

/** A request to a worker thread to simulate the transition that a drill would cause. */
export interface PlanJob {
  readonly kind: 'plan';
  readonly token: number;
  readonly now: ClusterInformation;
  /** The cluster after a configuration change. Absent if the configuration does not change. */
  readonly after?: ClusterInformation;
  readonly events: InjectedEvents;
}

/** The policy thread's response to a `PlanJob`. */
export interface PlanDone {
  readonly kind: 'plan';
  readonly plan: Plan;
  /** The steps of the transition, one line each. */
  readonly lines: readonly string[];
}

const TIMEOUT_MS = 60_000;
const MEMORY_MB = 512;

/**
 * Simulates events with the policy engine in a temporary worker thread, so that the node's own policy thread stays free
 * for real transitions. @throws Error if there is no result within a minute
 */
export async function askPlan(entry: URL, job: Omit<PlanJob, 'kind' | 'token'>): Promise<PlanDone> {
  const worker = new Worker(entry, {
    name: 'drill-plan',
    resourceLimits: { maxOldGenerationSizeMb: MEMORY_MB },
  });
  try {
    worker.postMessage({ kind: 'plan', token: 0, ...job } satisfies PlanJob);
    const [done] = (await once(worker, 'message', { signal: AbortSignal.timeout(TIMEOUT_MS) })) as [PlanDone];
    return done;
  } finally {
    await worker.terminate();
  }
}
