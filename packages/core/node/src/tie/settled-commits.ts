import type { Uses } from '../node-context.ts';

type Context = Uses<'replica' | 'nowMs'>;

/** Tracks, on the leader, which commits its peer knows of. Each heartbeat of the leader carries the commit index. */
export class SettledCommits {
  /** The highest log index of which the peer is known to have learned that it is committed. */
  index = 0;
  #newest = { index: 0, sinceMs: 0 };

  update({ replica, nowMs }: Context, peer: string): void {
    if (!replica.isLeader) return;
    const { index, sinceMs } = this.#newest;
    const { commitIndex } = replica.consensus;
    const progress = replica.consensus.progress().find(({ name }) => name === peer);
    if ((progress?.ackedSentAtMs ?? sinceMs) > sinceMs) this.index = index;
    if (index !== commitIndex) this.#newest = { index: commitIndex, sinceMs: nowMs };
  }
}
