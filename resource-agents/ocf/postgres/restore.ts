import { constants, existsSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError, ReplicationBoard, unlessAbsent } from '@holdfast/agent-sdk';
import { decodeKeyValues, type ReplicationRecord, type RestoredData } from '@holdfast/replication';
import { writeServerFile } from '../../shared/database/peers.ts';
import { configurationFile } from '../../shared/database/server-paths.ts';
import { versionOf } from '../../shared/database/server-programs.ts';
import { dataEntries, setAsideProblem } from '../../shared/database/set-aside.ts';
import { serverProcesses } from '../../shared/processes/server-processes.ts';
import { mark, readyFiles, writeDuty } from './archive-duty.ts';
import { changeSettings } from './auto-conf.ts';
import { serverOptions } from './backups.ts';
import { readControl, shutdownId } from './data-files.ts';
import { halfDroppedDatabase } from './half-dropped.ts';
import type { Progress } from './jobs.ts';
import { nextTimeline } from './new-timeline.ts';
import { argumentOf, type Context, withParameters } from './parameters.ts';
import { backupsOf, Repository } from './pgbackrest.ts';
import { MODEST, withPrivateServer } from './private-server.ts';
import { TARGETS } from './recovery-target.ts';
import { backupBefore, timelineAt } from './restore-target.ts';
import { carryOverLogins } from './roles.ts';
import { query } from './server-status.ts';
import {
  copyAsServer,
  directoryBytes,
  inWorkDirectory,
  makeServerDirectory,
  spaceProblem,
  stage,
  stagingProblem,
} from './staged-data.ts';
import { tablespaceLocations } from './tablespaces.ts';
import { historyName, timelineHistory } from './wal-position.ts';

/** The files that describe this host and the present cluster, and so are not taken from a backup. */
const PRESENT_FILES = ['postgresql.conf', 'pg_hba.conf', 'pg_ident.conf', 'holdfast-peers'];
const NEXT_TRANSACTION = 'select pg_snapshot_xmax(pg_current_snapshot())';
const ARCHIVE_WAIT_MS = 90_000;
/** Root would copy whatever a link points to into a file of the server's user. */
const UNLINKED = { encoding: 'utf8', flag: constants.O_RDONLY | constants.O_NOFOLLOW } as const;
const NO_TARGET = Object.fromEntries(TARGETS.map((name) => [name, undefined]));

/** The database that is being replaced. */
type Present = RestoredData['replaces'];

/**
 * Checks this node for a restore. With the argument `source`, returns what identifies the data in that directory.
 * @throws AgentError
 */
export async function checkRestore(context: Context): Promise<string | undefined> {
  const { pgdata } = context.parameters;
  const problem = stagingProblem(context) ?? setAsideProblem(pgdata);
  if (problem !== undefined) throw new AgentError(problem);
  const source = argumentOf(context, 'source');
  if (source === '') return undefined;
  const [series, own] = [versionOf(source), versionOf(pgdata)];
  const obstacle = [
    series === undefined && 'is not a data directory of PostgreSQL',
    own !== undefined &&
      series !== own &&
      `has data of PostgreSQL ${series}, and the database has version ${own}`,
    serverProcesses(source).length > 0 && 'has a running server: stop it',
    existsSync(join(source, 'recovery.signal')) &&
      'has a recovery that is not finished: finish it, and stop the server',
    hasTablespaces(source) && 'has a tablespace, which the command cannot copy',
  ].find((each) => each !== false);
  if (obstacle !== undefined) throw new AgentError(`${source} ${obstacle}`);
  return shutdownId(await readControl(withParameters(context, { pgdata: source })));
}

/** The job `restore`, which recovers a backup or a directory beside the present data. @throws AgentError */
export async function stageRestore(context: Context, progress: Progress): Promise<RestoredData> {
  const record = await new ReplicationBoard(context).readRecord();
  const present = presentIn(record);
  const { system } = present;
  return inWorkDirectory(context, async (work) => {
    const pgdata = join(work, 'new');
    const built = withParameters(context, { pgdata, config: configurationFile(context) });
    await makeServerDirectory(context, pgdata);
    const source = argumentOf(context, 'source');
    const timeline = await (source === ''
      ? fetchBackup(context, { work, present, progress })
      : copyDirectory(built, { source, progress }));
    await takePresentFiles(context, pgdata);
    const isSame = (await readControl(built)).system === system;
    const highest = isSame ? nextTimeline(present.timeline, system, [record?.since]) - 1 : 0;
    const { lastCommit, nextTransaction, hasOldLogins } = await recover(context, built, {
      timeline,
      highest,
      progress,
    });
    const staged = await stage(context, built, {
      previousSystem: system,
      previousTimeline: present.timeline,
    });
    const later = isSame
      ? Number(await query(context, NEXT_TRANSACTION).catch(() => 'unknown')) - nextTransaction
      : -1;
    return {
      ...staged,
      replaces: present,
      ...(lastCommit && { lastCommit }),
      ...(hasOldLogins && { hasOldLogins }),
      ...(later >= 0 && { laterTransactions: later }),
    };
  });
}

