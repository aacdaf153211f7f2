import { randomUUID } from 'node:crypto';
import { type ConfigurationDraft, setResourceValue } from '@holdfast/formats';
import {
  decodeKeyValues,
  encodeKeyValues,
  type LocalData,
  pgbackrestIn,
  replicationRecordFromText,
  replicationRecordToText,
  type UpgradeCheck,
  type UpgradedData,
  type UpgradeSurvey,
} from '@holdfast/replication';
import { editConfiguration } from '../configuration/edit-configuration.ts';
import { retryUntil } from '../configuration/timed-edit.ts';
import { presentBackups, takeBackup } from './backups.ts';
import { sharingProblem } from './change-shared.ts';
import { DatabaseJob } from './database-job.ts';
import type { DatabaseProcedure } from './database-procedure.ts';
import type { DatabaseState } from './database-state.ts';
import { parametersOf } from './read-databases.ts';
import { putRecord, recordIn } from './record-edits.ts';
import { awaitNewReplicas, pauseDatabase, promoteStaged, switchTo } from './replace-data.ts';
import { checkNodes, problemsIn, runOnNodes, type StepParameters } from './setup-steps.ts';

/**
 * The part of the pause that does not depend on the data: the demotion, the restart of the instances, the promotion.
 */
const SWITCH_MS = 5000;
/** The time that the first replica takes, apart from its copy, until it confirms commits. */
const REPLICA_MS = 5000;
/** How long the return to the former version waits for a leader, and then for a primary. */
const RETURN_MS = 120_000;

export interface UpgradeOptions {
  /** The new major version. */
  readonly series: string;
  readonly directory: string | undefined;
  readonly bindir: string | undefined;
}

export interface UpgradePlan {
  readonly state: DatabaseState;
  /** The arguments of the agent's steps. */
  readonly parameters: StepParameters & { readonly target: string; readonly programs: string };
  readonly steps: readonly string[];
  readonly pauseMs: number;
}

/** Returns true if an upgrade has switched to its data, which has not been promoted yet. */
export function isUpgradeUnderWay({ record }: DatabaseState): boolean {
  return 'upgrade' in decodeKeyValues(record?.unfinished ?? '');
}

/** Checks every node, and runs `pg_upgrade --check` on the primary. @throws HoldfastError DATABASE_NOT_READY */
export async function planUpgrade(
  procedure: DatabaseProcedure,
  { series, directory, bindir }: UpgradeOptions,
): Promise<UpgradePlan> {
  const state = await procedure.require(
    (now) =>
      now.hosts
        .map((node) => now.nodeProblem(node) ?? (node === now.primary ? undefined : now.replicaProblem(node)))
        .find(Boolean) ?? now.dependentProblem,
  );
  const { id, nodes, primary: node = '' } = state;
  const parameter = parametersOf(state.information, id);
  procedure.log(`checking ${nodes.join(', ')}`);
  const given = { series, target: directory ?? '', programs: bindir ?? '' };
  const surveys = await checkNodes<UpgradeSurvey>(procedure, nodes, 'check-upgrade', given);
  const [target = '', other] = new Set([...surveys.values()].map((each) => each.directory));
  if (other !== undefined) throw procedure.refusal('the nodes have different data directories');
  const parameters = { ...given, target };
  const { command } = await presentBackups(procedure, node);
  // The new version begins at timeline 1 again, so its files would collide with those in the archive.
  if (command !== '' && pgbackrestIn(command) === undefined)
    throw procedure.refusal(
      'the new version needs a WAL archive of its own: reset archive_command for the upgrade, ' +
        'and afterwards set it to a new archive and take a base backup',
    );
  const hasOwnBackups = pgbackrestIn(command) !== undefined && parameter('backup_schedule') === undefined;
  // Only where another tool manages the files can the cluster not take the backups over.
  if (hasOwnBackups && sharingProblem(state) === undefined)
    throw procedure.refusal(
      'its backups name the present data directory: let the cluster take them with holdfast db backup --schedule CRON',
    );
  const [localData = []] = (await checkNodes<LocalData[]>(procedure, [node], 'local-data')).values();
  const names = localData.filter(({ kind }) => kind === 'replication-slots').map(({ name }) => name);
  procedure.requireAccepted(names.length > 0 ? [{ database: id, kind: 'replication-slots', names }] : []);
  const job = new DatabaseJob<UpgradeCheck>(procedure, {
    node,
    job: 'upgrade-check',
    key: randomUUID(),
    parameters,
  });
  const check = await job.discardAtExit().run('the check', (problem) => procedure.refusal(problem));
  await checkNodes(procedure, nodes, 'check-upgrade', {
    ...parameters,
    libraries: check.libraries.join(),
    bytes: String(check.bytes),
  });
  const waitsForReplica = (parameter('synchronous') ?? 'strict') === 'strict';
  // The replicas copy at the same time, and share the primary's disk and network.
  const replicaMs = waitsForReplica ? REPLICA_MS + check.copyMs * state.replicas.length : 0;
  const pauseMs = Math.round(SWITCH_MS + check.copyMs + check.conversionMs + replicaMs);
  const megabytes = Math.ceil(check.bytes / 1e6);
  const steps = [
    `prepare ${target} on every node, with the present settings and access rules`,
    `stop the primary on ${node}, and upgrade a copy of its ${megabytes} MB; ${parameter('pgdata')} stays as it is`,
    `start version ${series}, and build new replicas${waitsForReplica ? '; commits wait for the first' : ''}`,
    `analyze the tables${parameter('backup_schedule') ? ', and take a backup' : ''}`,
    ...(hasOwnBackups
      ? ['leave it to you to change pg1-path on every node, and to run pgbackrest stanza-upgrade']
      : []),
  ];
  return { state, parameters, steps, pauseMs };
}

