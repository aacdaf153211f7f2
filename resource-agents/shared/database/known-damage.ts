import { setTimeout as sleep } from 'node:timers/promises';
import type { ReplicationBoard, replication } from '@holdfast/agent-sdk';

/** The only causes for which an agent rewinds an instance's data or moves it aside. */
export const DAMAGE = {
  diverged: 'it has changes that the primary lacks',
  'log-removed': 'the primary has removed the log that it needs',
  corrupt: 'its server has found the files damaged',
  unfinished: 'its creation or rewind was not finished',
  requested: 'reinit was requested',
} as const;

export type Damage = keyof typeof DAMAGE;

export const ANOTHER_DATABASE =
  'the data directory holds another database than the primary, such as the empty one of a new installation; ' +
  'check the mounts, or move it aside with `holdfast db reinit`';

/** Time for a report to reach the other nodes. */
const PROPAGATION_MS = 1500;

/** A step that gives up an instance's data. */
export interface Destruction {
  readonly node: string;
  readonly damage: Damage;
  /** A rewind keeps most of the data. A rebuild leaves the node without any until its copy is complete. */
  readonly step: 'rewind' | 'rebuild';
  /** Asks the primary itself whether it has all of its files. Returns what is missing, or why that is unknown. */
  readonly verifySource?: () => Promise<string | undefined>;
}

/** Returns true if data shares no history with a primary's. Only an operator may discard such data. */
export function isAnotherDatabase(
  own: replication.DataPosition,
  { position }: replication.CopyReport,
): boolean {
  const streams = Object.keys(position ?? {});
  return streams.length > 0 && Object.keys(own).length > 0 && !streams.some((name) => name in own);
}

/**
 * Must precede every rewind and every move of data. Returns why the data must stay as it is, or undefined. A rebuild
 * reports the role `building`, and after a refusal the caller must report its real role again.
 * @throws AgentError if the cluster is unavailable
 */
export async function destructionProblem(
  board: ReplicationBoard,
  destruction: Destruction,
): Promise<string | undefined> {
  const { node, damage, step, verifySource } = destruction;
  const read = async () => (await board.reports()).filter((each) => each.node !== node);
  const [record, others] = await Promise.all([board.readRecord(), read()]);
  const primary = others.find((each) => each.node === record?.primary && each.role === 'primary');
  if (!primary) return 'there is no primary';
  if (primary.incomplete)
    return `the primary's data is incomplete: ${primary.trouble ?? `see ${primary.node}`}`;
  const holder = others.find(({ hasLostCommits }) => hasLostCommits);
  if (holder && damage !== 'requested') return `${holder.node} has commits that the primary lacks`;
  const missing = await verifySource?.().catch(({ message }: Error) => message);
  if (missing !== undefined) return `the primary's data is not known to be complete: ${missing}`;
  // Unfinished data is no copy, and an operator may overrule the order.
  if (step === 'rewind' || damage === 'unfinished' || damage === 'requested') return undefined;
  if (others.every((each) => each === primary) || isAnyReplicaIntact(others)) return undefined;
  const busy = turnProblem(others);
  if (busy !== undefined) return busy;
  // Of two nodes that announce a rebuild together, at least one sees the other. Their pauses differ, so one goes next.
  await board.report({ role: 'building', atMs: Date.now(), upstream: primary.node });
  await sleep(PROPAGATION_MS * (1 + Math.random()));
  return turnProblem(await read());
}

function isAnyReplicaIntact(others: readonly replication.CopyReport[]): boolean {
  return others.some(
    ({ role, upstream, trouble, incomplete }) => role === 'replica' && upstream && !trouble && !incomplete,
  );
}

function turnProblem(others: readonly replication.CopyReport[]): string | undefined {
  const busy = others.find(({ role }) => role === 'building' || role === 'empty');
  return busy && `the replica on ${busy.node} must be complete first`;
}
