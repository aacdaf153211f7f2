import { existsSync, lstatSync, mkdirSync, readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { AgentError, type replication } from '@holdfast/agent-sdk';
import { freeBytes } from '../../shared/database/disk-space.ts';
import { siblingNames, siblingPath } from '../../shared/database/set-aside.ts';
import { type ClusterView, noteInHistory } from './cluster-view.ts';
import { type ControlData, copyOver, readControl, scanWal } from './data-files.ts';
import type { Context } from './parameters.ts';
import { isStandby } from './server-status.ts';
import { memberSlotsOnDisk } from './slot-names.ts';
import { configuredValue } from './start-server.ts';
import {
  formatLsn,
  historyName,
  newestTimeline,
  parseLsn,
  segmentName,
  timelineHistory,
} from './wal-position.ts';

const ATTEMPTS = 5;
/** Timeout in milliseconds for scanning the lost WAL, which can be large with asynchronous replication. */
const READ_MS = 10 * 60_000;
/** Maximum number of saved sets of lost WAL. To keep more, the operator must move them elsewhere. */
const MAX_KEPT = 10;

/** The part of a stopped server's WAL that is not in the primary's history. */
export interface DivergedWal {
  /** Undefined if the two histories have nothing in common. `last` is undefined if the WAL cannot be read. */
  readonly range?: {
    readonly timeline: number;
    readonly fork: bigint;
    readonly end: bigint;
    readonly first: string;
    readonly last: string | undefined;
  };
  /** Its size, or 0 if it contains no commit. */
  readonly bytes: bigint;
  /** The term of the promotion that has lost the commits. Undefined if no client was told of them. */
  readonly lostIn?: number | undefined;
  /** Whether it has commits that a lossless promotion cannot have left behind. */
  readonly isUnexplained: boolean;
}

/** Compares the stopped server's history with the primary's. Returns undefined if they do not fork. */
export async function divergedWal(context: Context, view: ClusterView): Promise<DivergedWal | undefined> {
  const control = await readControl(context);
  return compareWal(context, view, control, view.primary?.position?.[control.system]?.branches ?? []);
}

/** Returns true if a stopped standby's files contain changes that a later promotion has left behind. */
export async function hasReplayedPastFork(context: Context, view: ClusterView): Promise<boolean> {
  const { system, timeline, checkpoint, replayed } = await readControl(context);
  const own = timelineHistory(context.parameters.pgdata, timeline) ?? [];
  const { fork, later = 0 } = forkOf(own, promotedHistory(view, system)) ?? {};
  return fork !== undefined && later > 0 && (parseLsn(replayed) > fork || parseLsn(checkpoint) >= fork);
}

/**
 * Returns true if a stopped standby has missed a promotion that lost commits, and reads from an archive. The former
 * primary may have archived them, and PostgreSQL replays them unless the archive also has the new timeline.
 */
export async function mayRestoreLostWal(context: Context, view: ClusterView): Promise<boolean> {
  const { pgdata } = context.parameters;
  const { system, timeline } = await readControl(context);
  const { later = 0 } = forkOf(timelineHistory(pgdata, timeline) ?? [], promotedHistory(view, system)) ?? {};
  if (later === 0 || !view.record?.promotions.slice(-later).some(({ lost }) => lost !== 0n)) return false;
  // A standby that has the history of the newest timeline has followed it, whatever its control file says.
  if (newestTimeline(pgdata) >= Number(promotedHistory(view, system).at(-1)?.name)) return false;
  return (await configuredValue(context, 'restore_command')) !== '';
}

/** The archive has the new timeline even while the primary is down. */
function promotedHistory(
  { primary, record }: ClusterView,
  system: string,
): readonly replication.HistoryBranch[] {
  return (primary?.position ?? record?.since)?.[system]?.branches ?? [];
}

/**
 * Finds the WAL that a stopped standby has, or may have, after a fork. A start skips that WAL if the archive has
 * the first segment of the new timeline, and otherwise replays it. Neither causes an error.
 */
export async function walPastFork(context: Context, view: ClusterView): Promise<DivergedWal[]> {
  const { pgdata } = context.parameters;
  const control = await readControl(context);
  const theirs = promotedHistory(view, control.system);
  const found: DivergedWal[] = [];
  // The control file of a crashed standby may not show the last timelines that it has received.
  for (let timeline = control.timeline; timeline < Number(theirs.at(-1)?.name); timeline++) {
    const fork = forkOf(timelineHistory(pgdata, timeline) ?? [], theirs)?.fork;
    if (fork === undefined) continue;
    // pg_waldump would wait 5 s for a segment that a lagging standby has not received.
    const name = historyName(timeline).replace('.history', segmentName(fork, BigInt(control.segment)));
    if (!existsSync(join(pgdata, 'pg_wal', name))) continue;
    const wal = await compareWal(context, view, { ...control, timeline }, theirs);
    if (wal?.range && (wal.range.last === undefined || wal.range.end > fork)) found.push(wal);
  }
  return found;
}

async function compareWal(
  context: Context,
  { node, record }: ClusterView,
  { timeline, segment, checkpoint }: ControlData,
  theirs: readonly replication.HistoryBranch[],
): Promise<DivergedWal | undefined> {
  const own = timelineHistory(context.parameters.pgdata, timeline) ?? [];
  const promotions = record?.promotions ?? [];
  const { fork, later } = forkOf(own, theirs) ?? {};
  if (later === undefined) return { bytes: 0n, isUnexplained: false };
  if (fork === undefined) return undefined;
  const { end, commits } = await scanWal(context, { from: formatLsn(fork), timeline, segment }, READ_MS);
  // WAL that has been removed or cannot be read may contain commits.
  const isRead = commits !== undefined && end >= parseLsn(checkpoint);
  const size = BigInt(segment);
  const bytes = isRead
    ? commits === 0
      ? 0n
      : end - fork
    : [end - fork, parseLsn(checkpoint) - fork, 1n].reduce((a, b) => (a > b ? a : b));
  // The last record may continue in the next segment.
  const range = {
    timeline,
    fork,
    end,
    first: segmentName(fork, size),
    last: isRead ? segmentName(end + size, size) : undefined,
  };
  // Data that predates the first promotion has no slots of the agent, and all of its commits were acknowledged.
  const wasMember = memberSlotsOnDisk(context).length > 0;
  // A server that left the primary's current timeline was promoted by hand, and waited for no standby.
  if (later === 0)
    return {
      range,
      bytes,
      lostIn: bytes > 0n ? record?.term : undefined,
      isUnexplained: bytes > 0n && !wasMember,
    };
  // Each of the primary's later timelines stands for one promotion.
  const wasPrimary =
    promotions.slice(-later - 1).some((each) => each.node === node) || (wasMember && !isStandby(context));
  const isOwnTimeline = theirs.every(
    ({ name, from }) => name !== String(timeline) || from !== own.at(-1)?.from,
  );
  const lossy = promotions.slice(-later).find(({ lost }) => lost !== 0n);
  const lostIn = lossy?.term ?? (isOwnTimeline ? record?.term : undefined);
  // Only the primary that a promotion replaced can prove that it lost nothing.
  const isProof = promotions.some((each) => each.node === node && each.term + 1 === lossy?.term);
  return {
    range,
    bytes,
    lostIn: bytes > 0n || isProof ? lostIn : undefined,
    isUnexplained: bytes > 0n && !lossy && !wasPrimary,
  };
}

/** Saves diverged WAL that contains commits, for inspection with `pg_waldump`, and adds any loss to the record. */
export async function keepDivergedWal(
  context: Context,
  { board, node }: ClusterView,
  { range, bytes, lostIn }: DivergedWal,
): Promise<void> {
  if (!range) return;
  const kind = lostIn === undefined ? 'unacknowledged' : 'lost';
  const kept = siblingPath(
    context.parameters.pgdata,
    `${kind}-${range.timeline}-${formatLsn(range.fork).replace('/', '-')}`,
  );
  if (bytes > 0n) {
    // Ordinary failovers leave unacknowledged commits, so only their size is limited, not their number.
    if (kind === 'lost') checkLimit(context.parameters.pgdata, kept);
    checkSpace(context.parameters.pgdata, kept);
    await saveWal(context, kept, range);
    await noteInHistory(context, `saved WAL with ${kind} commits in ${kept}`);
  }
  for (let attempt = 1; lostIn !== undefined && attempt <= ATTEMPTS; attempt++) {
    const record = await board.readRecord();
    const note = record?.promotions.find(({ term }) => term === lostIn);
    const places = note?.keptIn?.split(' ') ?? [];
    // Skip a loss that is already recorded, as happens when an interrupted rewind is restarted.
    if (!record || !note || places.includes(`${node}:${kept}`)) return;
    const keptIn = bytes > 0n ? { keptIn: [...places, `${node}:${kept}`].join(' ') } : {};
    const updated = { ...note, lost: (note.lost ?? 0n) + bytes, ...keptIn };
    const promotions = record.promotions.map((each) => (each === note ? updated : each));
    if (await board.writeRecord(record, { ...record, revision: record.revision + 1, promotions })) return;
  }
}

/**
 * Returns the LSN at which two timeline histories fork, if they differ, and the number of timelines that only `others`
 * has. Returns undefined if they are unrelated.
 */
function forkOf(
  own: readonly replication.HistoryBranch[],
  others: readonly replication.HistoryBranch[],
): { readonly fork: bigint | undefined; readonly later: number } | undefined {
  const at = own.findLastIndex(({ name, from }) =>
    others.some((each) => each.name === name && each.from === from),
  );
  if (at < 0) return undefined;
  const common = others.findIndex(({ name }) => name === own[at]?.name);
  const ends = [own[at + 1]?.from, others[common + 1]?.from].filter((each) => each !== undefined);
  const fork = ends.length === 0 ? undefined : ends.reduce((a, b) => (a < b ? a : b));
  return { fork, later: others.length - common - 1 };
}

function checkLimit(pgdata: string, destination: string): void {
  const known = siblingNames(pgdata, 'lost-').filter((name) => name !== basename(destination));
  if (known.length >= MAX_KEPT)
    throw new AgentError(
      `${dirname(destination)} already contains ${known.length} directories of lost WAL (*.lost-*): ` +
        'inspect them, then remove them',
    );
}

/** Refuses to save more WAL rather than delete any: a session with `synchronous_commit=local` was told of its commits. */
function checkSpace(pgdata: string, destination: string): void {
  const parent = dirname(destination);
  const bytes = siblingNames(pgdata, 'unacknowledged-')
    .filter((name) => name !== basename(destination) && lstatSync(join(parent, name)).isDirectory())
    .flatMap((name) =>
      readdirSync(join(parent, name)).map((file) => lstatSync(join(parent, name, file)).size),
    )
    .reduce((sum, size) => sum + size, 0);
  if (bytes > freeBytes(parent))
    throw new AgentError(
      `the saved WAL in ${parent} (*.unacknowledged-*) takes more space than is free: inspect it, then remove it`,
    );
}

async function saveWal(
  context: Context,
  destination: string,
  { first, last }: NonNullable<DivergedWal['range']>,
): Promise<void> {
  const wal = join(context.parameters.pgdata, 'pg_wal');
  const names = readdirSync(wal).filter((name) => {
    const segment = /^[0-9A-F]{8}([0-9A-F]{16})/.exec(name)?.[1];
    return segment !== undefined && segment >= first && segment <= (last ?? segment);
  });
  mkdirSync(destination, { recursive: true, mode: 0o700 });
  for (const name of names) copyOver(join(wal, name), join(destination, name));
  // The copy must be on disk before the rewind removes the original.
  await context.runChecked('sync', [...names, '.', '..'], { cwd: destination, timeoutMs: READ_MS });
}
