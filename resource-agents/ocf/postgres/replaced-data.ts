import { existsSync, realpathSync, renameSync } from 'node:fs';
import { dirname } from 'node:path';
import type { replication } from '@holdfast/agent-sdk';
import { syncDirectorySync } from '@holdfast/store/files';
import { directoryState } from '../../shared/database/new-database.ts';
import { stopPostgres } from '../../shared/database/stop-postgres.ts';
import { postmasterPid } from '../../shared/processes/server-processes.ts';
import { type ClusterView, connectionTo, noteInHistory } from './cluster-view.ts';
import { readControl, shutdownId } from './data-files.ts';
import { STOP_TIMEOUT_MS } from './isolated-replay.ts';
import type { Context } from './parameters.ts';
import { checkRebuild } from './rehearsal-facts.ts';
import { replicationError } from './remote-primary.ts';
import { noteReplacement } from './restore-target.ts';
import { clearRestoreMark, isRestorePending } from './restored-replica.ts';
import { dropHalfRewound, setDataAside } from './rewind.ts';
import { positionOf, type ServerStatus } from './server-status.ts';
import { readOrigin, stagedDirectory } from './staged-data.ts';
import { clearWaiting } from './stopped-primary.ts';

/*
 * A restore or an upgrade takes effect in one transaction, which makes the replication record name the staged data.
 * Every instance then follows the record by itself, whatever has become of the command and whenever its node returns.
 */

const IF_LOST = 'if it is lost, put this node in standby and repeat the command';

/** With `wait`, the reason why the instance must stay down. Without, its data has changed. */
type Outcome = { readonly wait?: string };

/** Returns true if a running standby must stop, because the record names other data than its own. */
export function runsReplacedData(context: Context, view: ClusterView, facts: ServerStatus): boolean {
  const { record } = view;
  if (!facts.recovery || !record || context.meta('hands_off') === 'true') return false;
  if (hasStagedData(context, view)) return true;
  const timeline = record.superseded && positionOf(context, facts)?.[facts.system]?.branches.at(-1)?.name;
  return timeline !== undefined && isSuperseded(context, record, { ...facts, timeline: Number(timeline) });
}

/** Takes the next step towards the data that the record names. Returns undefined if none is due. @throws AgentError */
export async function followReplacement(context: Context, view: ClusterView): Promise<Outcome | undefined> {
  const { record, node, primary } = view;
  if (!record?.unfinished && !record?.superseded) return undefined;
  if (hasStagedData(context, view)) return install(context, view);
  const { pgdata } = context.parameters;
  const control =
    directoryState(pgdata) === 'database' ? await readControl(context).catch(() => undefined) : undefined;
  // Started as a standby, the former primary's data would lose its unlogged tables.
  if (record.unfinished && record.primary === node && (!control || shutdownId(control) !== record.shutdown))
    return { wait: `the data of an unfinished db command is not in ${pgdata}; ${IF_LOST}` };
  if (!control || !isSuperseded(context, record, control)) return undefined;
  if (postmasterPid(pgdata) !== undefined) await stopPostgres(context, STOP_TIMEOUT_MS);
  await view.board.setPromotionScore(undefined);
  if (!primary)
    return { wait: `this data precedes a restore, and is kept until ${record.primary} is the primary` };
  // The restored primary may not have the present password yet.
  const refusal = await replicationError(context, connectionTo(context, view, primary.node));
  if (refusal !== undefined) return { wait: refusal };
  await checkRebuild(context, view, 'requested');
  await noteInHistory(context, `moved the data from before the restore to ${setDataAside(context)}`);
  await view.board.report({ role: 'empty', atMs: Date.now() });
  return {};
}

function hasStagedData(context: Context, { record, node }: ClusterView): boolean {
  if (record?.primary !== node || record.unfinished === undefined || record.shutdown === undefined)
    return false;
  return readOrigin(stagedDirectory(context))?.shutdown === record.shutdown;
}

/** Each step is a rename, and the staged directory goes last, so an interrupted call is simply repeated. */
async function install(context: Context, { board }: ClusterView): Promise<Outcome> {
  const { pgdata } = context.parameters;
  const staged = stagedDirectory(context);
  clearWaiting(context);
  await stopPostgres(context, STOP_TIMEOUT_MS);
  await noteReplacement(context, staged);
  const aside =
    dropHalfRewound(context) ?? (directoryState(pgdata) === 'empty' ? undefined : setDataAside(context));
  clearRestoreMark(context);
  renameSync(staged, existsSync(pgdata) ? realpathSync(pgdata) : pgdata);
  syncDirectorySync(dirname(staged));
  if (aside !== undefined) await noteInHistory(context, `moved the data from before the restore to ${aside}`);
  await board.report({ role: 'stopped', atMs: Date.now(), recovering: true });
  return {};
}

function isSuperseded(
  context: Context,
  { superseded }: replication.ReplicationRecord,
  { system, timeline }: { readonly system: string; readonly timeline: number },
): boolean {
  // A new replica from an older backup is on its way to the new timeline.
  if (superseded?.stream !== system || isRestorePending(context)) return false;
  return timeline <= (superseded.lastBranch ?? Infinity);
}
