import type { ConfigurationDraft } from '@holdfast/formats';
import { type Configuration, type Constraint, replicationRecordName } from '@holdfast/model';
import { decodeKeyValues, encodeKeyValues } from '@holdfast/replication';
import { editConfiguration, fetchConfiguration } from '../configuration/edit-configuration.ts';
import { nodesOf } from '../status/resource-state.ts';
import type { DatabaseProcedure } from './database-procedure.ts';
import { parametersOf } from './read-databases.ts';
import { putRecord, recordIn } from './record-edits.ts';
import { checkNodes, problemsIn, runOnNodes } from './setup-steps.ts';

/** The parameters by which the agent finds its files once the resource is gone. None of them is a secret. */
const LOCATING = ['pgdata', 'bindir', 'user', 'config', 'replication_user'];
/** The resources that belong to a database, by what follows its ID. */
const SUFFIXES = ['address', 'read-address', 'backup'];

const RELEASE_ATTEMPTS = 10;

export interface RemovalPlan {
  /** The node whose data becomes a database of its own. */
  readonly primary: string;
  readonly nodes: readonly string[];
  readonly resources: readonly string[];
  readonly steps: readonly string[];
}

/** Where the data is after a removal. */
export interface RemovedDatabase {
  readonly node: string;
  readonly directory: string;
  readonly startCommand: string;
}

/** Returns the IDs of the databases whose resources an interrupted removal has deleted. */
export function unfinishedRemovals(configuration: Configuration): string[] {
  return configuration.options
    .map(({ id = '' }) => id.slice(replicationRecordName('').length))
    .filter((id) => 'removal' in decodeKeyValues(recordIn(configuration, id)?.unfinished ?? ''));
}

/** Checks the preconditions of a removal. @throws HoldfastError DATABASE_NOT_READY */
export async function planRemoval(procedure: DatabaseProcedure): Promise<RemovalPlan> {
  const { id, clone } = procedure;
  await procedure.awaitTurn();
  const state = await procedure.require(
    (now) =>
      now.primary === undefined && now.record?.shutdown === undefined
        ? 'it has no primary, and none was shut down cleanly, so no node is known to have all of the data'
        : now.offlineProblem(now.record?.primary ?? ''),
    { needsPrimary: false },
  );
  // The record then names data that has never served, and that may not be in the data directory yet.
  if (state.record?.unfinished !== undefined)
    throw procedure.refusal('a restore or an upgrade is not finished: repeat that command first');
  const { configuration } = state.information;
  const own = SUFFIXES.map((suffix) => `${id}-${suffix}`).filter((each) =>
    configuration.resources.some((resource) => resource.id === each),
  );
  const resources = [...own, clone, id];
  const dependents = configuration.constraints.flatMap((each) => dependentsBy(each, resources));
  if (dependents.length > 0)
    throw procedure.refusal(
      `other resources depend on it (${[...new Set(dependents)].join(', ')}): delete them or their constraints first`,
    );
  const primary = state.record?.primary ?? '';
  const nodes = state.hosts.filter((node) => state.offlineProblem(node) === undefined);
  await checkNodes(procedure, nodes, 'check-release');
  const parameter = parametersOf(state.information, id);
  const directory = parameter('pgdata');
  const replicas = nodes.filter((node) => node !== primary);
  const steps = [
    `stop and delete ${[id, ...own].join(', ')}`,
    `${primary}: leave the database in ${directory}, without the roles and slots of the cluster`,
    ...(parameter('backup_schedule')
      ? [`${primary}: take and expire no more backups, although the server still archives its WAL`]
      : []),
    ...replicas.map((node) => `${node}: leave a stopped standby in ${directory}`),
    ...state.hosts
      .filter((node) => !nodes.includes(node))
      .map((node) => `${node}: is not online, and keeps its standby and the cluster's lines in its files`),
  ];
  return { primary, nodes, resources, steps };
}

/** Stops a database and deletes its resources. `finishRemoval` must follow. @throws HoldfastError */
export async function deleteDatabase(procedure: DatabaseProcedure, plan: RemovalPlan): Promise<void> {
  const { client, id } = procedure;
  const operation = `stopping ${id}`;
  procedure.log(operation);
  await procedure.keep({ nodes: [] });
  const state = await procedure.step(operation, {
    missing: ({ status }) => {
      const active = [id, `${id}-address`].flatMap((each) => nodesOf(status, each));
      return active.length === 0 ? undefined : `${id} is still running on ${[...new Set(active)].join(', ')}`;
    },
  });
  const parameter = parametersOf(state.information, id);
  const unfinished = encodeKeyValues({
    removal: plan.nodes.join(),
    ...Object.fromEntries(LOCATING.map((name) => [name, parameter(name)])),
  });
  const edit = (draft: ConfigurationDraft) => {
    const record = recordIn(draft.configuration(), id);
    if (record?.primary !== plan.primary || record.shutdown === undefined)
      throw procedure.failure(operation, `the primary on ${plan.primary} was not shut down cleanly`);
    // A clone's constraints would pass to its primitive, so that goes first and takes the clone with it.
    draft.delete(plan.resources.filter((each) => each !== procedure.clone));
    putRecord(draft, id, { ...record, unfinished });
  };
  await editConfiguration(client, edit, { isChecked: false, allowDeletion: true });
  await procedure.keep(undefined);
  procedure.log(`deleted the resources of ${id}`);
}

/** Hands the data of a deleted database back to its hosts, and deletes its record. @throws HoldfastError */
export async function finishRemoval(procedure: DatabaseProcedure): Promise<RemovedDatabase> {
  const { client, id } = procedure;
  const operation = `handing the data of ${id} back to its hosts`;
  const record = recordIn((await fetchConfiguration(client)).configuration, id);
  const { removal = '', ...parameters } = decodeKeyValues(record?.unfinished ?? '');
  const { primary = '', shutdown = '' } = record ?? {};
  let startCommand = '';
  let replicas = removal.split(',').filter((node) => node !== primary);
  let failures = 0;
  // A node refuses the step until it has applied the deletion.
  await procedure.step(operation, {
    missing: async (now) => {
      replicas = replicas.filter((node) => now.offlineProblem(node) === undefined);
      const outcomes = [
        ...(await runOnNodes<string>(procedure, [primary], 'release', { ...parameters, shutdown })),
        ...(await runOnNodes<string>(procedure, replicas, 'release', parameters)),
      ];
      const [first] = outcomes;
      if (first && first.problem === undefined) startCommand = first.value;
      const problem = problemsIn(outcomes);
      if (problem !== undefined && ++failures > RELEASE_ATTEMPTS)
        throw procedure.unfinished(operation, problem);
      return problem;
    },
  });
  await editConfiguration(client, (draft) => draft.delete([replicationRecordName(id)]), { isChecked: false });
  return { node: primary, directory: parameters.pgdata ?? '', startCommand };
}

/** Returns the other resources that a constraint ties to one of these. Without it, they could start anywhere. */
function dependentsBy(constraint: Constraint, own: readonly string[]): string[] {
  if (constraint.kind !== 'colocation' && constraint.kind !== 'order') return [];
  const [needed, dependent] =
    constraint.kind === 'colocation'
      ? [constraint.withResource, constraint.resource]
      : [constraint.first, constraint.then];
  const members = constraint.sets.flatMap((set) => set.members);
  if (constraint.score?.startsWith('-') || ![needed, ...members].some((each) => own.includes(each ?? '')))
    return [];
  return [dependent ?? [], members].flat().filter((each) => !own.includes(each));
}
