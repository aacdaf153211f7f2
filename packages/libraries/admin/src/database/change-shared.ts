import { resourceValue, setResourceValue } from '@holdfast/formats';
import { editConfiguration } from '../configuration/edit-configuration.ts';
import type { DatabaseProcedure } from './database-procedure.ts';
import type { DatabaseState } from './database-state.ts';
import { nodesIn, parametersOf } from './read-databases.ts';
import { problemsIn, runOnNodes, type StepOutcome } from './setup-steps.ts';

/** A parameter of the agent from which it writes the configuration files of every node. */
export type SharedParameter = 'settings' | 'hba' | 'replication_password';

/** Returns the state of a database whose files the agent maintains. @throws HoldfastError DATABASE_NOT_READY */
export async function requireShared(
  procedure: DatabaseProcedure,
  { needsPrimary = true } = {},
): Promise<DatabaseState> {
  const state = await procedure.require(() => undefined, { needsPrimary });
  const problem = sharingProblem(state);
  if (problem !== undefined) throw procedure.refusal(problem);
  return state;
}

/** Returns why the agent does not maintain the files and roles of a database, or undefined if it does. */
export function sharingProblem(state: DatabaseState): string | undefined {
  const parameter = parametersOf(state.information, state.id);
  const [user, replicator] = ['user', 'replication_user'].map((name) => parameter(name) ?? 'postgres');
  if (parameter('replication_password') && replicator !== user) return undefined;
  return 'its files are managed by hand; to share them, set the parameters replication_password and replication_user';
}

/**
 * Has every running instance check a new value, commits it, and waits until they all have applied it. Returns the state
 * that they report afterwards. @throws HoldfastError DATABASE_NOT_READY, TIMEOUT
 */
export async function changeShared(
  procedure: DatabaseProcedure,
  state: DatabaseState,
  {
    name,
    value,
    dryRun,
  }: { readonly name: SharedParameter; readonly value: string; readonly dryRun: boolean },
): Promise<DatabaseState> {
  const { id } = procedure;
  const problem = problemsIn(await runOnNodes(procedure, state.nodes, 'check', { [name]: value }));
  if (problem !== undefined) throw procedure.refusal(problem);
  const hosts = nodesIn(parametersOf(state.information, id)('hosts')) ?? [];
  for (const node of hosts.filter((each) => !state.nodes.includes(each)))
    procedure.log(`${id} is not running on ${node}, which checks and applies the change when it starts`);
  if (dryRun) return state;
  await commit(procedure, state, name, value);
  const expected = { [name]: value, reloads: String(name !== 'replication_password') };
  return procedure.step('applying the change', {
    missing: async ({ nodes }) => problemsIn(await runOnNodes(procedure, nodes, 'verify', expected)),
  });
}

/**
 * Changes the settings of a database without a primary, whose servers they may keep from starting. Every node that has
 * an instance or a failed one checks them. The failed instances are then tried again.
 * @throws HoldfastError DATABASE_NOT_READY
 */
export async function repairSettings(
  procedure: DatabaseProcedure,
  state: DatabaseState,
  { value, dryRun }: { readonly value: string; readonly dryRun: boolean },
): Promise<void> {
  const online = state.status.nodes.filter((each) => each.state === 'online').map(({ name }) => name);
  const nodes = online.filter((node) => state.nodes.includes(node) || state.failuresOn(node).length > 0);
  const outcomes = await runOnNodes(procedure, nodes, 'check-settings', { settings: value });
  const problem = problemsIn(outcomes);
  // One node that can use the settings is better than none. The others keep those that they have.
  if (problem !== undefined && outcomes.every((each) => each.problem !== undefined))
    throw procedure.refusal(problem);
  if (problem !== undefined) procedure.log(`not applied on ${problem}`);
  if (dryRun) return;
  await commit(procedure, state, 'settings', value);
  await procedure.client.cleanup({ resource: procedure.id });
}

async function commit(
  procedure: DatabaseProcedure,
  state: DatabaseState,
  name: SharedParameter,
  value: string,
): Promise<void> {
  const { client, id } = procedure;
  await editConfiguration(client, (draft) => {
    if (
      (resourceValue(draft, id, 'params', name) ?? '') !== (parametersOf(state.information, id)(name) ?? '')
    )
      throw procedure.refusal(`its parameter ${name} has been changed in the meantime`);
    setResourceValue(draft, id, 'params', name, value || null);
  });
}

/** Asks the servers which settings wait for a restart. Their reports may still be older than a change. */
export async function pendingSettings(procedure: DatabaseProcedure): Promise<string[]> {
  let outcomes: StepOutcome<string[]>[] = [];
  await procedure.step('reading the pending settings', {
    missing: async (now) => {
      const serving = now.nodes.filter((node) => now.reportOf(node)?.role !== 'stopped');
      outcomes = await runOnNodes(procedure, serving, 'pending', {});
      return problemsIn(outcomes);
    },
  });
  return [...new Set(outcomes.flatMap((each) => (each.problem === undefined ? each.value : [])))];
}
