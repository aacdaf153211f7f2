import { replication } from '@holdfast/agent-sdk';
import type { Context } from './parameters.ts';

/** Promotion scores. A primary with a full disk (`full`) yields to a replica, unless that is low on space (`tight`). */
export const SCORE = { promoted: 1000, replica: 100, full: 10, tight: 5 } as const;

/** Chooses the replica to promote. If no node has any data yet, chooses the first node by name. */
export function choosePrimary(
  context: Context,
  record: replication.ReplicationRecord | undefined,
  reports: readonly replication.CopyReport[],
): replication.ChosenCopy {
  const { synchronous } = context.parameters;
  const names = reports.map(({ node }) => node).sort();
  const missing = Math.max(0, Number(context.meta('clone_max') ?? 0) - names.length);
  const expected = [
    ...names,
    ...Array.from({ length: missing }, (_, index) => `another instance (${index + 1})`),
  ];
  const preferred = context.nodeName === undefined ? [] : [context.nodeName];
  const acceptsLoss = synchronous === 'off' && record !== undefined;
  const chosen = replication.chooseCopy({ record, reports, expected, acceptsLoss, preferred });
  const [first] = names;
  // Without GTIDs, two existing databases cannot be shown to be identical.
  const withoutGtid = reports.filter(({ position }) => position?.[0]?.branches.length === 0);
  if (!record && withoutGtid.length > 1)
    return { kind: 'refused', why: 'diverged', nodes: withoutGtid.map(({ node }) => node) };
  const isNew = record === undefined && missing === 0 && reports.every(({ role }) => role === 'empty');
  if (chosen.kind === 'chosen' || !isNew || first === undefined) return chosen;
  return { kind: 'chosen', node: first, followers: names.slice(1), mayLose: false };
}

/** Explains to the operator why no replica can be promoted. */
export function refusalText({ why, nodes }: Extract<replication.ChosenCopy, { kind: 'refused' }>): string {
  const names = nodes.join(', ');
  const waiting = names ? `; waiting for ${names}` : '';
  const texts: Partial<Record<typeof why, string>> = {
    'primary-lives': `${names} is still accepting writes`,
    'too-few': `the reachable replicas may be missing the latest commits${waiting}`,
    diverged: `the GTID histories of ${names || 'the instances'} have diverged`,
    stalled: `the relay log is not being applied on ${names}`,
    lagging: `no replica is known to be within the lag limit${waiting}`,
    'no-data': `no reachable instance has data${waiting}`,
  };
  return texts[why] ?? replication.refusalReason({ kind: 'refused', why, nodes });
}