/** The data of an unfinished restore has never served, and only its node knows its timeline. */
function presentIn(record: ReplicationRecord | undefined): Present {
  const earlier = decodeKeyValues(record?.unfinished ?? '');
  if ('restore' in earlier) return { system: earlier.system ?? '', timeline: Number(earlier.timeline ?? 1) };
  const [system = '', { branches = [] } = {}] =
    Object.entries(record?.since ?? {}).find(([, each]) => each.branches.length > 0) ?? [];
  return { system, timeline: Number(branches.at(-1)?.name ?? 1) };
}

/** Has pgBackRest restore the backup that precedes the argument `time`. Returns the timeline to follow. */
async function fetchBackup(
  context: Context,
  {
    work,
    present,
    progress,
  }: { readonly work: string; readonly present: Present; readonly progress: Progress },
): Promise<number> {
  const repository = new Repository(context);
  const time = argumentOf(context, 'time');
  const timeMs = time === '' ? Infinity : Date.parse(time);
  const pgdata = join(work, 'new');
  progress('archiving the newest WAL');
  await archiveNewestWal(context, repository);
  await makeServerDirectory(context, join(work, 'pg_wal'));
  const timeline = await timelineAt(timeMs, present.timeline, async (each) => {
    const own = join(context.parameters.pgdata, 'pg_wal', historyName(each));
    // The archive lacks the history from before the first backup, and a data directory that of an abandoned branch.
    const text = unlessAbsent(() => readFileSync(own, UNLINKED)) ?? (await repository.history(each));
    writeServerFile(join(work, 'pg_wal'), historyName(each), text);
    return text;
  });
  const backups = backupsOf(await repository.stanza(), present.system);
  const backup = backupBefore(backups, timeMs, timelineHistory(work, timeline) ?? []);
  if (!backup) {
    const oldest = backups[0] && new Date((backups[0].timestamp.stop + 1) * 1000).toISOString();
    throw new AgentError(
      `no backup of this major version precedes that time${oldest ? `; the oldest is of ${oldest}` : ''}`,
    );
  }
  const problem = spaceProblem(context, backup.info.size);
  if (problem !== undefined) throw new AgentError(problem);
  progress(`restoring the backup ${backup.label}`);
  const target = time === '' ? [] : ['--type=time', `--target=${time}`, '--target-action=promote'];
  await repository.run([
    `--pg1-path=${pgdata}`,
    `--set=${backup.label}`,
    `--target-timeline=${timeline}`,
    ...target,
    'restore',
  ]);
  await copyAsServer(context, ['-T', join(work, 'pg_wal'), join(pgdata, 'pg_wal')]);
  return timeline;
}

/**
 * A recovery stops only at a commit after its target, so a primary makes one and archives it. If that fails, the
 * recovery itself shows whether the archive is enough.
 */
async function archiveNewestWal(context: Context, repository: Repository): Promise<void> {
  try {
    await query(context, 'set synchronous_commit = local; select pg_current_xact_id()');
    await query(context, 'checkpoint', ARCHIVE_WAIT_MS);
    await repository.run([...serverOptions(context), 'check'], ARCHIVE_WAIT_MS);
  } catch (error) {
    context.log('warn', `the newest WAL is not archived: ${(error as Error).message}`);
  }
}

/**
 * Copies a stopped data directory or a base backup, for a recovery from its own WAL. Returns the timeline to follow.
 */
