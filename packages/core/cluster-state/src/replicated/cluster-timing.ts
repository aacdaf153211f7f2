import type { CommandOutcome, ReplicatedCommand } from '@holdfast/protocol/log';
import { DONE } from './command-outcome.ts';
import type { NodeRecord } from './node-record.ts';

/** The timing that the log prescribes for all nodes. It is no part of the configuration. Milliseconds. */
export interface ClusterTiming {
  /** The longest silence of a node that must have no consequences. */
  readonly toleranceMs: number;
  /** The detection timeout that overrides the nodes' settings, and the log index at which it was set. */
  readonly detection?: { readonly timeoutMs: number; readonly index: number };
}

/** The timing of a cluster whose log prescribes none. */
export const NO_CLUSTER_TIMING: ClusterTiming = { toleranceMs: 0 };

/** Applies a change of the timing. What the entry omits stays as it is. */
export function applyClusterTiming(
  state: { timing: ClusterTiming },
  index: number,
  { toleranceMs, detectionMs }: Extract<ReplicatedCommand, { kind: 'clusterTiming' }>,
): CommandOutcome {
  if (toleranceMs !== undefined) state.timing = { ...state.timing, toleranceMs };
  if (detectionMs !== undefined)
    state.timing = { ...state.timing, detection: { timeoutMs: detectionMs, index } };
  return DONE;
}

/** Returns the nodes that may be running and have not recorded that they use the cluster's detection timeout. */
export function nodesWithOtherTiming({
  members,
  timing: { detection },
}: {
  readonly members: ReadonlyMap<string, NodeRecord>;
  readonly timing: ClusterTiming;
}): string[] {
  if (!detection) return [];
  return [...members.values()]
    .filter(({ status, witness }) => status === 'admitted' || (status === 'lost' && !witness))
    .flatMap(({ name, detectionMs }) => (detectionMs === detection.timeoutMs ? [] : name));
}
