import { compareData } from './data-position.ts';
import type { CopyReport } from './replica-report.ts';
import type { ReplicationRecord } from './replication-record.ts';

/** The input for choosing which replica to promote. */
export interface CopyChoice {
  /** Undefined if no replica has ever been promoted. */
  readonly record: ReplicationRecord | undefined;
  /** Only reports made after replication was stopped are considered. */
  readonly reports: readonly CopyReport[];
  /** Nodes whose replicas must all report if there is no record yet. */
  readonly expected: readonly string[];
  /**
   * Whether commits that no reporting replica has may be lost. `within-lag-limit` accepts the loss only if a replica in
   * the record's `withinLagLimit` list has reported.
   */
  readonly acceptsLoss: boolean | 'within-lag-limit';
  /** Nodes in order of preference among equally advanced replicas. @default sorted by name */
  readonly preferred?: readonly string[];
}

/**
 * Why no replica may be promoted. `primary-lives`: a primary still accepts writes. `too-few`: all reporting replicas
 * may lack a commit. `stalled`: none applies its changes. `lagging`: none is known to be within the lag limit.
 */
export type ChoiceRefusal = 'primary-lives' | 'too-few' | 'diverged' | 'no-data' | 'stalled' | 'lagging';

/** The replica chosen for promotion, or the reason why none can be promoted. */
export type ChosenCopy =
  | {
      readonly kind: 'chosen';
      /** The node with the most data. If it is stalled, a follower must fetch its data and be promoted instead. */
      readonly node: string;
      /** Other promotable replicas. They have the same data, or can fetch the rest from the chosen replica. */
      readonly followers: readonly string[];
      /** Whether the lost primary may have acknowledged commits that the chosen replica lacks. */
      readonly mayLose: boolean;
    }
  | {
      readonly kind: 'refused';
      readonly why: ChoiceRefusal;
      /** The nodes whose replicas block the promotion or must report first. */
      readonly nodes: readonly string[];
    };

/** Derives the data loss that a failover accepts from the parameters `synchronous` and `maximum_lag_on_failover`. */
export function acceptedLoss(
  synchronous: string | undefined,
  lagLimit: string | number | undefined,
): CopyChoice['acceptsLoss'] {
  if (synchronous !== 'off') return false;
  return lagLimit === undefined || lagLimit === '' || 'within-lag-limit';
}

/** Chooses the replica that has every acknowledged commit, using reports made after replication was stopped. */
export function chooseCopy(choice: CopyChoice): ChosenCopy {
  const { record, acceptsLoss, preferred = [] } = choice;
  const reports = choice.reports.filter(({ cutAt = 0 }) => cutAt >= (record?.revision ?? 0));
  const writers = choice.reports.filter(({ role }) => role === 'primary');
  if (writers.length > 0) return refuse('primary-lives', writers);
  const withData = reports.filter(({ position }) => position !== undefined);
  const last = withData.find(({ node }) => node === record?.primary);
  const candidates = withData.filter(
    (each) => !divergedBeforePromotion(each, record) && !divergedFromLastPrimary(each, last),
  );
  if (candidates.length === 0)
    return withData.length > 0
      ? refuse('diverged', withData)
      : refuseForMissingReports(choice, reports, 'no-data');
  const best = candidates.filter((each) => candidates.every((other) => relation(each, other) !== 'behind'));
  const [first] = best;
  const conflicting = best.filter((each) => first && relation(first, each) !== 'same');
  if (!first || conflicting.length > 0) return refuse('diverged', best);
  const isCovered = haveLastCommit(choice, candidates, best);
  if (!isCovered && !acceptsLoss) return refuseForMissingReports(choice, candidates, 'too-few');
  // Any reporting replica within the lag limit is enough, because the chosen one has at least its data.
  const isWithinLagLimit = ({ node, incomplete }: CopyReport) =>
    !incomplete && record?.withinLagLimit?.includes(node);
  if (!isCovered && record && acceptsLoss === 'within-lag-limit' && !candidates.some(isWithinLagLimit))
    return refuseForMissingReports(choice, candidates, 'lagging');
  const promotable = candidates.filter(({ stalled }) => !stalled).map((each) => each.node);
  if (promotable.length === 0) return refuse('stalled', candidates);
  const order = [...preferred, ...best.map(({ node }) => node).sort()];
  const node =
    order.find((name) => promotable.includes(name) && best.some((each) => each.node === name)) ?? first.node;
  const followers = promotable.filter((name) => name !== node);
  return { kind: 'chosen', node, followers, mayLose: !isCovered };
}

/** Returns whether a replica's history diverged from the current primary's before the last promotion. */
function divergedBeforePromotion(
  { position = {} }: CopyReport,
  record: ReplicationRecord | undefined,
): boolean {
  return record?.since !== undefined && compareData(position, record.since) === 'diverged';
}

/**
 * Returns whether a replica has diverged from the last primary, in which case the replica's extra commits were never
 * acknowledged. `divergedBeforePromotion` can miss this, because an interrupted promotion does not record `since`.
 */
function divergedFromLastPrimary(replica: CopyReport, last: CopyReport | undefined): boolean {
  return last !== undefined && relation(replica, last) === 'diverged';
}

function relation(one: CopyReport, other: CopyReport): ReturnType<typeof compareData> {
  return compareData(one.position ?? {}, other.position ?? {});
}

/** Returns whether every set of replicas that may have acknowledged the last commit includes one that reported. */
function haveLastCommit(
  { record, expected, reports }: CopyChoice,
  candidates: readonly CopyReport[],
  best: readonly CopyReport[],
): boolean {
  // A replica that has data but has not reported its position yet may be the most advanced.
  const hasKnownPosition = ({ role, position }: CopyReport) => role === 'empty' || position !== undefined;
  if (!record)
    return expected.every((node) => reports.some((each) => each.node === node && hasKnownPosition(each)));
  const { count, among } = record.acknowledgement;
  // The last primary has every commit, unless its data was replaced with older data, so it normally counts only if no
  // replica is ahead of it. Without synchronous replicas it counts anyway, because a replica may have been ahead since
  // before an interrupted promotion.
  const witnesses = count === 0 ? candidates : best;
  if (witnesses.some(({ node }) => node === record.primary)) return true;
  return (
    among.filter((node) => !candidates.some((each) => each.node === node && !each.incomplete)).length < count
  );
}

function refuse(why: ChoiceRefusal, reports: readonly CopyReport[]): ChosenCopy {
  return { kind: 'refused', why, nodes: reports.map(({ node }) => node).sort() };
}

function refuseForMissingReports(
  choice: CopyChoice,
  received: readonly CopyReport[],
  why: ChoiceRefusal,
): ChosenCopy {
  const { record, expected } = choice;
  const required = record ? [record.primary, ...record.acknowledgement.among] : expected;
  const nodes = [...new Set(required)].filter((node) => !received.some((each) => each.node === node));
  return { kind: 'refused', why, nodes: nodes.sort() };
}
