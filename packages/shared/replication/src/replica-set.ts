import type { CopyReport } from './replica-report.ts';
import type { NodeView, SetMember } from './replica-set-view.ts';
import { isStaleReport, replicaProblem } from './safe-to-lose.ts';

/** The state of a replica set that elects its own primary, derived from the reports of its members. */
export interface ReplicaSetState {
  readonly name: string;
  /** Number of voting members; 0 before the set is initiated. */
  readonly voters: number;
  /** Number of votes needed to win an election. */
  readonly majority: number;
  /** Votes of the healthy members. */
  readonly available: number;
  /** Whether the healthy members can elect a primary and acknowledge writes with `w: "majority"`. */
  readonly hasMajority: boolean;
  /** Whether a member reports that it is the primary, or a member outside the cluster could be. */
  readonly hasPrimary: boolean;
  /** Nodes of which any one can fail while `hasMajority` stays true. */
  readonly safeToLose: readonly string[];
  /** The nodes that run a member and are not in `safeToLose`. The set has no majority if one of them fails. */
  readonly needed: readonly string[];
  /** Problems of the set as a whole, which no single report shows. */
  readonly problems: readonly string[];
}

/**
 * Computes the voting majority of a replica set. `db status`, the status forecast and the warning before a standby all
 * use this function. Returns undefined if the reports are not from such a set.
 * @param reports the reports of the online nodes
 * @param leaving nodes to count as lost
 */
export function replicaSetState(
  reports: readonly CopyReport[],
  nowMs: number,
  leaving: readonly string[] = [],
): ReplicaSetState | undefined {
  const bestView = authoritativeView(reports, nowMs);
  if (!bestView) return undefined;
  const inSet = reports.filter(({ replicaSet }) => replicaSet?.id === bestView.id);
  const members = bestView.members.map((member) => {
    const own = inSet.find(({ replicaSet }) => replicaSet?.self === member.host);
    const node = own?.node ?? member.node;
    // Heartbeats reveal a lost node only after a timeout, so a managed member must also report itself healthy.
    const confirms = node === undefined || (own !== undefined && replicaProblem(own, nowMs) === undefined);
    const healthy = member.healthy && confirms && own?.role !== 'building';
    return { ...member, ...(node === undefined ? {} : { node }), healthy };
  });
  const voters = members.filter(({ votes }) => votes);
  const majority = Math.floor(voters.length / 2) + 1;
  // As in MongoDB's manual, "Calculating Majority for Write Concern".
  const writeMajority = Math.min(majority, voters.filter(({ arbiter }) => !arbiter).length);
  const without = (nodes: readonly string[]) =>
    voters.filter(({ healthy, node }) => healthy && (node === undefined || !nodes.includes(node)));
  const suffices = (left: readonly SetMember[]) =>
    left.length >= majority &&
    left.some(({ electable }) => electable) &&
    left.filter(({ arbiter, delayed }) => !arbiter && !delayed).length >= writeMajority;
  const nodes = reports.map(({ node }) => node).filter((node) => !leaving.includes(node));
  const safeToLose = nodes.filter((node) => suffices(without([...leaving, node])));
  const hasMajority = suffices(without(leaving));
  const hasPrimary =
    inSet.some(({ role }) => role === 'primary') ||
    (hasMajority && without(leaving).some(({ node, electable }) => node === undefined && electable));
  const problems = [
    ...(hasPrimary ? [] : ['the replica set has no primary']),
    ...(hasMajority ? [] : ['too few members are healthy to acknowledge majority writes']),
    ...memberProblems(bestView, members, reports, nowMs),
  ];
  return {
    name: bestView.name,
    voters: voters.length,
    majority,
    available: without(leaving).length,
    hasMajority,
    hasPrimary,
    safeToLose,
    needed: nodes.filter((node) => !safeToLose.includes(node)),
    // If the set has no configuration yet, each member's own report already gives the reason.
    problems: bestView.id === undefined ? [] : problems,
  };
}

/** Picks the most authoritative view. The criteria, in order: from a member, recent, highest term, from a primary. */
function authoritativeView(reports: readonly CopyReport[], nowMs: number): NodeView | undefined {
  const ranked = reports.flatMap((report) => {
    const view = report.replicaSet;
    if (!view) return [];
    const isMember = view.self !== undefined;
    return {
      view,
      rank: [isMember, !isStaleReport(report, nowMs), view.term, report.role === 'primary'].map(Number),
    };
  });
  ranked.sort((a, b) => b.rank.map((each, at) => each - (a.rank[at] ?? 0)).find((each) => each !== 0) ?? 0);
  return ranked[0]?.view;
}

function memberProblems(
  { id }: NodeView,
  members: readonly SetMember[],
  reports: readonly CopyReport[],
  nowMs: number,
): string[] {
  const unhealthy = members.flatMap(({ host, node, healthy }) => {
    const own = reports.find((each) => each.node === node);
    if (healthy || (own && replicaProblem(own, nowMs) !== undefined)) return [];
    if (node === undefined) return `member ${host} is unreachable or not ready`;
    return `member ${host} on ${node} ${own ? 'is unreachable or not ready' : 'is not running'}`;
  });
  const foreign = reports
    .filter(({ replicaSet }) => replicaSet?.id !== undefined && replicaSet.id !== id)
    .map(({ node }) => `the server on ${node} belongs to another replica set of the same name`);
  return [...unhealthy, ...foreign];
}
