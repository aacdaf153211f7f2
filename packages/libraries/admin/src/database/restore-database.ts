import { createHash } from 'node:crypto';
import type { ConfigurationDraft } from '@holdfast/formats';
import {
  type BackupSurvey,
  encodeKeyValues,
  obstacleText,
  pgbackrestIn,
  type RestoredData,
  rehearse,
} from '@holdfast/replication';
import { editConfiguration } from '../configuration/edit-configuration.ts';
import { takeBackup } from './backups.ts';
import { DatabaseJob } from './database-job.ts';
import type { DatabaseProcedure } from './database-procedure.ts';
import type { DatabaseState } from './database-state.ts';
import { putRecord, recordIn } from './record-edits.ts';
import { awaitNewReplicas, pauseDatabase, promoteStaged, switchTo } from './replace-data.ts';
import { checkNodes, runOnNodes } from './setup-steps.ts';

/** What to restore. Without either field, it is all that the archive has. */
export interface RestoreTarget {
  /** A time as PostgreSQL and pgBackRest write it, with its zone. */
  readonly time?: string;
  /** A stopped data directory or a base backup on the local node. */
  readonly directory?: string;
}

/** A restore whose data lies ready, while the database still serves. */
export interface PreparedRestore {
  readonly state: DatabaseState;
  readonly node: string;
  readonly request: string;
  readonly data: RestoredData;
  readonly job: DatabaseJob<RestoredData>;
  readonly steps: readonly string[];
}

/**
 * Recovers the target beside the present data, which proves that it can be reached. Returns undefined if the database
 * has this restore behind it, so that only `finishRestore` remains. @throws HoldfastError DATABASE_NOT_READY
 */
export async function prepareRestore(
  procedure: DatabaseProcedure,
  { time = '', directory }: RestoreTarget,
): Promise<PreparedRestore | undefined> {
  await procedure.awaitTurn();
  const state = await procedure.require(
    (now) =>
      now.nodes.length > 0
        ? undefined
        : `it runs on no node: start it with holdfast resource start ${now.id}`,
    { needsPrimary: false },
  );
  const { record, primary, nodes } = state;
  const candidates =
    directory === undefined ? [primary, record?.primary, ...nodes] : [(await procedure.client.daemon()).name];
  const node = candidates.find(
    (each) => each !== undefined && nodes.includes(each) && !state.reportOf(each)?.neverPromoted,
  );
  if (node === undefined)
    throw procedure.refusal(`${candidates.filter(Boolean).join(', ')} runs no instance that may be promoted`);
  const parameters = { time, source: directory ?? '' };
  const [identity] =
    directory === undefined
      ? []
      : (await checkNodes<string>(procedure, [node], 'check-restore', parameters)).values();
  const request = createHash('sha256')
    .update(identity ?? time)
    .digest('hex')
    .slice(0, 16);
  const isUnderWay = record?.unfinished !== undefined && nodes.includes(record.primary);
  // The data may be damaged again, unless it has a primary or is about to get one.
  if (record?.superseded?.request === request && (isUnderWay || state.hasWriter)) return undefined;
  if (isUnderWay)
    throw procedure.refusal('another restore or an upgrade is not finished: repeat that command first');
  if (time === '' && directory === undefined && primary !== undefined)
    throw procedure.refusal(`the primary on ${primary} has all that the archive has: give a time`);
  await checkNodes(procedure, nodes, 'check-restore');
  const rehearsal = rehearse(state.reports);
  for (const each of primary === undefined ? [] : state.replicas) {
    const [obstacle] = rehearsal.toRebuild(each);
    if (obstacle) throw procedure.refusal(`${each}: ${obstacleText(obstacle)}`);
  }
  procedure.log(`recovering the data on ${node}, beside the present data`);
  const job = new DatabaseJob<RestoredData>(procedure, {
    node,
    job: 'restore',
    key: `${request}-${record?.term}`,
    parameters,
  }).discardAtExit();
  const data = await job.run('the recovery', (problem) => procedure.refusal(problem));
  return { state, node, request, data, job, steps: restoreSteps(state, { node, data, time, directory }) };
}

