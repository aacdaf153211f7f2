import type { ClaimReport } from '@holdfast/protocol';
import type { CommandOutcome, ReplicatedCommand } from './command.ts';
import type { MemberRecord } from './member-record.ts';

/** More names are not kept. */
export const MOST_CLAIMS = 1000;

/** A name that one copy of a resource in the whole cluster has at a time. */
export interface Claim extends ClaimReport {
  /** Life of the member in which the copy said so last. */
  readonly incarnation: number;
  /** Log index of that: what was seen of the copy before says nothing about this claim. */
  readonly index: number;
}

/**
 * Claims of copies that decide together which of them does something. Each ends with its copy, or with a life of its
 * machine that is proven over, and never by time: who has one may act on it.
 */
export class Claims {
  readonly #byName = new Map<string, Claim>();
  /** Index of the newest word of a copy that counted. */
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

  /** @returns the claim in force afterwards, as the outcome of a copy's own word */
  apply(
    index: number,
    command: Extract<ReplicatedCommand, { kind: 'claim' | 'claimEnd' }>,
    members: ReadonlyMap<string, MemberRecord>,
  ): CommandOutcome {
    const { name } = command;
    const known = this.#byName.get(name);
    if (command.kind === 'claimEnd') {
      if (known?.index === command.index) this.#byName.delete(name);
      return { ok: true, value: null };
    }
    const { node, incarnation, copy, value } = command;
    const member = members.get(node);
    // A word that comes after the end of the life that gave it counts for nothing.
    const counts = member?.status === 'admitted' && member.incarnation === incarnation;
    if (counts && (known === undefined || isOwner(known, command))) {
      this.#newest = index;
      if (value === null) this.#byName.delete(name);
      else this.#byName.set(name, { name, node, copy, value, incarnation, index });
    }
    return { ok: true, value: claimReport(this.#byName.get(name)) };
  }

  /** The machine was proven off, or is no member any more: everything up to that life is over. */
  releaseNode(node: string, upToIncarnation: number): void {
    for (const claim of [...this.#byName.values()])
      if (claim.node === node && claim.incarnation <= upToIncarnation) this.#byName.delete(claim.name);
  }

  /** Older snapshots lack these fields. */
  restore({ claims = [], newestClaim = 0 }: ClaimsSnapshot): void {
    this.#byName.clear();
    for (const claim of claims) this.#byName.set(claim.name, claim);
    this.#newest = Math.max(newestClaim, ...claims.map(({ index }) => index));
  }

  /** Part of a snapshot; none while there are none, so that older members can read it. */
  toSnapshot(): ClaimsSnapshot {
    return {
      ...(this.#byName.size > 0 ? { claims: [...this.#byName.values()] } : {}),
      ...(this.#newest > 0 ? { newestClaim: this.#newest } : {}),
    };
  }
}

/** True for the copy that has the claim; each machine has one of that name. */
export function isOwner(claim: ClaimReport, { node, copy }: Pick<ClaimReport, 'node' | 'copy'>): boolean {
  return claim.node === node && claim.copy === copy;
}

/** The part of a claim that everybody is told; null: nobody has the name. */
export function claimReport(claim: Claim | undefined): ClaimReport | null {
  if (!claim) return null;
  const { name, node, copy, value } = claim;
  return { name, node, copy, value };
}

/** The fields of a snapshot that hold the claims. */
export interface ClaimsSnapshot {
  /** Absent when there are none, as below level 4. */
  readonly claims?: readonly Claim[];
  /** Log index of the newest claim, even if it has ended. Absent before the first, and before version 0.10.0. */
  readonly newestClaim?: number;
}
