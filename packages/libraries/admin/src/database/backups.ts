import { randomUUID } from 'node:crypto';
import { setResourceValue } from '@holdfast/formats';
import {
  type BackupSurvey,
  formatSharedSettings,
  pgbackrestIn,
  sharedSettingsIn,
} from '@holdfast/replication';
import { editConfiguration } from '../configuration/edit-configuration.ts';
import { changeShared, pendingSettings, requireShared } from './change-shared.ts';
import { DatabaseJob } from './database-job.ts';
import type { DatabaseProcedure } from './database-procedure.ts';
import type { DatabaseState } from './database-state.ts';
import { parametersOf } from './read-databases.ts';
import { planRestart, restartProblem, runRollingRestart } from './rolling-restart.ts';
import { checkNodes, runOnNode } from './setup-steps.ts';

const DEFAULTS = { schedule: '0 2 * * *', retention: '7', archiveTimeoutSeconds: '60' };

export interface BackupOptions {
  /**
   * A directory that all nodes share. @default the repository of `archive_command`, or of pgBackRest's configuration
   */
  readonly repository: string | undefined;
  readonly schedule: string | undefined;
  readonly retention: number | undefined;
}

export interface BackupPlan {
  readonly state: DatabaseState;
  /** The `archive_command`, the shared settings with it, and the agent's parameters for the backups. */
  readonly command: string;
  readonly settings: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly steps: readonly string[];
}

/** Checks all nodes and the repository. @throws HoldfastError DATABASE_NOT_READY, CONSENT_REQUIRED */
export async function planBackups(
  procedure: DatabaseProcedure,
  { repository, schedule, retention }: BackupOptions,
): Promise<BackupPlan> {
  await procedure.awaitTurn();
  const state = await requireShared(procedure);
  const { id, primary = '' } = state;
  const absent = state.hosts.find((node) => !state.nodes.includes(node));
  if (absent !== undefined)
    throw procedure.refusal(`it is not running on ${absent}, whose access to the repository must be checked`);
  const parameter = parametersOf(state.information, id);
  const present = await presentBackups(procedure, primary);
  const found = pgbackrestIn(present.command);
  if (present.command !== '' && !found)
    throw procedure.refusal('archive_command uses another program than pgBackRest: reset it first');
  const { program = 'pgbackrest', options = [`--stanza=${id}`] } = found ?? {};
  const selected = repository
    ? [...options.filter((each) => !/^--repo1?-path=/.test(each)), `--repo1-path=${repository}`]
    : options;
  // The server runs the command in its data directory, so the command stays right through a major upgrade.
  const command = `${program} ${selected.join(' ')} --pg1-path="$PWD" archive-push %p`;
  const kept =
    retention?.toString() ??
    parameter('backup_retention') ??
    (repository && !found ? DEFAULTS.retention : undefined);
  const parameters = {
    backup_schedule: schedule ?? parameter('backup_schedule') ?? DEFAULTS.schedule,
    ...(kept !== undefined && { backup_retention: kept }),
  };
  const surveys = await checkNodes<BackupSurvey>(procedure, state.nodes, 'check-backups', {
    ...parameters,
    command,
    repository: repository ?? '',
  });
  if ([...surveys.values()].some(({ stanza }) => stanza === 'other'))
    throw procedure.refusal(
      'the repository has the backups of another database under this name: choose another repository',
    );
  const shared = sharedSettingsIn(parameter('settings') ?? '');
  const needsRestart =
    !shared.has('archive_mode') || shared.get('archive_mode') === 'off' || hasPendingArchiving(state);
  const settings = formatSharedSettings(
    new Map([
      ['archive_timeout', DEFAULTS.archiveTimeoutSeconds],
      ...shared,
      ['archive_mode', shared.get('archive_mode') === 'always' ? 'always' : 'on'],
      ['archive_command', command],
    ]),
  );
  await changeShared(procedure, state, { name: 'settings', value: settings, dryRun: true });
  if (needsRestart) {
    await procedure.require(restartProblem);
    for (const node of state.replicas) await procedure.requireConsent(state, { absent: [node] });
  }
  const expiry = kept === undefined ? '' : `, and keep the last ${kept}`;
  const steps = [
    'prepare the repository, and check that all nodes share it',
    `archive the WAL${needsRestart ? ', which takes a restart with one switchover' : ''}`,
    `schedule full backups at "${parameters.backup_schedule}"${expiry}`,
    'take a backup',
  ];
  return { state, command, settings, parameters, steps };
}

/** Turns archiving and the schedule on. Each step can be repeated. @throws HoldfastError */
export async function setUpBackups(
  procedure: DatabaseProcedure,
  { state, command, settings, parameters }: BackupPlan,
): Promise<void> {
  const { client, id } = procedure;
  const operation = 'preparing the repository';
  const prepare = { node: state.primary ?? '', step: 'prepare-repository', parameters: { command } };
  await runOnNode(procedure, prepare, (problem) => procedure.failure(operation, problem));
  const surveys = await checkNodes<BackupSurvey>(procedure, state.nodes, 'check-backups', { command });
  const apart = [...surveys].filter(([, { stanza }]) => stanza !== 'own').map(([node]) => node);
  if (apart.length > 0)
    throw procedure.failure(
      operation,
      `${apart.join(', ')} cannot see what ${state.primary} has written there, so it is not shared`,
    );
  await changeShared(procedure, state, { name: 'settings', value: settings, dryRun: false });
  if ((await pendingSettings(procedure)).some(isArchiveMode))
    await runRollingRestart(procedure, await planRestart(procedure));
  await editConfiguration(client, (draft) => {
    for (const [name, value] of Object.entries(parameters))
      setResourceValue(draft, id, 'params', name, value);
  });
}

/** Returns what the repository of a server's `archive_command` has. @throws HoldfastError DATABASE_NOT_READY */
export async function presentBackups(procedure: DatabaseProcedure, node: string): Promise<BackupSurvey> {
  const [survey] = (await checkNodes<BackupSurvey>(procedure, [node], 'check-backups')).values();
  return survey as BackupSurvey;
}

/** Has the primary take a full backup, which goes on if the command is interrupted. @throws HoldfastError */
export async function takeBackup(
  procedure: DatabaseProcedure,
  { primary: node = '', information }: DatabaseState,
): Promise<void> {
  const operation = 'the backup';
  procedure.log(`taking a backup on ${node}`);
  // The instance may not have reloaded this parameter yet.
  const retention = parametersOf(information, procedure.id)('backup_retention');
  const parameters = retention === undefined ? {} : { backup_retention: retention };
  const job = new DatabaseJob(procedure, { node, job: 'backup', key: randomUUID(), parameters });
  await job.run(operation, (problem) => procedure.unfinished(operation, problem));
}

function hasPendingArchiving({ reports }: DatabaseState): boolean {
  return reports.some(({ pendingRestart = [] }) => pendingRestart.some(isArchiveMode));
}

function isArchiveMode(setting: string): boolean {
  return setting.startsWith('archive_mode=');
}