/** Gives up the present data for the prepared one. `finishRestore` must follow. @throws HoldfastError */
export async function applyRestore(
  procedure: DatabaseProcedure,
  { state, node, request, data, job }: PreparedRestore,
): Promise<void> {
  const operation = 'the restore';
  // The new primary may have begun the same timeline as the restored data.
  const overtaken = 'a server was promoted in the meantime; run the command again';
  if ((await procedure.read()).record?.term !== state.record?.term)
    throw procedure.failure(operation, overtaken);
  // The question may have been open for a long time.
  await job.confirm(data, (problem) => procedure.refusal(problem));
  await pauseDatabase(procedure);
  await switchTo(procedure, { node, staged: data, job }, ({ term, hasHadReplica }) => {
    if (term !== state.record?.term) throw procedure.failure(operation, overtaken);
    job.keep();
    const { system, timeline } = data.replaces;
    const stream = system || data.system;
    const superseded = { stream, ...(stream === data.system && { lastBranch: data.timeline - 1 }), request };
    return {
      superseded,
      ...(hasHadReplica && isAlone(state) && { hasHadReplica: false }),
      unfinished: encodeKeyValues({ restore: request, system, timeline: String(timeline) }),
    };
  });
  procedure.log(`switching to the restored data on ${node}`);
}

/** Waits for the restored primary and its replicas, and takes a backup of the new timeline. @throws HoldfastError */
export async function finishRestore(procedure: DatabaseProcedure): Promise<DatabaseState> {
  const promoted = await promoteStaged(procedure, (problem) =>
    procedure.unfinished('the promotion of the restored data', problem),
  );
  const node = promoted.primary ?? '';
  const [survey] = await runOnNodes<BackupSurvey>(procedure, [node], 'check-backups', {});
  // The repository may be what has failed, and the status then says so.
  const hasBackups = survey?.problem === undefined && pgbackrestIn(survey?.value.command ?? '') !== undefined;
  const nodes = promoted.hosts.filter((each) => promoted.nodeProblem(each) === undefined);
  const state = await awaitNewReplicas(procedure, promoted, nodes);
  if (hasBackups) await takeBackup(procedure, state);
  // From now on, the same request is a new restore, and not the repetition of an interrupted one.
  const edit = (draft: ConfigurationDraft) => {
    const record = recordIn(draft.configuration(), procedure.id);
    if (record?.superseded)
      putRecord(draft, procedure.id, {
        ...record,
        superseded: { ...record.superseded, request: 'complete' },
      });
  };
  await editConfiguration(procedure.client, edit, { isChecked: false });
  return state;
}

/** With `synchronous=strict`, the commits of a restore on the only remaining node would wait indefinitely. */
function isAlone({ nodes }: Pick<DatabaseState, 'nodes'>): boolean {
  return nodes.length === 1;
}

/** Returns the steps to which the operator consents, with everything that they lose. */
export function restoreSteps(
  state: Pick<DatabaseState, 'hosts' | 'nodes' | 'primary' | 'reportOf'>,
  {
    node,
    data,
    time,
    directory,
  }: Pick<PreparedRestore, 'node' | 'data'> & {
    readonly time: string;
    readonly directory: string | undefined;
  },
): string[] {
  const { lastCommit, laterTransactions } = data;
  const amount = laterTransactions === undefined ? '' : `, about ${laterTransactions} transactions so far`;
  const absent = state.hosts.filter((each) => !state.nodes.includes(each));
  const local = state.reportOf(state.primary ?? '')?.localData ?? [];
  const [lost, settings] = [false, true].map((isSetting) =>
    local.flatMap(({ kind, name }) => ((kind === 'settings') === isSetting ? name : [])).join(', '),
  );
  const unsaved = lost ? `, and the unlogged rows and replication slots (${lost})` : '';
  return [
    `give up every commit ${time === '' ? 'that the restored data lacks' : `after ${time}`}${amount}${unsaved}`,
    ...(settings
      ? [`replace the settings of ALTER SYSTEM (${settings}) with those of the restored data`]
      : []),
    ...(directory === undefined ? [] : [`leave out the rows of unlogged tables that ${directory} may have`]),
    `make the restored data the primary on ${node}${lastCommit ? `; its last commit is of ${lastCommit}` : ''}`,
    ...(data.hasOldLogins
      ? [
          'bring back the passwords of that time, because the present ones cannot be read; "holdfast db rotate" sets a new one',
        ]
      : []),
    'move the present data aside on every node, and build new replicas',
    ...(absent.length > 0 ? [`do that on ${absent.join(', ')} when the database runs there again`] : []),
    ...(isAlone(state) ? ['acknowledge commits on one disk until the first replica follows'] : []),
  ];
}
