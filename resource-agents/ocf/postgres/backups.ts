import { resolve } from 'node:path';
import { AgentError } from '@holdfast/agent-sdk';
import { type BackupSurvey, pgbackrestIn } from '@holdfast/replication';
import type { RehearsalFacts } from '../../shared/database/rehearsal.ts';
import { allGroups, identityOf } from '../../shared/database/server-programs.ts';
import { readGap, writeGap } from './archive-duty.ts';
import { nextBackupMs, scheduleProblem } from './backup-schedule.ts';
import type { ClusterView } from './cluster-view.ts';
import { COPY_MS, readControl } from './data-files.ts';
import { isRunning, jobState, type Progress, startJob, stopJob } from './jobs.ts';
import { argumentOf, type Context } from './parameters.ts';
import { archiveCommandOf, backupsOf, isStanzaOf, Repository } from './pgbackrest.ts';
import { localEndpoint, query, type ServerStatus } from './server-status.ts';
import { readOrigin } from './staged-data.ts';

/** Looks into the repository of the argument `command`, or else of the server's own. @throws AgentError */
export async function surveyBackups(context: Context): Promise<BackupSurvey> {
  const problem = scheduleProblem(context);
  if (problem !== undefined) throw new AgentError(problem);
  const command = archiveCommandOf(context);
  const wanted = argumentOf(context, 'command') || command;
  if (!pgbackrestIn(wanted)) return { command, stanza: 'none', backups: 0 };
  const directory = argumentOf(context, 'repository');
  const identity = { ...(await identityOf(context)), ...(await allGroups(context)) };
  if (directory && (await context.run('test', ['-d', directory, '-a', '-w', directory], identity)).code !== 0)
    throw new AgentError(`${directory} is not a directory to which ${context.parameters.user} can write`);
  const found = await new Repository(context, wanted).stanza();
  const { system } = await readControl(context);
  const isOther =
    found.db?.length && !isStanzaOf(found, readOrigin(context.parameters.pgdata)?.previousSystem ?? '');
  const stanza = isStanzaOf(found, system) ? 'own' : isOther ? 'other' : 'none';
  return { command, stanza, backups: backupsOf(found, system).length };
}

/**
 * Makes the repository take this primary's WAL. It never takes a stanza from an unrelated database. @throws AgentError
 */
export async function prepareRepository(context: Context): Promise<void> {
  const repository = new Repository(context, argumentOf(context, 'command') || undefined);
  const stanza = await repository.stanza();
  if (isStanzaOf(stanza, (await readControl(context)).system)) return;
  const isSuccessor = isStanzaOf(stanza, readOrigin(context.parameters.pgdata)?.previousSystem ?? '');
  await repository.run(
    [...serverOptions(context), isSuccessor ? 'stanza-upgrade' : 'stanza-create'],
    context.remainingMs,
  );
}

/** The job `backup`. @throws AgentError */
export async function takeBackup(context: Context, progress: Progress): Promise<void> {
  const { backup_retention: retention } = context.parameters;
  await prepareRepository(context);
  // pgBackRest refuses a primary whose last checkpoint is on an earlier timeline, as after a promotion.
  await query(context, 'checkpoint', COPY_MS);
  progress('pgBackRest is copying the data');
  const kept = retention === undefined ? [] : [`--repo1-retention-full=${retention}`];
  await new Repository(context).run([
    ...serverOptions(context),
    ...kept,
    '--type=full',
    '--start-fast',
    'backup',
  ]);
}

/** Returns the options with which pgBackRest finds the running server. They override its configuration files. */
export function serverOptions(context: Context): string[] {
  const { port, socket } = localEndpoint(context);
  return [
    `--pg1-path=${resolve(context.parameters.pgdata)}`,
    `--pg1-port=${port}`,
    `--pg1-socket-path=${socket}`,
  ];
}

/** The pause after a failed backup, unless the next one is due earlier. */
const RETRY_MS = 15 * 60_000;

/**
 * Begins a backup in the primary's monitor when the repository's last one is older than the last scheduled time. A new
 * primary thus makes up what its predecessor has missed, and a new host needs no timer. A gap in the archive makes a
 * scheduled backup due at once.
 */
export async function beginBackupIfDue(
  context: Context,
  { node, record, reports }: ClusterView,
  { recovery, archiveCommand }: ServerStatus,
  { lastBackupAtMs }: RehearsalFacts,
): Promise<void> {
  if (recovery || record?.primary !== node || !pgbackrestIn(archiveCommand)) return;
  const gapAtMs = openGapMs(context, lastBackupAtMs);
  const state = jobState(context, 'backup');
  if (isRunning(state)) return;
  const failedAtMs = state?.problem === undefined ? undefined : state.atMs;
  // Another primary has taken a backup since then.
  if (failedAtMs !== undefined && (lastBackupAtMs ?? 0) > failedAtMs) return stopJob(context, 'backup');
  // After an upgrade, the commits may be waiting for a replica, which a backup would slow down.
  if (lastBackupAtMs === undefined && reports.some(({ role }) => role === 'building' || role === 'empty'))
    return;
  const nextMs = nextBackupMs(context, Math.max(lastBackupAtMs ?? 0, state?.atMs ?? 0));
  if (nextMs === undefined || context.meta('hands_off') === 'true') return;
  const dueMs = gapAtMs !== undefined && gapAtMs > (state?.atMs ?? 0) ? 0 : nextMs;
  if (Date.now() < Math.min(dueMs, (failedAtMs ?? Infinity) + RETRY_MS)) return;
  await stopJob(context, 'backup');
  await startJob(context, 'backup', 'scheduled');
}

/** Returns when a gap in the archive was found, and forgets that once there is a later backup. */
function openGapMs({ parameters }: Context, lastBackupAtMs = 0): number | undefined {
  const atMs = readGap(parameters.pgdata);
  if (atMs === undefined || lastBackupAtMs <= atMs) return atMs;
  writeGap(parameters.pgdata, undefined);
  return undefined;
}
