import { type Acknowledgement, PRIMARY_ALONE } from './acknowledgement.ts';
import { type DataPosition, dataPositionFromText, dataPositionToText } from './data-position.ts';
import { decodeKeyValues, encodeKeyValues, percentDecoded } from './key-value-encoding.ts';

/** One past promotion and the data loss that it caused. */
export interface PromotionNote {
  readonly term: number;
  /** The node whose replica was promoted. */
  readonly node: string;
  /** Time of the promotion by that node's clock, in epoch milliseconds. */
  readonly atMs: number;
  /**
   * Amount of data that the previous primary had committed and the promoted replica lacks, in the unit of positions.
   * Absent until the previous primary returns, because only then is it known.
   */
  readonly lost?: bigint;
  /** Where the lost data was saved, as `NODE:PATH`. Without `lost`: the data that was given up. */
  readonly keptIn?: string;
}

/** The data of a database as it was before a restore. */
export interface SupersededData {
  /** The stream of its positions. */
  readonly stream: string;
  /** Its newest branch. Absent if the restored data has another stream, so that all branches are given up. */
  readonly lastBranch?: number;
  /** Identifies an interrupted restore, so that its repetition does not give up the commits since then. */
  readonly request: string;
}

/** The authoritative state of a replicated database. It is committed to the log before the database relies on it. */
export interface ReplicationRecord {
  /** Incremented on each write, so that a rollback of the record can be detected. */
  readonly revision: number;
  /** Incremented on each promotion. */
  readonly term: number;
  /** The node whose replica was promoted last. It has every acknowledged commit. */
  readonly primary: string;
  /** A position in the primary's history that the database has reached. Other or older data is never promoted. */
  readonly since?: DataPosition;
  /**
   * A position that the primary has reached without replicas, and that only its own data is compared with. It is
   * removed once a replica follows.
   */
  readonly alone?: DataPosition;
  readonly acknowledgement: Acknowledgement;
  /** False while the primary has the only copy that there has ever been. Absent if the agent has not recorded it. */
  readonly hasHadReplica?: boolean;
  /** Agent-defined identifier of the primary's clean shutdown. Cleared by the next promotion. */
  readonly shutdown?: string;
  /** Set if the primary had data at that shutdown which no replica has. Cleared by the next promotion. */
  readonly hasLocalData?: true;
  /** Nodes whose replicas the primary last saw within the failover lag limit. Cleared by a promotion. */
  readonly withinLagLimit?: readonly string[];
  /** The data that the last restore has given up. An instance that has such data moves it aside. */
  readonly superseded?: SupersededData;
  /** What a `db` command needs to complete or undo its work after an interruption. Cleared by the next promotion. */
  readonly unfinished?: string;
  /** The most recent promotions, newest last. */
  readonly promotions: readonly PromotionNote[];
}

const PROMOTIONS_KEPT = 5;

/** Returns the record after a promotion. No other replica has the new primary's commits yet. */
export function promotedRecord(
  before: ReplicationRecord | undefined,
  promotion: Omit<PromotionNote, 'term'> & Pick<ReplicationRecord, 'since' | 'hasHadReplica'>,
): ReplicationRecord {
  const { since = before?.since, hasHadReplica: hadAtFirst, ...note } = promotion;
  const known = before ? before.hasHadReplica : hadAtFirst;
  const hasMoved = before !== undefined && before.primary !== promotion.node;
  const term = (before?.term ?? 0) + 1;
  return {
    revision: (before?.revision ?? 0) + 1,
    term,
    primary: promotion.node,
    ...(since ? { since } : {}),
    acknowledgement: PRIMARY_ALONE,
    ...(known === undefined ? {} : { hasHadReplica: known || hasMoved }),
    ...(before?.superseded && { superseded: before.superseded }),
    promotions: [...(before?.promotions ?? []), { term, ...note }].slice(-PROMOTIONS_KEPT),
  };
}

