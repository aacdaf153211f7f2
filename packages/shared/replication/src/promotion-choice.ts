import { compareData, sharesHistory } from './data-position.ts';
import { hasAdvanced, isOldCopyOfPrimary, isOtherDatabase, isOutdated } from './recorded-position.ts';
import type { CopyReport } from './replica-report.ts';
import type { ReplicationRecord } from './replication-record.ts';

// In the published names `CopyChoice`, `ChosenCopy` and `chooseCopy`, "copy" means a replica.

/** The input for choosing which replica to promote. */
export interface CopyChoice {
  /** Undefined if no replica has ever been promoted. */
  readonly record: ReplicationRecord | undefined;
  /** Only reports made after replication was stopped are considered. */
  readonly reports: readonly CopyReport[];
  /** Nodes whose replicas must all report if there is no record yet. */
  readonly expected: readonly string[];
  /**
   * Whether a failover may lose commits that no reporting replica has; the first promotion never may. `within-lag-limit` accepts the loss only if a replica in
   * the record's `withinLagLimit` list has reported.
   */
  readonly acceptsLoss: boolean | 'within-lag-limit';
  /** Nodes in order of preference among equally advanced replicas. @default sorted by name */
  readonly preferred?: readonly string[];
}

/**
 * Why no replica may be promoted. `primary-lives`: a primary still accepts writes. `too-few`: all reporting replicas
 * may lack a commit. `stalled`: none applies its changes. `lagging`: none is known to be within the lag limit.
 * `outdated`: the data is behind the recorded position. `unrelated`: it belongs to different databases. `recovering`: an
 * instance that is starting may have newer data. `applying`: so may a replica that is still applying its log.
 * `never-promoted`: only replicas that must never be promoted are left.
 */
export type ChoiceRefusal =
  | 'primary-lives'
  | 'too-few'
  | 'diverged'
  | 'no-data'
  | 'stalled'
  | 'lagging'
  | 'outdated'
  | 'unrelated'
  | 'recovering'
  | 'applying'
  | 'never-promoted';

/** The replica chosen for promotion, or the reason why none can be promoted. */
export type ChosenCopy =
  | {
      readonly kind: 'chosen';
      /** The node with the most data. If it cannot be promoted, a follower fetches its data and takes its place. */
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

type Refusal = Extract<ChosenCopy, { kind: 'refused' }>;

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
  const chosen = chooseAmongFinal(choice);
  const applying = choice.reports.filter((each) => each.applying);
  const isSettled = chosen.kind === 'chosen' ? !chosen.mayLose : chosen.why === 'primary-lives';
  return isSettled || applying.length === 0 ? chosen : refuse('applying', applying);
}

function chooseAmongFinal(choice: CopyChoice): ChosenCopy {
  const { record, preferred = [] } = choice;
  const acceptsLoss = record !== undefined && choice.acceptsLoss;
  const reports = choice.reports.filter(({ cutAt = 0 }) => cutAt >= (record?.revision ?? 0));
  const writers = choice.reports.filter(({ role }) => role === 'primary');
  if (writers.length > 0) return refuse('primary-lives', writers);
  const withData = reports.filter(({ position }) => position !== undefined);
  const recovering = choice.reports.filter((each) => each.recovering);
  if (withData.length === 0 && recovering.length > 0) return refuse('recovering', recovering);
  if (withData.length === 0) return refuseForMissingReports(choice, reports, 'no-data');
  // Two servers that wrote their own data are unrelated, even if equal server IDs make their histories look alike.
  const originals = record ? [] : withData.filter(({ verified }) => verified);
  if (originals.length > 1) return refuse('unrelated', originals);
  const candidates = record ? recordedData(record, withData) : withData;
  if (!Array.isArray(candidates)) return candidates;
  // Data without a history, such as that of a server without a binary log, is not comparable with any other.
  const isRelated = (one: CopyReport) =>
    candidates.every((other) => one === other || sharesHistory(one.position ?? {}, other.position ?? {}));
  if (!record && !candidates.some(isRelated)) return refuse('unrelated', candidates);
  const best = candidates.filter((each) => candidates.every((other) => relation(each, other) !== 'behind'));
  const [first] = best;
  const conflicting = best.filter((each) => first && relation(first, each) !== 'same');
  if (!first || conflicting.length > 0) return refuse('diverged', best);
  const isBehindRecord = record !== undefined && isOutdated(first.position ?? {}, record);
  if (isBehindRecord && !acceptsLoss) return refuse('outdated', candidates);
  const isCovered = !isBehindRecord && haveLastCommit(choice, candidates, best);
  // The loss that asynchronous replication accepts does not include everything since an old copy was made.
  const mayBeOldCopy = !acceptsLoss || best.some(({ node }) => node === record?.primary);
  if (!isCovered && mayBeOldCopy && recovering.length > 0) return refuse('recovering', recovering);
  if (!isCovered && !acceptsLoss) return refuseForMissingReports(choice, candidates, 'too-few');
  // Any reporting replica within the lag limit is enough, because the chosen one has at least its data.
  const isWithinLagLimit = ({ node, incomplete }: CopyReport) =>
    !incomplete && record?.withinLagLimit?.includes(node);
  if (!isCovered && record && acceptsLoss === 'within-lag-limit' && !candidates.some(isWithinLagLimit))
    return refuseForMissingReports(choice, candidates, 'lagging');
  const allowed = candidates.filter(({ neverPromoted }) => !neverPromoted);
  if (allowed.length === 0) return refuse('never-promoted', candidates);
  const promotable = allowed.filter(({ stalled }) => !stalled).map((each) => each.node);
  if (promotable.length === 0) return refuse('stalled', allowed);
  const order = [...preferred, ...best.map(({ node }) => node).sort()];
  const node =
    order.find((name) => promotable.includes(name) && best.some((each) => each.node === name)) ?? first.node;
  const followers = promotable.filter((name) => name !== node);
  return { kind: 'chosen', node, followers, mayLose: !isCovered };
}

