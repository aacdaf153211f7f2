import { type AgentContext, AgentError, type ReplicationBoard } from '@holdfast/agent-sdk';
import { PROMOTION_DEFERRED_EXIT_CODE } from '@holdfast/replication';

/** The tolerance of a new cluster. It also applies in a cluster that has less, and under Pacemaker. */
const LEAST_TOLERANCE_MS = 5000;
/** A server cannot be stopped while its storage changes paths, so a switchover would get its node fenced. */
const MULTIPATH_FAILOVER_MS = 30_000;

/** Returns for how many milliseconds a server may stand still before it counts as failed. */
export function toleranceMs(context: AgentContext): number {
  return Math.max(LEAST_TOLERANCE_MS, Number(context.meta('tolerance')) || 0);
}

/** Returns for how many milliseconds a primary's storage may hold up its commits before a replica takes over. */
export function storagePatienceMs(context: AgentContext): number {
  return toleranceMs(context) + MULTIPATH_FAILOVER_MS;
}

/**
 * Ends a promotion that has changed nothing and must wait. The cluster counts no failure, and resumes the monitors,
 * which set the promotion score again when the wait is over.
 */
export async function deferPromotion(board: ReplicationBoard, reason: string): Promise<never> {
  await board.setPromotionScore(undefined);
  throw new AgentError(`the promotion is deferred: ${reason}`, PROMOTION_DEFERRED_EXIT_CODE);
}

/** A start that takes longer causes a warning, because the instance is no copy to rely on meanwhile. */
export const LONG_RECOVERY_MS = 60_000;
