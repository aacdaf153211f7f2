import { AgentError, replication } from '@holdfast/agent-sdk';
import { hasProof, isProofValid } from './completeness.ts';
import { isEmpty } from './data-directory.ts';
import { filterReason, isReportedFiltered } from './filters.ts';
import type { Context, SqlClient } from './flavor.ts';
import type { Instance } from './instance.ts';
import { isVerified, mayUndo } from './lineage.ts';
import { readLocalTransactions } from './local-transactions.ts';
import { isReportedMissing } from './missing-files.ts';
import { drainRelayLog, isCatchingUp, readReplicationState } from './replication-state.ts';
import type { ReplicationState } from './server-state.ts';
import { applyRelayLog } from './sessions.ts';
import { RefusedError, Sql } from './sql.ts';

type CopyReport = replication.CopyReport;

/** Milliseconds of a promotion or demotion reserved for the steps after waiting for replicas. */
export const RESERVE_MS = 15_000;
/** Milliseconds to wait for a replica's next monitor to publish a report. */
const REPORT_MS = 15_000;
/** Milliseconds that a promotion waits for a relay log. The monitors await the rest, and show its progress. */
const APPLY_MS = 8000;

/** Stops replication on all reachable replicas and returns their final positions. */
export async function collectFinalPositions(
  context: Context,
  { board, sql, addresses }: Instance,
  record: replication.ReplicationRecord | undefined,
  states: Map<string, ReplicationState>,
): Promise<CopyReport[]> {
  const cutAt = record?.revision ?? 0;
  const reports = await board.reports();
  // Pacemaker, which passes no tolerance, would count a deferred promotion as a failure.
  const limitMs = context.meta('tolerance') === undefined ? Number.POSITIVE_INFINITY : APPLY_MS;
  const endMs = performance.now() + Math.min(limitMs, context.remainingMs - RESERVE_MS);
  const proofs = new Map(reports.map(({ node, session }) => [node, session]));
  let applied: Promise<ReplicationState> | undefined;
  const ownState = () => {
    applied ??= applyRelayLog(context, sql, endMs - performance.now());
    return applied;
  };
  /** A replica need not be awaited if this one has applied everything that it has received. */
  const isCovered = async (state: ReplicationState) =>
    context.flavor.includes([(await ownState()).gtid], state.upstream?.received ?? '');
  const stateOf = async (node: string, other: SqlClient) => {
    // Only its own monitor can take back such transactions, and only until its replication is stopped.
    const prepare = async (state: ReplicationState) => {
      if (!mayUndo(context, state)) return state;
      const renewed = await nextReport(context, board, node, cutAt);
      if (renewed?.session !== undefined) proofs.set(node, renewed.session);
      return readReplicationState(other);
    };
    const state = await drainRelayLog(other, 0, { prepare });
    return !isCatchingUp(state) || (await isCovered(state))
      ? state
      : drainRelayLog(other, endMs - performance.now());
  };
  const results = reports.map(async (report): Promise<CopyReport> => {
    const { node, role } = report;
    const isOwn = node === context.nodeName;
    if (isOwn && isEmpty(context)) return { node, role: 'empty', atMs: Date.now(), cutAt };
    const address = await addresses.of(node);
    if (!isOwn && role !== 'replica') return report;
    try {
      // Do not fall back to the replica's last report, because the replica may have received more since.
      if (!isOwn && address === undefined) throw new AgentError('the node has not published its address');
      const state = await (isOwn ? ownState() : stateOf(node, new Sql(context, address)));
      if (state.unapplied > 0n && !(await isCovered(state))) {
        // A replica that its own monitor has given up, as for a full disk, may never finish.
        if (isCatchingUp(state) && !report.stalled) return { node, role, atMs: report.atMs, applying: true };
        throw new AgentError(`the replica has not applied its relay log: ${state.upstream?.problem}`);
      }
      const isFiltered = isOwn
        ? filterReason(context, state) !== undefined
        : isReportedFiltered(report) || (state.upstream !== undefined && state.filters.length > 0);
      if (isFiltered || isReportedMissing(report)) return { node, role, atMs: report.atMs, stalled: true };
      const { position } = state;
      if (state.unapplied > 0n && !isCatchingUp(state))
        return { node, role, position, atMs: Date.now(), cutAt, incomplete: true, stalled: true };
      states.set(node, state);
      const isComplete = isOwn ? hasProof(context, state) : isProofValid(proofs.get(node), state);
      return {
        node,
        role: 'replica',
        position,
        atMs: Date.now(),
        cutAt,
        ...(report.neverPromoted && !isOwn ? { neverPromoted: true } : {}),
        ...(isComplete ? {} : { incomplete: true }),
        ...(isVerified(state, record, report) ? { verified: true } : {}),
      };
    } catch (error) {
      const isRefused = !isOwn && error instanceof RefusedError;
      // The replication user does not exist before the first promotion, and no replica has had a primary to follow.
      if (isRefused && !record && report.cutAt === cutAt) return report;
      const own = isRefused && (await nextReport(context, board, node, cutAt));
      if (own) return own;
      // A replica that does not respond is reported without a position.
      context.log('warn', `cannot determine the GTID position of ${node}: ${(error as Error).message}`);
      return { node, role, atMs: report.atMs };
    }
  });
  return Promise.all(results);
}

/**
 * Returns the final positions as if every replica had the others' local transactions that have changed no data, such as
 * FLUSH PRIVILEGES. Only a primary can reconcile those, so they would otherwise keep the replicas diverged.
 */
export async function withEmptyTransactions(
  context: Context,
  { addresses }: Instance,
  record: replication.ReplicationRecord,
  {
    reports,
    states,
  }: { readonly reports: CopyReport[]; readonly states: ReadonlyMap<string, ReplicationState> },
): Promise<CopyReport[]> {
  const { flavor } = context;
  if (!flavor.positionWithEmpty) return reports;
  const localOf = async (node: string) => {
    if (node === context.nodeName) return readLocalTransactions(context);
    const address = await addresses.of(node);
    return address === undefined ? [] : readLocalTransactions(context, { node, address });
  };
  // The transactions of a replica that cannot be read still count.
  const local = await Promise.all([...states.keys()].map((node) => localOf(node).catch(() => [])));
  const empty = local.flat().flatMap(({ gtid, isEmpty }) => (isEmpty ? gtid : []));
  return reports.map((report) => {
    const state = states.get(report.node);
    // A replica that lacks a recorded transaction may be an old copy, whatever that transaction has done.
    if (!state || !report.position || replication.isOutdated(report.position, record)) return report;
    return { ...report, position: flavor.positionWithEmpty?.(state, empty) ?? report.position };
  });
}

/**
 * Waits for a replica's own monitor to stop replication and report. That monitor connects as the administrator, so it
 * needs neither a free connection nor the replication password. Returns undefined on timeout.
 */
async function nextReport(
  context: Context,
  board: Instance['board'],
  node: string,
  cutAt: number,
): Promise<CopyReport | undefined> {
  const read = async () => (await board.reports()).find((each) => each.node === node);
  const before = await read();
  let report: CopyReport | undefined;
  const hasArrived = await context.waitUntil(
    async () => {
      report = await read();
      return report?.cutAt === cutAt && report.atMs !== before?.atMs;
    },
    Math.min(REPORT_MS, context.remainingMs - RESERVE_MS),
  );
  return hasArrived ? report : undefined;
}
