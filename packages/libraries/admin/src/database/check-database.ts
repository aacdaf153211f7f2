import type { MachinesReport } from '@holdfast/client';
import {
  acceptedLoss,
  type CopyReport,
  chooseCopy,
  compareData,
  isOtherDatabase,
  lastingObstacles,
  type Obstacle,
  obstacleText,
  type ReplicationRecord,
  refusalReason,
  rehearse,
  replicaReportFromText,
  replicaWarnings,
  sharesHistory,
} from '@holdfast/replication';
import { formatTable } from '@holdfast/text';
import { positionText } from './format-database-status.ts';

/** What `holdfast db check` has found out about one node. */
export interface NodeData {
  readonly node: string;
  /** `writable` if a server accepts writes, and `unknown` if the node or its agent did not say. */
  readonly data: 'writable' | 'present' | 'empty' | 'unknown';
  /** The position as the database's own tools print it. */
  readonly position: string | null;
  /** How the data compares with that of each other node that has some. */
  readonly relations: Readonly<Record<string, ReturnType<typeof compareData> | 'unrelated'>>;
  readonly problems: readonly string[];
  /** Remarks that do not fail the check, such as an untested version of the server. */
  readonly notes: readonly string[];
}

/** The data of a database on all nodes, and what a promotion would do with it. */
export interface DatabaseCheck {
  readonly id: string;
  readonly nodes: readonly NodeData[];
  /** The node that is the primary or would be promoted, or null with the reason in `refusal`. */
  readonly primary: string | null;
  readonly refusal: string | null;
  /** Whether a promotion is possible and no node has a problem. */
  readonly ok: boolean;
}

interface CheckedDatabase {
  readonly id: string;
  readonly record?: ReplicationRecord | undefined;
  /** The monitors' reports. Only a monitor can see that commits hang, who refuses it, or what its host lacks. */
  readonly copies?: readonly CopyReport[];
  readonly parameter?: (name: string) => string | undefined;
}

const MONITORED_OBSTACLES: readonly Obstacle['prevents'][] = ['commits', 'failover', 'service'];

const RELATION_TEXTS = {
  same: 'same as',
  ahead: 'ahead of',
  behind: 'behind',
  diverged: 'diverged from',
  unrelated: 'unrelated to',
} as const;

/** Compares the data that the agents have inspected, and applies the rule by which they choose a primary. */
export function checkDatabase(
  { id, record, parameter, copies = [] }: CheckedDatabase,
  nodes: readonly string[],
  { machines }: MachinesReport,
): DatabaseCheck {
  const reports = nodes.map((node): CopyReport => {
    const answer = machines.find((each) => each.node === node);
    const trouble = answer ? 'the node did not report its data' : 'the node did not respond';
    const { verified, ...inspected }: CopyReport = replicaReportFromText(node, answer?.data ?? '') ?? {
      node,
      role: 'stopped',
      atMs: 0,
      trouble,
    };
    const monitored = copies.find((each) => each.node === node);
    const { obstacles = [], refusedBy, neverPromoted, upstream } = monitored ?? {};
    const observed = obstacles.filter(({ prevents }) => MONITORED_OBSTACLES.includes(prevents));
    const report: CopyReport = {
      ...inspected,
      obstacles: [...(inspected.obstacles ?? []), ...observed],
      warnings: [...(inspected.warnings ?? []), ...(monitored ? replicaWarnings(monitored, copies) : [])],
      ...(upstream !== undefined && { upstream }),
      ...(refusedBy && { refusedBy }),
      ...(neverPromoted && { neverPromoted }),
    };
    // An inspection does not know the record, so it can verify only that a server wrote its own data.
    return verified && !record ? { ...report, verified } : report;
  });
  // A server that runs outside the cluster is stopped or demoted before anything is promoted.
  const final = reports.map(
    (each): CopyReport => ({
      ...each,
      role: each.role === 'primary' ? 'replica' : each.role,
      cutAt: record?.revision ?? 0,
    }),
  );
  const writers = reports.filter(({ role }) => role === 'primary').map(({ node }) => node);
  const preferred = [...(record ? [record.primary] : []), ...writers];
  const acceptsLoss = acceptedLoss(parameter?.('synchronous'), parameter?.('maximum_lag_on_failover'));
  const choice = chooseCopy({ record, reports: final, expected: nodes, acceptsLoss, preferred });
  const isServing = record !== undefined && writers.join() === record.primary;
  const chosen = choice.kind === 'chosen' ? choice.node : null;
  const primary = isServing ? record.primary : chosen;
  const found = reports.map((each) => nodeData(each, reports, record));
  const reason = primary === null && choice.kind === 'refused' ? refusalReason(choice) : null;
  const unread = reports
    .filter(({ role, position }) => role === 'replica' && !position)
    .map(({ node }) => node);
  const isUndecided = choice.kind === 'refused' && choice.why === 'no-data' && unread.length > 0;
  const refusal =
    reason !== null && isUndecided ? `the data on ${unread.join(', ')} must be read first` : reason;
  return {
    id,
    nodes: found,
    primary,
    refusal,
    ok: primary !== null && found.every(({ problems }) => problems.length === 0),
  };
}

