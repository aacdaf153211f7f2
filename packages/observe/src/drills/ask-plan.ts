import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { ClusterInformation } from '@holdfast/model';
import type { InjectedEvents, Plan } from '@holdfast/simulate';

/** The plan for an imagined event is wanted. Put to a thread of its own, by drills. */
export interface PlanJob {
  readonly kind: 'plan';
  readonly token: number;
  readonly now: ClusterInformation;
  /** The cluster after a change of the configuration; absent: as it is now. */
  readonly after?: ClusterInformation;
  readonly events: InjectedEvents;
}

/** The policy thread's response to a `PlanJob`. */
export interface PlanDone {
  readonly kind: 'plan';
  readonly plan: Plan;
  /** The same as sentences. */
  readonly lines: readonly string[];
}

const TIMEOUT_MS = 60_000;
const MEMORY_MB = 512;

/**
 * Has the policy engine tell what an imagined event would lead to, in a thread that ends afterwards: the member's own one
 * is for what the cluster waits for. @throws Error when there is no answer within a minute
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
