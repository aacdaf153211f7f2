import type { MemberReport } from '@holdfast/protocol';
import type { ReplicatedCommand } from '@holdfast/protocol/log';

/** An agent's result for a resource on one host. The agent may have lied. */
interface ObservedResult {
  readonly saysActive: boolean;
  /** Incarnation of the daemon that received the result. */
  readonly incarnation: number;
  readonly atMs: number;
}

/** A node's membership state according to the replicated log. */
interface MembershipState {
  readonly incarnation: number;
  readonly status: 'admitted' | 'lost' | 'gone';
}

/**
 * Tracks which resources a leader may legitimately consider active, whether or not they are. It may if the latest agent
 * result that it knows, from an admitted incarnation, says so. A leader knows a result once it has received a node
 * report that was first sent after that result. Results from a lost node count only in a cluster without fencing, which
 * leaves that node's resources alone (rule 17).
 */
export class LeaderKnowledge {
  readonly #leaveAlone: boolean;
  /** Agent results by resource and host, oldest first. Only changes are kept. */
  readonly #results = new Map<string, Map<string, ObservedResult[]>>();
  /** Time at which each report was first sent. A retransmission contains nothing newer. */
  readonly #sentMs = new Map<string, number>();
  /** By leader and node, the send time of the latest report that the leader has received. */
  readonly #receivedMs = new Map<string, Map<string, number>>();
  readonly #memberships = new Map<string, MembershipState>();

  /** @param options.leaveAlone whether a lost node's resources are left alone because there is no fencing */
  constructor(options: { leaveAlone: boolean }) {
    this.#leaveAlone = options.leaveAlone;
  }

  recordResult(host: string, resource: string, result: ObservedResult): void {
    const hosts = this.#results.get(resource) ?? new Map<string, ObservedResult[]>();
    this.#results.set(resource, hosts);
    const known = hosts.get(host) ?? [];
    hosts.set(host, known);
    const last = known.at(-1);
    if (last?.saysActive !== result.saysActive || last.incarnation !== result.incarnation) known.push(result);
  }

  reportSent(from: string, report: MemberReport, nowMs: number): void {
    const key = reportKey(from, report);
    if (!this.#sentMs.has(key)) this.#sentMs.set(key, nowMs);
  }

  reportReceived(by: string, from: string, report: MemberReport): void {
    const sentMs = this.#sentMs.get(reportKey(from, report));
    if (sentMs === undefined) return;
    const received = this.#receivedMs.get(by) ?? new Map<string, number>();
    this.#receivedMs.set(by, received);
    received.set(from, Math.max(sentMs, received.get(from) ?? 0));
  }

  /** Applies a committed log command. Must be called in log order. */
  committed(command: ReplicatedCommand): void {
    switch (command.kind) {
      case 'admit':
        this.#memberships.set(command.node, { incarnation: command.incarnation, status: 'admitted' });
        return;
      case 'lost':
        this.#setStatus(command.node, command.incarnation, command.unsafe ? 'gone' : 'lost');
        return;
      case 'left':
        this.#setStatus(command.node, command.incarnation, 'gone');
        return;
      case 'proof':
        this.#setStatus(command.target, command.targetIncarnation, 'gone');
        return;
      default:
        return;
    }
  }

  /** Returns true if the leader may consider the resource active on some node. */
  mayBelieve(leader: string, resource: string): boolean {
    for (const [host, results] of this.#results.get(resource) ?? []) {
      const membership = this.#memberships.get(host);
      if (!membership || membership.status === 'gone') continue;
      if (membership.status === 'lost' && !this.#leaveAlone) continue;
      const upToMs =
        host === leader ? Number.POSITIVE_INFINITY : (this.#receivedMs.get(leader)?.get(host) ?? -1);
      const newest = results.findLast(({ atMs }) => atMs <= upToMs);
      if (newest?.saysActive && newest.incarnation === membership.incarnation) return true;
    }
    return false;
  }

  /** Updates a node's state, ignoring commands about an older incarnation. */
  #setStatus(node: string, incarnation: number, status: MembershipState['status']): void {
    const known = this.#memberships.get(node);
    if (known && known.incarnation <= incarnation)
      this.#memberships.set(node, { incarnation: known.incarnation, status });
  }
}

function reportKey(from: string, { incarnation, term, sequence }: MemberReport): string {
  return `${from} ${incarnation}.${term}.${sequence}`;
}
