import type { ClaimReport } from '@holdfast/protocol';
import type { CommandOutcome, ReplicatedCommand } from '@holdfast/protocol/log';
import type { NodeRecord } from './node-record.ts';

/** Maximum number of claims. */
export const MAX_CLAIMS = 1000;

/** A cluster-wide lock on a name, held by one resource instance at a time. */
export interface Claim extends ClaimReport {
  /** The node's incarnation when the instance last made the claim. */
  readonly incarnation: number;
  /** Log index of this claim's latest entry. Earlier observations of the instance cannot release the claim. */
  readonly index: number;
}

/**
 * The claims by which instances decide which of them performs a task. A claim is released when its instance stops or
 * its node's incarnation is fenced, and never by timeout, so its holder may safely act on it.
 */
export class Claims {
  readonly #byName = new Map<string, Claim>();
  /** Log index of the newest claim entry that took effect. */
  #newest = 0;

  get size(): number {
    return this.#byName.size;
  }

  get(name: string): Claim | undefined {
    return this.#byName.get(name);
  }

  get newest(): number {
    return this.#newest;
  }

  all(): IterableIterator<Claim> {
    return this.#byName.values();
  }

  /** Applies a command. For `claim`, the outcome holds the claim that is in force afterwards. */
  apply(
    index: number,
    command: Extract<ReplicatedCommand, { kind: 'claim' | 'claimEnd' }>,
    members: ReadonlyMap<string, NodeRecord>,
  ): CommandOutcome {
    const { name } = command;
    const known = this.#byName.get(name);
    if (command.kind === 'claimEnd') {
      if (known?.index === command.index) this.#byName.delete(name);
      return { ok: true, value: null };
    }
    const { node, incarnation, copy, value } = command;
    const member = members.get(node);
    // A claim from an incarnation that is no longer admitted is ignored.
    const counts = member?.status === 'admitted' && member.incarnation === incarnation;
    if (counts && (known === undefined || isOwner(known, command))) {
      this.#newest = index;
      if (value === null) this.#byName.delete(name);
      else this.#byName.set(name, { name, node, copy, value, incarnation, index });
    }
    return { ok: true, value: claimReport(this.#byName.get(name)) };
  }

  /** Releases a node's claims up to an incarnation, because it was fenced or is no longer in the cluster. */
  releaseNode(node: string, upToIncarnation: number): void {
    for (const claim of [...this.#byName.values()])
      if (claim.node === node && claim.incarnation <= upToIncarnation) this.#byName.delete(claim.name);
  }

  /** Restores the claims from a snapshot. Older snapshots lack these fields. */
  restore({ claims = [], newestClaim = 0 }: ClaimsSnapshot): void {
    this.#byName.clear();
    for (const claim of claims) this.#byName.set(claim.name, claim);
    this.#newest = Math.max(newestClaim, ...claims.map(({ index }) => index));
  }

  /** Returns the snapshot fields. They are omitted while empty. */
  toSnapshot(): ClaimsSnapshot {
    return {
      ...(this.#byName.size > 0 ? { claims: [...this.#byName.values()] } : {}),
      ...(this.#newest > 0 ? { newestClaim: this.#newest } : {}),
    };
  }
}

/** Returns true if the instance holds the claim. Instance names repeat across nodes, so the node must match too. */
export function isOwner(claim: ClaimReport, { node, copy }: Pick<ClaimReport, 'node' | 'copy'>): boolean {
  return claim.node === node && claim.copy === copy;
}

/** Returns the public fields of a claim, or null if the name is unclaimed. */
export function claimReport(claim: Claim | undefined): ClaimReport | null {
  if (!claim) return null;
  const { name, node, copy, value } = claim;
  return { name, node, copy, value };
}

/** The fields of a snapshot that hold the claims. */
export interface ClaimsSnapshot {
  /** Absent when there are none. */
  readonly claims?: readonly Claim[];
  /** Log index at which an agent last acquired a claim (a cluster-wide lock). Absent if none has since 0.10.0. */
  readonly newestClaim?: number;
}
