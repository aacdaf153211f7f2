import type { Uses } from '../../node-context.ts';

type Context = Uses<'timing' | 'replica' | 'membership' | 'nowMs'>;

/**
 * Tracks lost nodes that are reachable again. An unreachable fence device often comes back together with the links, and
 * would then reset a healthy node that is about to be admitted.
 */
export class ReturningNodes {
  readonly #context: Context;
  readonly #sinceMs = new Map<string, number>();
  /** Per node, its first two-way contact since the admission that began at `presentSinceMs` ended in a loss. */
  readonly #contacts = new Map<
    string,
    { readonly presentSinceMs: number | undefined; readonly atMs: number }
  >();

  constructor(context: Context) {
    this.#context = context;
  }

  /** Returns true while a lost node is reachable again and still within its grace period for admission. */
  isReturning(name: string): boolean {
    const { replica, membership, nowMs, timing } = this.#context;
    const receivedMs = membership.peer(name)?.lastHeardMs;
    const isLost = replica.state.members.get(name)?.status === 'lost';
    if (!isLost || receivedMs === undefined || nowMs - receivedMs >= timing.detectionMs) {
      this.#sinceMs.delete(name);
      return false;
    }
    const sinceMs = this.#sinceMs.get(name) ?? nowMs;
    this.#sinceMs.set(name, sinceMs);
    return nowMs < sinceMs + timing.returningGraceMs;
  }

  /**
   * Returns true while a lost node is in two-way contact again, so that a first attempt to fence it is withheld. That
   * grace period is granted once per loss, or a node with a flapping link would be neither admitted nor fenced.
   */
  isInContact(name: string): boolean {
    const { replica, membership, nowMs, timing } = this.#context;
    const record = replica.state.members.get(name);
    const isSilent = nowMs - membership.contactMs(name) >= timing.detectionMs / 2;
    if (record?.status !== 'lost' || isSilent || membership.stateOf(name) === 'left') return false;
    const known = this.#contacts.get(name);
    const atMs = known && known.presentSinceMs === record.sinceMs ? known.atMs : nowMs;
    this.#contacts.set(name, { presentSinceMs: record.sinceMs, atMs });
    return nowMs < atMs + timing.returningGraceMs;
  }
}
