import { type DataPosition, dataPositionFromText, dataPositionToText } from './data-position.ts';
import { type MemberView, memberViewFromText, memberViewToText } from './member-view.ts';
import { fromWords, toWords } from './words.ts';

/**
 * State of a copy: `primary` takes writes; `replica` follows or could; `building` gets its data from another copy;
 * `stopped` has data and no server, so that it acknowledges nothing; `empty` has no data.
 */
export type CopyRole = 'primary' | 'replica' | 'building' | 'stopped' | 'empty';
const ROLES: readonly CopyRole[] = ['primary', 'replica', 'building', 'stopped', 'empty'];

/** One copy of a replicated database in its own words. */
export interface CopyReport {
  /** Machine of the copy, as the cluster calls it. */
  readonly node: string;
  readonly role: CopyRole;
  /** Absent: it has no data, or cannot tell. */
  readonly position?: DataPosition;
  /** The same as the database's own tools print it. */
  readonly shown?: string;
  /** Unit of positions and of `lag`. @default `bytes` */
  readonly unit?: 'bytes' | 'transactions';
  /** Address at which other copies and tools reach its server. */
  readonly address?: string;
  /** Machine of the copy that it follows at the moment. */
  readonly upstream?: string;
  /** Amount of its upstream's changes that it had not applied when it was last told how far that is. */
  readonly lag?: bigint;
  /** Age of the newest change that it has applied, where there are newer ones; else 0. Milliseconds. */
  readonly lagMs?: number;
  /** `waits`: the primary waits for it before it acknowledges a commit; `follows`: it does not. */
  readonly sync?: 'waits' | 'follows';
  /** Time of the report by the clock of its machine. Epoch milliseconds. */
  readonly atMs: number;
  /**
   * The stream had been cut before `position` was read, and stays so while the record has this revision: only such
   * reports count for a promotion.
   */
  readonly cutAt?: number;
  /** It may have lost commits that it acknowledged, so its position proves nothing about what the primary had. */
  readonly incomplete?: true;
  /** It does not apply the changes that it has, so it cannot be promoted. */
  readonly stalled?: true;
  /** Identifies the run of its replication for which the report holds; the agent chooses the text. */
  readonly session?: string;
  /** Settings that take effect at the next start of its server, as `NAME=VALUE`, or `NAME` if the value is secret. */
  readonly pendingRestart?: readonly string[];
  /** A pending setting is lower than the running one, and the primary has to take it before its replicas can. */
  readonly primaryFirst?: true;
  /** Names of the replication slots that its server keeps for other members. */
  readonly slots?: readonly string[];
  /** Names of the primary's logical replication slots that the replicas are to synchronize. */
  readonly failoverSlots?: readonly string[];
  /** Present if the database elects its own primary: the cluster neither promotes nor demotes it. */
  readonly replicaSet?: MemberView;
  /** Reason why the copy does not follow, for people. */
  readonly trouble?: string;
}

/** A report as an attribute of its node holds it. */
export function copyReportToText(report: CopyReport): string {
  const { role, position, shown, unit, address, upstream, lag, lagMs, sync, atMs, cutAt, trouble } = report;
  return toWords({
    role,
    position: position && dataPositionToText(position),
    shown,
    unit: unit === 'bytes' ? undefined : unit,
    address,
    upstream,
    lag: lag?.toString(),
    lagMs: lagMs?.toString(),
    sync,
    atMs: String(atMs),
    cutAt: cutAt?.toString(),
    incomplete: report.incomplete && '1',
    stalled: report.stalled && '1',
    session: report.session,
    pendingRestart: report.pendingRestart?.join('\n') || undefined,
    primaryFirst: report.primaryFirst && '1',
    slots: report.slots?.join(',') || undefined,
    failoverSlots: report.failoverSlots?.join(',') || undefined,
    replicaSet: report.replicaSet && memberViewToText(report.replicaSet),
    trouble,
  });
}

/** Undefined: the text is no report. */
export function copyReportFromText(node: string, text: string): CopyReport | undefined {
  const { position, shown, unit, address, upstream, lag, lagMs, sync, atMs, cutAt, trouble, ...words } =
    fromWords(text);
  const role = ROLES.find((each) => each === words.role);
  if (!role || !isCount(atMs)) return undefined;
  const read = position === undefined ? undefined : dataPositionFromText(position);
  const replicaSet = memberViewFromText(words.replicaSet ?? '');
  return {
    node,
    role,
    atMs: Number(atMs),
    ...(read ? { position: read } : {}),
    ...(shown === undefined ? {} : { shown }),
    ...(unit === 'transactions' ? { unit } : {}),
    ...(address === undefined ? {} : { address }),
    ...(upstream === undefined ? {} : { upstream }),
    ...(isCount(lag) ? { lag: BigInt(lag) } : {}),
    ...(isCount(lagMs) ? { lagMs: Number(lagMs) } : {}),
    ...(sync === 'waits' || sync === 'follows' ? { sync } : {}),
    ...(isCount(cutAt) ? { cutAt: Number(cutAt) } : {}),
    ...(words.incomplete === '1' ? { incomplete: true } : {}),
    ...(words.stalled === '1' ? { stalled: true } : {}),
    ...(words.session === undefined ? {} : { session: words.session }),
    ...(words.pendingRestart ? { pendingRestart: words.pendingRestart.split('\n') } : {}),
    ...(words.primaryFirst === '1' ? { primaryFirst: true } : {}),
    ...(words.slots ? { slots: words.slots.split(',') } : {}),
    ...(words.failoverSlots ? { failoverSlots: words.failoverSlots.split(',') } : {}),
    ...(replicaSet ? { replicaSet } : {}),
    ...(trouble === undefined ? {} : { trouble }),
  };
}

function isCount(text: string | undefined): text is string {
  return text !== undefined && /^\d+$/.test(text);
}
