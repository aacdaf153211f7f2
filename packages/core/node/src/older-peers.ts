import { awaitedForMigration, isReachable, type TimedPart } from '@holdfast/cluster-state';
import { HoldfastError } from '@holdfast/model';
import type { NodeContext } from './node-context.ts';

/** A node whose log is behind sees an outdated level until it has caught up. Milliseconds. */
const CATCH_UP_MS = 10_000;

/**
 * Ends this daemon if older ones are running a cluster below the floor. It could do no work there, and as the leader it
 * would keep them from recovering anything. Its store stays as they can read it.
 */
export class OlderPeers implements TimedPart {
  readonly #context: NodeContext;
  readonly #exit: (error: HoldfastError) => void;
  #sinceMs: number | undefined;

  constructor(context: NodeContext, exit: (error: HoldfastError) => void) {
    this.#context = context;
    this.#exit = exit;
  }

  advance(): void {
    const { replica, membership, timers, nowMs } = this.#context;
    const { state, consensus, featureLevel } = replica;
    const running = awaitedForMigration(state, featureLevel).filter(
      ({ name, status, incarnation }) =>
        status === 'admitted' &&
        membership.peer(name)?.incarnation === incarnation &&
        isReachable(this.#context, name),
    );
    this.#sinceMs =
      running.length > 0 && consensus.leader !== undefined ? (this.#sinceMs ?? nowMs) : undefined;
    if (this.#sinceMs === undefined || !timers.hasPassed('older peers', this.#sinceMs + CATCH_UP_MS)) return;
    const nodes = running.map(({ name }) => name).join(', ');
    this.#exit(new HoldfastError('CLUSTER_TOO_OLD', { nodes, level: state.featureLevel }));
  }
}