/**
 * Upgrades a copy of the primary's data, and switches to it. After a failure, the former version is the database.
 * `finishUpgrade` must follow. @throws HoldfastError
 */
export async function applyUpgrade(
  procedure: DatabaseProcedure,
  { state, parameters }: UpgradePlan,
): Promise<void> {
  const { id } = procedure;
  const node = state.primary ?? '';
  const operation = 'the upgrade';
  const prepared = await runOnNodes<string | null>(procedure, state.nodes, 'prepare-upgrade', parameters);
  const problem = problemsIn(prepared);
  if (problem !== undefined) throw procedure.failure(operation, problem);
  for (const each of prepared)
    if (each.problem === undefined && each.value)
      procedure.log(`${each.node}: the unused database is in ${each.value}`);
  const job = new DatabaseJob<UpgradedData>(procedure, {
    node,
    job: 'upgrade',
    key: randomUUID(),
    parameters,
  }).discardAtExit();
  let isPaused = false;
  const fail = (text: string) => procedure.failure(operation, text);
  try {
    const staged = await job.run(operation, fail, async ({ awaitsShutdown }) => {
      if (!awaitsShutdown || isPaused) return;
      if ((await procedure.read()).primary !== node) throw fail(`${node} is no longer the primary`);
      isPaused = true;
      await pauseDatabase(procedure);
    });
    const parameter = parametersOf(state.information, id);
    await switchTo(procedure, { node, staged, job }, (present, draft) => {
      // Every promotion clears the shutdown, so the copy has all commits.
      if (present.primary !== node || present.shutdown !== staged.sourceShutdown)
        throw fail('a server was promoted in the meantime');
      job.keep();
      setResourceValue(draft, id, 'params', 'pgdata', parameters.target);
      if (parameters.programs) setResourceValue(draft, id, 'params', 'bindir', parameters.programs);
      const former = { pgdata: parameter('pgdata'), bindir: parameter('bindir') };
      return { unfinished: encodeKeyValues({ upgrade: replicationRecordToText(present), ...former }) };
    });
  } catch (error) {
    if (isPaused) await returnToFormer(procedure, { hasSwitched: false });
    throw error;
  }
  procedure.log(`switching to ${parameters.target}`);
}

/** Waits for the new primary and its replicas, analyzes the tables and takes a backup. @throws HoldfastError */
export async function finishUpgrade(procedure: DatabaseProcedure): Promise<DatabaseState> {
  const operation = 'the start of the new version';
  const promoted = await promoteStaged(procedure, (problem) => procedure.failure(operation, problem)).catch(
    async (error: Error) => {
      if (await returnToFormer(procedure, { hasSwitched: true })) throw error;
      throw procedure.unfinished(operation, error.message);
    },
  );
  const node = promoted.primary ?? '';
  const hasBackups = parametersOf(promoted.information, procedure.id)('backup_schedule') !== undefined;
  // Until then, the repository refuses the new version's WAL. The backup tries this again, and reports a failure.
  if (hasBackups) await runOnNodes(procedure, [node], 'prepare-repository', {});
  const analysis = new DatabaseJob(procedure, { node, job: 'analyze', key: 'upgrade' });
  procedure.log('analyzing the tables');
  await analysis.run('the analysis', (problem) => procedure.unfinished('the analysis', problem));
  const state = await awaitNewReplicas(procedure, promoted, promoted.hosts);
  if (hasBackups && (await presentBackups(procedure, state.primary ?? '')).backups === 0)
    await takeBackup(procedure, state);
  return state;
}

/**
 * Makes the former version the database again, and waits for its primary. Returns false if the new one has been
 * promoted, because it may then have accepted a write.
 */
async function returnToFormer(
  procedure: DatabaseProcedure,
  { hasSwitched }: { readonly hasSwitched: boolean },
): Promise<boolean> {
  const { client, id } = procedure;
  const edit = (draft: ConfigurationDraft) => {
    const record = recordIn(draft.configuration(), id);
    const { upgrade = '', pgdata, bindir } = decodeKeyValues(record?.unfinished ?? '');
    const former = replicationRecordFromText(upgrade);
    if (!former || pgdata === undefined) return;
    putRecord(draft, id, former);
    setResourceValue(draft, id, 'params', 'pgdata', pgdata);
    setResourceValue(draft, id, 'params', 'bindir', bindir ?? null);
  };
  const { changed } = await retryUntil(Date.now() + RETURN_MS, () =>
    editConfiguration(client, edit, { isChecked: false }),
  );
  if (hasSwitched && !changed) return false;
  procedure.log('returning to the former version');
  // The failures of the new version must not count against the former one.
  if (changed) await client.cleanup({ resource: id }).catch(() => undefined);
  await retryUntil(Date.now() + RETURN_MS, () => procedure.keep(undefined));
  const state = await procedure.attempt(RETURN_MS, (now) => now.obstacle);
  procedure.log(
    state
      ? `the former version is running, with the primary on ${state.primary}`
      : 'the former version has no primary yet',
  );
  return true;
}