function nodeData(
  report: CopyReport,
  all: readonly CopyReport[],
  record: ReplicationRecord | undefined,
): NodeData {
  const { node, role, position, shown = null, trouble, hazards = [] } = report;
  const cramped = rehearse(all).obstacles.filter((each) => each.node === node && each.prevents === 'space');
  const notes = [...(report.notes ?? []), ...cramped.map(obstacleText)];
  const relations = all.flatMap((other) => {
    if (other === report || !position || !other.position) return [];
    return [
      [
        other.node,
        sharesHistory(position, other.position) && !(report.verified && other.verified)
          ? relationOf(report, other)
          : 'unrelated',
      ] as const,
    ];
  });
  const obstacles = lastingObstacles(all).filter((each) => each.node === node);
  const problems = [
    ...(trouble === undefined ? [] : [trouble]),
    ...hazards,
    ...new Set([...replicaWarnings(report, all), ...obstacles.map(obstacleText)]),
  ];
  if (record && position && isOtherDatabase(position, record))
    problems.push('this is not the recorded database');
  if (record && role === 'primary' && node !== record.primary)
    problems.push('the cluster has not promoted this server');
  const serving = all.find((each) => each.node === record?.primary && each.role === 'primary');
  if (relations.some(([other, relation]) => other === serving?.node && relation === 'diverged'))
    problems.push('it has data that the primary lacks');
  const data =
    role === 'empty'
      ? role
      : position === undefined
        ? 'unknown'
        : role === 'primary'
          ? 'writable'
          : 'present';
  return { node, data, position: shown, relations: Object.fromEntries(relations), problems, notes };
}

/** A replica has nothing that the primary from which it streams lacks. It seems to if it has been inspected later. */
function relationOf(one: CopyReport, other: CopyReport): ReturnType<typeof compareData> {
  const relation = compareData(one.position ?? {}, other.position ?? {});
  const [behind, ahead] = relation === 'behind' ? [one, other] : [other, one];
  const isFollowing = behind.role === 'primary' && ahead.upstream === behind.node;
  return isFollowing && relation !== 'diverged' ? 'same' : relation;
}

export function formatDatabaseCheck({ id, nodes, primary, refusal }: DatabaseCheck): string[] {
  const rows = nodes.map(({ node, data, position, relations }) => [
    node,
    data,
    positionText(position),
    Object.entries(relations)
      .map(([other, relation]) => `${RELATION_TEXTS[relation]} ${other}`)
      .join(', '),
  ]);
  return [
    `${id}:`,
    ...formatTable(rows).map((line) => `  ${line}`),
    ...nodes.flatMap(({ node, problems }) => problems.map((problem) => `  ! ${node}: ${problem}`)),
    ...nodes.flatMap(({ node, notes }) => notes.map((note) => `  note: ${node}: ${note}`)),
    primary === null ? `  ! no instance would be promoted: ${refusal}` : `  the primary's data: ${primary}`,
  ];
}
