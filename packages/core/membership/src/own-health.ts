import type { OwnHealth } from './message.ts';
import type { ResolvedMembershipOptions } from './options.ts';
import { directContactMs, lastReceivedMs, type Peer, provenContactMs } from './peer.ts';

/** Peers that fall silent more than this many timeouts apart have not been silenced by the same fault. */
const OLD_LOSS_TIMEOUTS = 4;

/** Assesses this node's own health, so that a local fault is not blamed on its peers. */
export class OwnHealthMonitor {
  health: OwnHealth = 'good';
  lateMs = 0;
  #lateUntilMs = Number.NEGATIVE_INFINITY;
  #lossyUntilMs = Number.NEGATIVE_INFINITY;
  #isolatedUntilMs = Number.NEGATIVE_INFINITY;

  /** Records a pause of this node, which then counts as `late` for two timeouts. */
  noteLate(lateMs: number, nowMs: number, options: ResolvedMembershipOptions): void {
    this.lateMs = lateMs;
    this.#lateUntilMs = nowMs + 2 * options.timeoutMs;
  }

  /** Records that indirect probe requests went unanswered, which suggests that this node is isolated. */
  noteIsolated(nowMs: number, options: ResolvedMembershipOptions): void {
    this.#isolatedUntilMs = nowMs + 2 * options.timeoutMs;
  }

  /** Reassesses this node's health. Returns whether it changed. */
  update(peers: ReadonlyMap<string, Peer>, nowMs: number, options: ResolvedMembershipOptions): boolean {
    if (this.#isLossy(peers.values(), nowMs, options)) this.#lossyUntilMs = nowMs + 2 * options.timeoutMs;
    if (this.#isIsolated(peers, nowMs, options)) this.#isolatedUntilMs = nowMs + 2 * options.timeoutMs;
    const before = this.health;
    if (nowMs < this.#lateUntilMs) this.health = 'late';
    else if (nowMs < this.#lossyUntilMs) this.health = 'lossy';
    else if (nowMs < this.#isolatedUntilMs) this.health = 'isolated';
    else this.health = 'good';
    return this.health !== before;
  }

  /**
   * Returns whether heartbeats from most peers have gaps, which suggests a local fault. Ongoing silence counts as a
   * gap. Crashes must not lengthen the timeouts, so this is false if only a minority is silent, or if two peers are
   * still received well.
   */
  #isLossy(peers: Iterable<Peer>, nowMs: number, options: ResolvedMembershipOptions): boolean {
    let recent = 0;
    let healthy = 0;
    let bad = 0;
    for (const peer of peers) {
      const silenceMs = nowMs - lastReceivedMs(peer);
      if (silenceMs > 2 * options.timeoutMs) continue;
      recent++;
      const missing = Math.max(0, Math.floor(silenceMs / options.intervalMs) - 1);
      if (missing === 0 && peer.lossRate < 0.1) healthy++;
      if (1 - (1 - peer.lossRate) * 0.8 ** missing >= options.lossyPart) bad++;
    }
    return recent >= 2 && bad * 2 > recent && healthy < 2;
  }

  /**
   * Returns whether most peers are silent and fewer than two are received well, which suggests a local fault. Always
   * false in a two-node cluster, where the faulty side cannot be determined and detection must not be delayed.
   */
  #isIsolated(peers: ReadonlyMap<string, Peer>, nowMs: number, options: ResolvedMembershipOptions): boolean {
    const suspicionMs = options.suspicionPart * options.timeoutMs;
    let watched = 0;
    let silent = 0;
    let healthy = 0;
    let latestMs = Number.NEGATIVE_INFINITY;
    for (const peer of peers.values())
      latestMs = Math.max(latestMs, provenContactMs(peer, options.intervalMs));
    for (const peer of peers.values()) {
      if (peer.incarnation === undefined || peer.state === 'left') continue;
      const contactMs = directContactMs(peer, options.intervalMs);
      // A peer that was lost long before the others says nothing about this node.
      if (peer.state === 'lost' && latestMs - contactMs > OLD_LOSS_TIMEOUTS * options.timeoutMs) continue;
      watched++;
      if (nowMs - contactMs >= suspicionMs) silent++;
      else if (peer.lossRate < 0.1) healthy++;
    }
    return watched >= 2 && silent * 2 > watched && healthy < 2;
  }
}