async function copyDirectory(
  built: Context,
  { source, progress }: { readonly source: string; readonly progress: Progress },
): Promise<number> {
  const { pgdata } = built.parameters;
  const problem = spaceProblem(built, await directoryBytes(built, source));
  if (problem !== undefined) throw new AgentError(problem);
  progress(`copying ${source}`);
  const before = statSync(join(source, 'global/pg_control')).mtimeMs;
  await copyAsServer(built, [
    '--target-directory',
    pgdata,
    ...dataEntries(source).map((name) => join(source, name)),
  ]);
  if (serverProcesses(source).length > 0 || statSync(join(source, 'global/pg_control')).mtimeMs !== before)
    throw new AgentError(`a server has run in ${source} during the copy`);
  for (const name of ['standby.signal', 'postmaster.pid']) rmSync(join(pgdata, name), { force: true });
  writeDuty(pgdata, undefined);
  writeServerFile(pgdata, 'recovery.signal', '');
  changeSettings(built, { ...NO_TARGET, restore_command: 'false' });
  // A standby's control file may not show its last timeline yet, and a rewind leaves WAL without its history.
  const written = readdirSync(join(pgdata, 'pg_wal'))
    .filter((name) => /^[0-9A-F]{24}$/.test(name))
    .map((name) => Number.parseInt(name.slice(0, 8), 16))
    .filter((each) => timelineHistory(pgdata, each) !== undefined);
  return Math.max((await readControl(built)).timeline, ...written);
}

async function takePresentFiles(context: Context, pgdata: string): Promise<void> {
  const isOutside = configurationFile(context) !== undefined;
  for (const name of PRESENT_FILES) {
    const own = join(context.parameters.pgdata, name);
    if (existsSync(own)) await copyAsServer(context, [own, pgdata]);
    // A file in the data directory would take the place of the host's.
    else if (isOutside) rmSync(join(pgdata, name), { force: true });
  }
}

/**
 * Recovers the data onto a new timeline, and shuts it down.
 * @param highest the highest timeline ID that the database has used, which the new one must exceed
 */
async function recover(
  context: Context,
  built: Context,
  {
    timeline,
    highest,
    progress,
  }: { readonly timeline: number; readonly highest: number; readonly progress: Progress },
): Promise<{
  readonly lastCommit: string | undefined;
  readonly nextTransaction: number;
  readonly hasOldLogins: boolean;
}> {
  const { pgdata } = built.parameters;
  if (hasTablespaces(pgdata))
    throw new AgentError('the backup has a tablespace, which the command cannot restore');
  const wal = join(pgdata, 'pg_wal');
  // The server skips the timeline IDs that have a history file.
  const placeholders = Array.from({ length: Math.max(0, highest - timeline) }, (_, at) =>
    historyName(timeline + at + 1),
  );
  for (const name of placeholders) writeServerFile(wal, name, '');
  progress('replaying the WAL');
  const onLog = (log: string) => {
    const file = log.slice(log.lastIndexOf('restored log file')).match(/^restored log file "(\w{24})"/)?.[1];
    if (file !== undefined) progress('replaying the WAL', { detail: file });
  };
  const settings = { ...MODEST, recovery_target_timeline: String(timeline), recovery_min_apply_delay: '0' };
  const result = await withPrivateServer(built, { settings, onLog }, async (log) => {
    const lastCommit = /last completed transaction was at log time (.+)/.exec(log)?.[1];
    const dropped = argumentOf(context, 'time') && (await halfDroppedDatabase(context, built));
    if (dropped)
      throw new AgentError(
        `the recovery ends inside DROP DATABASE ${dropped}, which leaves that database unusable: ` +
          `give a time before the last commit that it has replayed${lastCommit ? `, at ${lastCommit}` : ''}`,
      );
    const nextTransaction = Number(await query(built, NEXT_TRANSACTION));
    return { lastCommit, nextTransaction, hasOldLogins: !(await carryOverLogins(context, built)) };
  });
  for (const name of placeholders) rmSync(join(wal, name), { force: true });
  // The archive may have other content under the name of an earlier timeline's last file, and would refuse it for good.
  const own = historyName((await readControl(built)).timeline).slice(0, 8);
  for (const name of readyFiles(pgdata).filter((each) => !each.startsWith(own))) mark(pgdata, name, 'done');
  changeSettings(built, { ...NO_TARGET, recovery_target_action: undefined, restore_command: undefined });
  return result;
}

function hasTablespaces(directory: string): boolean {
  const map = unlessAbsent(() => readFileSync(join(directory, 'tablespace_map'), 'utf8')) ?? '';
  return map !== '' || tablespaceLocations(directory).length > 0;
}
