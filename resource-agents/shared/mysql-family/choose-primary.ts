import { replication } from '@holdfast/agent-sdk';
import type { Context } from './flavor.ts';

/** Promotion scores. A primary with a full disk (`full`) yields to a replica, unless that is low on space or cannot serve (`tight`). */
export const SCORE = { promoted: 1000, replica: 100, full: 10, tight: 5 } as const;

/**
 * Chooses the replica to promote. If no node has any data yet, chooses the first node by name.
 * @param expected the nodes that must report if there is no record
 */
export function choosePrimary(
  context: Context,
  record: replication.ReplicationRecord | undefined,
  reports: readonly replication.CopyReport[],
  expected: readonly string[] = [],
): replication.ChosenCopy {
  const originals = record ? [] : reports.flatMap(({ node, verified }) => (verified ? node : [])).sort();
  const preferred = [...originals, context.nodeName ?? ''];
  const acceptsLoss = context.parameters.synchronous === 'off';
  const chosen = replication.chooseCopy({ record, reports, expected, acceptsLoss, preferred });
  if (chosen.kind === 'chosen' || record) return chosen;
  const empty = reports.flatMap(({ node, role }) => (role === 'empty' ? node : [])).sort();
  const nodes = chosen.nodes.filter((node) => !empty.includes(node));
  const [first, ...followers] = empty;
  if (first === undefined || nodes.length > 0 || empty.length < reports.length) return { ...chosen, nodes };
  return { kind: 'chosen', node: first, followers, mayLose: false };
}

/** Explains to the operator why no replica can be promoted. */
export function refusalText(
  refusal: Extract<replication.ChosenCopy, { kind: 'refused' }>,
  record: replication.ReplicationRecord | undefined,
): string {
  const awaitsNode = !record && refusal.nodes.length > 0 && ['too-few', 'no-data'].includes(refusal.why);
  const remedy = awaitsNode ? ' (to give up a node, lower clone-max and restart the resource)' : '';
  return `${replication.refusalReason(refusal)}${remedy}`;
}
