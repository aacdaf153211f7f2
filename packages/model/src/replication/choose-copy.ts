import type { CopyReport } from './copy-report.ts';
import { compareData } from './data-position.ts';
import type { ReplicationRecord } from './replication-record.ts';

/** Facts by which a copy is chosen for promotion. */
export interface CopyChoice {
  /** Undefined: no copy was ever promoted. */
  readonly record: ReplicationRecord | undefined;
  /** Those made after the stream had been cut count. */
  readonly reports: readonly CopyReport[];
  /** Machines whose copies have to answer while there is no record. */
  readonly expected: readonly string[];
  /** Commits that nobody who answers has may be given up; `within-lag-limit`: only if one of the record's list answers. */
  readonly acceptsLoss: boolean | 'within-lag-limit';
  /** Machines in the order in which equal copies are taken. @default that of their names */
  readonly preferred?: readonly string[];
}

/**
 * Why no copy may be promoted: one takes writes; those who answer may all lack a commit; two have different histories;
 * none has data; none applies its changes; none is known to be within the lag limit.
 */
export type ChoiceRefusal = 'primary-lives' | 'too-few' | 'diverged' | 'no-data' | 'stalled' | 'lagging';

/** Result of a choice. */
export type ChosenCopy =
  | {
      readonly kind: 'chosen';
      /** Has the most data. If it is stalled, one of the followers must fetch its data and be promoted instead. */
      readonly node: string;
      /** Others that can be promoted: they have the same, or lack only what they can get from the chosen one. */
      readonly followers: readonly string[];
      /** The lost primary may have acknowledged commits that the chosen one lacks. */
      readonly mayLose: boolean;
    }
  | {
      readonly kind: 'refused';
      readonly why: ChoiceRefusal;
      /** Whose copies stand in the way, or have to answer first. */
      readonly nodes: readonly string[];
    };

/** The loss that a failover accepts, from a resource's parameters `synchronous` and `maximum_lag_on_failover`. */
export function acceptedLoss(
  synchronous: string | undefined,
  lagLimit: string | number | undefined,
): CopyChoice['acceptsLoss'] {
  if (synchronous !== 'off') return false;
  return lagLimit === undefined || lagLimit === '' || 'within-lag-limit';
}

/** Chooses the copy that has every acknowledged commit, from reports made after the stream had been cut. */
export function chooseCopy(choice: CopyChoice): ChosenCopy {
  const { record, acceptsLoss, preferred = [] } = choice;
  const reports = choice.reports.filter(({ cutAt = 0 }) => cutAt >= (record?.revision ?? 0));
  const writers = choice.reports.filter(({ role }) => role === 'primary');
  if (writers.length > 0) return refuse('primary-lives', writers);
  const withData = reports.filter(({ position }) => position !== undefined);
  const last = withData.find(({ node }) => node === record?.primary);
  const own = withData.filter((each) => !isStray(each, record) && !hasLeft(each, last));
  if (own.length === 0)
    return withData.length > 0 ? refuse('diverged', withData) : missing(choice, reports, 'no-data');
  const best = own.filter((each) => own.every((other) => relation(each, other) !== 'behind'));
  const [first] = best;
  const odd = best.filter((each) => first && relation(first, each) !== 'same');
  if (!first || odd.length > 0) return refuse('diverged', best);
  const isCovered = haveLastCommit(choice, own, best);
  if (!isCovered && !acceptsLoss) return missing(choice, own, 'too-few');
  // The chosen one has at least what that one has.
  const isNear = ({ node, incomplete }: CopyReport) => !incomplete && record?.withinLagLimit?.includes(node);
  if (!isCovered && record && acceptsLoss === 'within-lag-limit' && !own.some(isNear))
    return missing(choice, own, 'lagging');
  const able = own.filter(({ stalled }) => !stalled).map((each) => each.node);
  if (able.length === 0) return refuse('stalled', own);
  const order = [...preferred, ...best.map(({ node }) => node).sort()];
  const node =
    order.find((name) => able.includes(name) && best.some((each) => each.node === name)) ?? first.node;
  const followers = able.filter((name) => name !== node);
  return { kind: 'chosen', node, followers, mayLose: !isCovered };
}

/** True for a copy whose history left that of the last promotion before it began. */
function isStray({ position = {} }: CopyReport, record: ReplicationRecord | undefined): boolean {
  return record?.since !== undefined && compareData(position, record.since) === 'diverged';
}

/**
 * True for a copy that the last primary has left behind: whatever it has besides was never acknowledged. The record
 * says where the history of a primary begins only after its promotion, which may have been cut short.
 */
function hasLeft(copy: CopyReport, last: CopyReport | undefined): boolean {
  return last !== undefined && relation(copy, last) === 'diverged';
}

function relation(one: CopyReport, other: CopyReport): ReturnType<typeof compareData> {
  return compareData(one.position ?? {}, other.position ?? {});
}

/** True if each set of copies that may have acknowledged the last commit has one that answered. */
function haveLastCommit(
  { record, expected, reports }: CopyChoice,
  own: readonly CopyReport[],
  best: readonly CopyReport[],
): boolean {
  // Data of which nobody knows yet how far they are may be newer.
  const hasTold = ({ role, position }: CopyReport) => role === 'empty' || position !== undefined;
  if (!record) return expected.every((node) => reports.some((each) => each.node === node && hasTold(each)));
  const { count, among } = record.acknowledgement;
  // The last primary has all of them, unless its data was replaced by older ones. Where it was alone, nobody else can
  // tell: a copy that has more is one that was ahead before its promotion, which was cut short.
  const witnesses = count === 0 ? own : best;
  if (witnesses.some(({ node }) => node === record.primary)) return true;
  return among.filter((node) => !own.some((each) => each.node === node && !each.incomplete)).length < count;
}

function refuse(why: ChoiceRefusal, reports: readonly CopyReport[]): ChosenCopy {
  return { kind: 'refused', why, nodes: reports.map(({ node }) => node).sort() };
}

function missing(choice: CopyChoice, answered: readonly CopyReport[], why: ChoiceRefusal): ChosenCopy {
  const { record, expected } = choice;
  const asked = record ? [record.primary, ...record.acknowledgement.among] : expected;
  const nodes = [...new Set(asked)].filter((node) => !answered.some((each) => each.node === node));
  return { kind: 'refused', why, nodes: nodes.sort() };
}
