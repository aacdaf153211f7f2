import type { ControlClient, StatusReport } from '@holdfast/client';
import { isUnheard } from '@holdfast/health';
import { formatAge } from '@holdfast/model';

/** Says that an answer comes from one node's copy, which no leader has confirmed. `--json` prints it as `stale`. */
export interface Staleness {
  readonly node: string;
  /** Milliseconds since the copy was last known to be current; null if that is unknown. */
  readonly ageMs: number | null;
  /** For a copy that no leader has confirmed since the node's daemon started: the milliseconds since that start. */
  readonly minAgeMs?: number;
}

/** Returns whether a status comes from a node that is in contact with a leader. */
export function isConfirmed(status: StatusReport): boolean {
  return status.quorate && !isUnheard(status);
}

/** Returns the age of the responding node's copy. @throws HoldfastError */
export async function stalenessOf(client: ControlClient, status: StatusReport): Promise<Staleness> {
  const { answeredBy: node, ageMs, appliedIndex, lastLogEntry } = status;
  // A node whose disk has stalled still receives the leader's status, which then says nothing about its copy.
  if (lastLogEntry && lastLogEntry.index < appliedIndex) return { node, ageMs: null };
  if (ageMs !== null) return { node, ageMs: Math.round(ageMs) };
  // With enough votes, the status of an earlier term may only have been dropped.
  if (!lastLogEntry) return { node, ageMs };
  const { startedAtMs } = await client.daemon();
  return { node, ageMs, minAgeMs: Math.max(0, Date.now() - startedAtMs) };
}

/** Returns the warning that accompanies a stale answer. */
export function describeStaleness({ node, ageMs, minAgeMs }: Staleness): string {
  const unknown =
    minAgeMs === undefined ? 'of unknown age' : `from before its daemon started ${formatAge(minAgeMs)} ago`;
  const age = ageMs === null ? unknown : `as of ${formatAge(ageMs)} ago`;
  return `no leader confirms this answer: it is the copy on ${node}, ${age}, and may be out of date`;
}