/** Returns the reports whose data can be that of the recorded database, or the reason why there is none. */
function recordedData(record: ReplicationRecord, reports: readonly CopyReport[]): CopyReport[] | Refusal {
  const { since, primary } = record;
  const own = reports.filter(({ position = {} }) => !isOtherDatabase(position, record));
  if (own.length === 0) return refuse('unrelated', reports);
  const following = own.filter(({ position = {} }) => !since || compareData(position, since) !== 'diverged');
  if (following.length === 0) return refuse('diverged', own);
  // A replica may lag, but a last primary that is behind its own position has returned with an old copy.
  const current = following.filter(
    ({ node, position = {} }) => node !== primary || !isOldCopyOfPrimary(position, record),
  );
  if (current.length === 0) return refuse('outdated', following);
  // The extra commits of a replica that has diverged from the last primary were never acknowledged. `since` can miss
  // this, because an interrupted promotion does not record it.
  const last = current.find(({ node }) => node === primary);
  return current.filter((each) => !last || relation(each, last) !== 'diverged');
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
  // A replica that is behind a position which it had reached has lost commits that it acknowledged.
  const isWhole = ({ incomplete, position = {} }: CopyReport) =>
    !incomplete && !(hasAdvanced(record) && isOutdated(position, record));
  if (among.filter((node) => !candidates.some((each) => each.node === node && isWhole(each))).length < count)
    return true;
  // The last primary has every commit, unless its data was replaced with older data, so it normally counts only if no
  // replica is ahead of it. Without synchronous replicas it counts anyway, because a replica may have been ahead since
  // before an interrupted promotion.
  const last = (count === 0 ? candidates : best).find(({ node }) => node === record.primary);
  if (!last || last.verified) return last !== undefined;
  // Only a replica can reveal an old copy, so wait for those that are starting, and for at least one synchronous one.
  const hasAnswered = ({ node, role, position, cutAt = 0 }: CopyReport) =>
    among.includes(node) &&
    (role === 'empty' || role === 'building' || (position !== undefined && cutAt >= record.revision));
  return !reports.some(({ recovering }) => recovering) && (count === 0 || reports.some(hasAnswered));
}

/** Explains why no replica may be promoted. */
export function refusalReason({ why, nodes }: Refusal): string {
  const names = nodes.join(', ');
  const waiting = names ? `; waiting for ${names}` : '';
  const reasons: Record<ChoiceRefusal, string> = {
    'primary-lives': `${names} is still accepting writes`,
    'too-few': `the reachable instances may be missing the latest commits${waiting}`,
    diverged: `the histories of ${names} have diverged`,
    'no-data': `no reachable instance has data${waiting}`,
    stalled: `changes are not being applied on ${names}`,
    'never-promoted': `a constraint forbids the promotion of ${names}`,
    lagging: `no replica is known to be within the lag limit${waiting}`,
    outdated: `the data on ${names} is behind the position in the replication record; check the mounts`,
    unrelated:
      nodes.length === 1
        ? `${names} has another database than the replication record; check the mounts`
        : `the data on ${names} does not belong to one and the same database; check the mounts, or empty the wrong data directories`,
    applying: `a replica is still applying the changes that it has received${waiting}`,
    recovering: `an instance that is starting may have newer commits${waiting}`,
  };
  return reasons[why];
}

function refuse(why: ChoiceRefusal, reports: readonly CopyReport[]): Refusal {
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