/** Encodes a record as a string without quotes or other shell, XML or XPath metacharacters. */
export function replicationRecordToText(record: ReplicationRecord): string {
  const { revision, term, primary, since, acknowledgement, promotions, superseded } = record;
  const notes = promotions.map(({ term: number, node, atMs, lost, keptIn }) => [
    `promotion-${number}`,
    [node, atMs, lost ?? '', encodeURIComponent(keptIn?.toWellFormed() ?? '')].join(','),
  ]);
  return encodeKeyValues({
    revision: String(revision),
    term: String(term),
    primary,
    wait: String(acknowledgement.count),
    among: acknowledgement.among.join(','),
    since: since && dataPositionToText(since),
    alone: acknowledgement.count === 0 ? record.alone && dataPositionToText(record.alone) : undefined,
    replicated: record.hasHadReplica?.toString(),
    shutdown: record.shutdown,
    local: record.hasLocalData?.toString(),
    withinLagLimit: record.withinLagLimit?.join(',') || undefined,
    superseded: superseded && [superseded.stream, superseded.lastBranch ?? '', superseded.request].join(),
    unfinished: record.unfinished,
    ...Object.fromEntries(notes),
  });
}

/** Decodes a record. Returns undefined if any part is malformed, because a missing part could allow a promotion. */
export function replicationRecordFromText(text: string): ReplicationRecord | undefined {
  const fields = decodeKeyValues(text);
  const { revision, term, wait, primary, among = '' } = fields;
  const [number, termNumber, count] = [revision, term, wait].map((each) => Number(each || Number.NaN));
  if (!primary || !isCount(number) || !isCount(termNumber) || !isCount(count)) return undefined;
  const [since, alone] = [fields.since, fields.alone].map((each) =>
    each === undefined ? undefined : dataPositionFromText(each),
  );
  const [, stream, lastBranch, request = ''] = /^(\w+),(\d*),(\w+)$/.exec(fields.superseded ?? '') ?? [];
  if (fields.superseded && stream === undefined) return undefined;
  const notes = Object.entries(fields).filter(([name]) => name.startsWith('promotion-'));
  const promotions = notes.flatMap(([name, value]) => promotionFromText(name, value));
  if ((fields.since && !since) || (fields.alone && !alone) || promotions.length < notes.length)
    return undefined;
  return {
    revision: number,
    term: termNumber,
    primary,
    ...(since ? { since } : {}),
    ...(alone ? { alone } : {}),
    acknowledgement: { count, among: among.split(',').filter((each) => each !== '') },
    ...(fields.replicated === undefined ? {} : { hasHadReplica: fields.replicated !== 'false' }),
    ...(fields.shutdown === undefined ? {} : { shutdown: fields.shutdown }),
    ...(fields.local === 'true' ? { hasLocalData: true } : {}),
    ...(fields.withinLagLimit ? { withinLagLimit: fields.withinLagLimit.split(',') } : {}),
    ...(stream
      ? { superseded: { stream, ...(lastBranch && { lastBranch: Number(lastBranch) }), request } }
      : {}),
    ...(fields.unfinished ? { unfinished: fields.unfinished } : {}),
    promotions,
  };
}

/** Returns whether an option's value is neither a record nor the note with which a replica set marks its creation. */
export function isUnreadableRecord(text: string | undefined): boolean {
  return text !== undefined && !/^initiat(ed|or)=/.test(text) && !replicationRecordFromText(text);
}

function promotionFromText(name: string, value: string): PromotionNote[] {
  const term = /^promotion-(\d+)$/.exec(name)?.[1];
  const [node = '', atMs = '', lost = '', place = ''] = value.split(',');
  const keptIn = percentDecoded(place);
  if (term === undefined || node === '' || !/^\d{1,15}$/.test(atMs) || keptIn === undefined) return [];
  return [
    {
      term: Number(term),
      node,
      atMs: Number(atMs),
      ...(/^\d+$/.test(lost) ? { lost: BigInt(lost) } : {}),
      ...(keptIn === '' ? {} : { keptIn }),
    },
  ];
}

function isCount(value: number | undefined): value is number {
  return Number.isSafeInteger(value) && (value ?? -1) >= 0;
}
