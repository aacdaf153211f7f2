import { privateAttribute } from '../values/node-attribute.ts';
import { type Acknowledgement, PRIMARY_ALONE } from './acknowledgement.ts';
import { type DataPosition, dataPositionFromText, dataPositionToText } from './data-position.ts';
import { fromWords, toWords } from './words.ts';

/** A promotion, and what it cost. */
export interface PromotionNote {
  readonly term: number;
  /** Machine whose copy was promoted. */
  readonly node: string;
  /** By the clock of that machine. Epoch milliseconds. */
  readonly atMs: number;
  /**
   * Amount that the primary before had committed and the promoted copy lacks, in the unit of positions. Absent: not
   * known until that primary is back.
   */
  readonly lost?: bigint;
  /** Place where it was kept, as `MACHINE:PATH`. */
  readonly keptIn?: string;
}

/**
 * The facts about a replicated database that a cluster holds for certain: in the replicated log, and written before the
 * database relies on them.
 */
export interface ReplicationRecord {
  /** Raised by each write: a record that went back is noticed. */
  readonly revision: number;
  /** Raised by each promotion. */
  readonly term: number;
  /** Machine whose copy was promoted last. It has everything that was ever acknowledged. */
  readonly primary: string;
  /** Where its history begins: a copy that has diverged from it can never be promoted. */
  readonly since?: DataPosition;
  readonly acknowledgement: Acknowledgement;
  /** Names the clean shutdown with which the primary ended, in the agent's terms. The next promotion removes it. */
  readonly shutdown?: string;
  /** Nodes whose replicas the primary last saw within the lag limit for a failover. A promotion removes it. */
  readonly withinLagLimit?: readonly string[];
  /** Newest last. */
  readonly promotions: readonly PromotionNote[];
}

const PROMOTIONS_KEPT = 5;
const NAME = 'replication-of-';

/** Name of the record of a resource among the options of a cluster, and of the reports among attributes. */
export function replicationRecordName(resource: string): string {
  return `${NAME}${resource}`;
}

/** True for an option that is a record: agents write it, and it sets nothing. */
export function isReplicationRecord(name: string): boolean {
  return name.startsWith(NAME);
}

/** True for the private attribute in which a copy reports: people are shown it. */
export function isReplicationReport(name: string): boolean {
  return name.startsWith(privateAttribute(NAME));
}

/** The record of a copy that is promoted: nobody else has its commits yet. */
export function promotedRecord(
  before: ReplicationRecord | undefined,
  promotion: {
    readonly node: string;
    readonly atMs: number;
    readonly since?: DataPosition;
    readonly lost?: bigint;
  },
): ReplicationRecord {
  const { since = before?.since, ...note } = promotion;
  const term = (before?.term ?? 0) + 1;
  return {
    revision: (before?.revision ?? 0) + 1,
    term,
    primary: promotion.node,
    ...(since ? { since } : {}),
    acknowledgement: PRIMARY_ALONE,
    promotions: [...(before?.promotions ?? []), { term, ...note }].slice(-PROMOTIONS_KEPT),
  };
}

/** The record as a text without quotes and signs of other languages. */
export function replicationRecordToText(record: ReplicationRecord): string {
  const { revision, term, primary, since, acknowledgement, promotions } = record;
  const notes = promotions.map(({ term: number, node, atMs, lost, keptIn }) => [
    `promotion-${number}`,
    [node, atMs, lost ?? '', encodeURIComponent(keptIn ?? '')].join(','),
  ]);
  return toWords({
    revision: String(revision),
    term: String(term),
    primary,
    wait: String(acknowledgement.count),
    among: acknowledgement.among.join(','),
    since: since && dataPositionToText(since),
    shutdown: record.shutdown,
    withinLagLimit: record.withinLagLimit?.join(',') || undefined,
    ...Object.fromEntries(notes),
  });
}

/** Undefined: the text is no record. */
export function replicationRecordFromText(text: string): ReplicationRecord | undefined {
  const words = fromWords(text);
  const { revision, term, wait, primary, among = '' } = words;
  const [number, termNumber, count] = [revision, term, wait].map((each) => Number(each || Number.NaN));
  if (!primary || !isCount(number) || !isCount(termNumber) || !isCount(count)) return undefined;
  const since = words.since === undefined ? undefined : dataPositionFromText(words.since);
  return {
    revision: number,
    term: termNumber,
    primary,
    ...(since ? { since } : {}),
    acknowledgement: { count, among: among.split(',').filter((each) => each !== '') },
    ...(words.shutdown === undefined ? {} : { shutdown: words.shutdown }),
    ...(words.withinLagLimit ? { withinLagLimit: words.withinLagLimit.split(',') } : {}),
    promotions: Object.entries(words).flatMap(([name, value]) => promotionFromText(name, value)),
  };
}

function promotionFromText(name: string, value: string): PromotionNote[] {
  const term = /^promotion-(\d+)$/.exec(name)?.[1];
  const [node = '', atMs = '', lost = '', keptIn = ''] = value.split(',');
  if (term === undefined || node === '' || !/^\d+$/.test(atMs)) return [];
  return [
    {
      term: Number(term),
      node,
      atMs: Number(atMs),
      ...(/^\d+$/.test(lost) ? { lost: BigInt(lost) } : {}),
      ...(keptIn === '' ? {} : { keptIn: decodeURIComponent(keptIn) }),
    },
  ];
}

function isCount(value: number | undefined): value is number {
  return Number.isSafeInteger(value) && (value ?? -1) >= 0;
}
