import { type AgentState, ReplicationBoard, type replication } from '@holdfast/agent-sdk';
import { diskFullReason, hasAmpleSpace } from '../database/disk-space.ts';
import { neverPromotedOf, refreshNeverPromoted } from '../database/never-promoted.ts';
import { replacedProgram } from '../database/replaced-program.ts';
import type { Context } from './flavor.ts';
import { missingFilesReason } from './missing-files.ts';
import { OpenSession } from './open-session.ts';
import { readReplicationState } from './replication-state.ts';
import { isRecovering, readVerbatimOptions, serverProcess } from './server.ts';
import type { ReplicationState } from './server-state.ts';
import { clientSessions } from './sessions.ts';
import { volumesOf } from './volumes.ts';

/*
 * A full monitor starts some twenty programs. Most monitors of the resident process therefore only
 * compare the server's state and the nodes' reports with those at the last full monitors. While all are healthy and
 * unchanged, another would do nothing.
 */

/** The longest time between two full monitors. */
const FULL_CHECK_MS = 60_000;
/** The time after which the login, the options and the constraints are checked, and the report is renewed. */
const SESSION_MS = 15_000;
/** Number of full monitors in a row that must have met the same state. */
const STEADY_CHECKS = 2;

interface Observer {
  readonly session: OpenSession;
  readonly options: string;
  readonly openedMs: number;
}

const observers = new Map<string, Observer>();
const fullChecks = new Map<
  string,
  { readonly appearance: string; readonly repeats: number; readonly atMs: number }
>();

/** Returns the state of an idle instance, or undefined if a full monitor must follow. */
export async function idleState(context: Context): Promise<AgentState | undefined> {
  const key = `${context.runFolder} ${context.instance}`;
  const last = fullChecks.get(key);
  fullChecks.delete(key);
  const atMs = performance.now();
  const isRenewal = atMs - (observers.get(key)?.openedMs ?? -SESSION_MS) >= SESSION_MS;
  if (isRenewal) closeObserver(key);
  const seen = await observe(context, key).catch(() => closeObserver(key));
  if (!seen) return undefined;
  const { appearance, own } = seen;
  const repeats = last?.appearance === appearance ? last.repeats : 0;
  if (!last || repeats < STEADY_CHECKS || atMs - last.atMs >= FULL_CHECK_MS) {
    fullChecks.set(key, { appearance, repeats: repeats + 1, atMs });
    return undefined;
  }
  if (isRenewal) await new ReplicationBoard(context).report({ ...own, atMs: Date.now() });
  fullChecks.set(key, last);
  return own.role === 'primary' ? 'promoted' : 'running';
}

/** Ends the session of the monitors. */
export function stopObserving({ runFolder, instance }: Context): void {
  closeObserver(`${runFolder} ${instance}`);
}

function closeObserver(key: string): undefined {
  observers.get(key)?.session.close();
  observers.delete(key);
}

/** Describes the instance and its peers. Returns undefined if there may be work to do. */
async function observe(
  context: Context,
  key: string,
): Promise<{ appearance: string; own: replication.CopyReport } | undefined> {
  const pid = serverProcess(context).find()?.pid;
  if (pid === undefined || isRecovering(context)) return closeObserver(key);
  const reports = await new ReplicationBoard(context).reports();
  const own = reports.find(({ node }) => node === context.nodeName);
  if (!own || !reports.every(isHealthy)) return closeObserver(key);
  const { session, options } = observers.get(key) ?? (await openObserver(context, key));
  const { clients, active, is_full } = await session.query(`
    select coalesce(sum(${clientSessions(context)}), 0) as clients,
      coalesce(sum(time > 0 and command in ('Query', 'Execute', 'Killed') and user <> 'system user'), 0) as active,
      coalesce(sum(user not in ('system user', 'event_scheduler')), 0) >= @@global.max_connections as is_full
    from information_schema.processlist`);
  // The full monitor may need this very connection.
  if (is_full !== '0') return closeObserver(key);
  const state = await readReplicationState(session);
  if (active !== '0' || !isSettled(context, state, own, reports)) return undefined;
  const volumes = volumesOf(context);
  const storage = [missingFilesReason(context), diskFullReason(...volumes), hasAmpleSpace(...volumes)];
  const peers = reports.map((each) => ({ ...each, atMs: 0, freeBytes: 0, dataBytes: 0 }));
  const all = [
    pid,
    replacedProgram(pid),
    state,
    clients,
    peers,
    storage,
    options,
    neverPromotedOf(context),
    context.parameters,
  ];
  return { own, appearance: JSON.stringify(all, (_, each) => (typeof each === 'bigint' ? `${each}` : each)) };
}

async function openObserver(context: Context, key: string): Promise<Observer> {
  const [options] = await Promise.all([readVerbatimOptions(context), refreshNeverPromoted(context)]);
  const observer = { session: new OpenSession(context), options, openedMs: performance.now() };
  observers.set(key, observer);
  return observer;
}

function isHealthy(report: replication.CopyReport): boolean {
  const { role, upstream, trouble, neverPromoted, refusedBy, obstacles = [] } = report;
  const isFollowing = role === 'replica' && upstream !== undefined;
  if (isFollowing && neverPromoted) return true;
  const isClear = trouble === undefined && !report.incomplete && !refusedBy && obstacles.length === 0;
  return isClear && (role === 'primary' || isFollowing);
}

function isSettled(
  context: Context,
  state: ReplicationState,
  own: replication.CopyReport,
  reports: readonly replication.CopyReport[],
): boolean {
  const relied = reports.filter(({ role, neverPromoted }) => role === 'replica' && !neverPromoted);
  const isProtected =
    context.parameters.synchronous === 'off' || relied.every(({ sync }) => sync === 'waits');
  const isInRole =
    own.role === 'primary' ? state.isWritable : !state.isWritable && state.upstream?.isConnected;
  return (
    isProtected && isInRole === true && state.waiting === 0 && reports.some(({ role }) => role === 'primary')
  );
}
