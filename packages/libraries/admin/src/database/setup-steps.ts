import { randomBytes } from 'node:crypto';
import type { ControlClient } from '@holdfast/client';
import type { ApplicationLogin } from '@holdfast/replication';
import type { DatabaseProcedure } from './database-procedure.ts';
import type { DatabaseState } from './database-state.ts';

export type StepParameters = Readonly<Record<string, string>>;

/** The result of a step on one node. */
export type StepOutcome<T> =
  | { readonly node: string; readonly value: T; readonly problem?: undefined }
  | { readonly node: string; readonly problem: string };

/** Runs a step of the agent's action `setup` on each of the nodes at once. */
export function runOnNodes<T>(
  { client, id }: { readonly client: ControlClient; readonly id: string },
  nodes: readonly string[],
  step: string,
  parameters: StepParameters,
): Promise<StepOutcome<T>[]> {
  return Promise.all(
    nodes.map(async (node) => {
      const request = { node, engine: 'postgres', resource: id, step, parameters };
      const { output, problem = 'the step has failed' } = await client.databaseSetup(request);
      return output === undefined ? { node, problem } : { node, value: JSON.parse(output) as T };
    }),
  );
}

/** Runs a step on one node, and returns its result. @throws the error that `fail` makes of the problem */
export async function runOnNode<T>(
  procedure: DatabaseProcedure,
  {
    node,
    step,
    parameters = {},
  }: { readonly node: string; readonly step: string; readonly parameters?: StepParameters },
  fail: (problem: string) => Error,
): Promise<T> {
  const [outcome] = await runOnNodes<T>(procedure, [node], step, parameters);
  if (outcome && outcome.problem === undefined) return outcome.value;
  throw fail(`${node}: ${outcome?.problem}`);
}

/**
 * Runs a step whose failure on any of the nodes refuses the command, and returns the results. @throws HoldfastError
 * DATABASE_NOT_READY
 */
export async function checkNodes<T>(
  procedure: DatabaseProcedure,
  nodes: readonly string[],
  step: string,
  parameters: StepParameters = {},
): Promise<Map<string, T>> {
  const outcomes = await runOnNodes<T>(procedure, nodes, step, parameters);
  const problem = problemsIn(outcomes);
  if (problem !== undefined) throw procedure.refusal(`${problem}${await versionNote(procedure.client)}`);
  return new Map(
    outcomes.flatMap((each) => (each.problem === undefined ? [[each.node, each.value] as const] : [])),
  );
}

/** An agent of an earlier release does not know the newer steps. */
async function versionNote(client: ControlClient): Promise<string> {
  const { machines = [] } = (await client.machines([]).catch(() => undefined)) ?? {};
  const isMixed = new Set(machines.map(({ version }) => version)).size > 1;
  return isMixed ? '; the nodes run different versions of Holdfast, so finish that upgrade first' : '';
}

/** Describes the failures, each with the nodes that have it. Returns undefined if there are none. */
export function problemsIn(outcomes: readonly StepOutcome<unknown>[]): string | undefined {
  const groups = Map.groupBy(outcomes, ({ problem }) => problem);
  groups.delete(undefined);
  const texts = [...groups].map(
    ([problem, found]) => `${found.map(({ node }) => node).join(', ')}: ${problem}`,
  );
  return texts.join('; ') || undefined;
}

/** Returns a password that needs no quoting in a URL, a shell or a configuration file. */
export function generatePassword(): string {
  return randomBytes(16).toString('hex');
}

/** What a client needs to connect. The password is known only while it is being set. */
export interface Credentials extends Omit<ApplicationLogin, 'isNew'> {
  readonly host: string;
  readonly password?: string;
}

export function connectionString({ host, port, database, login, password }: Credentials): string {
  const user = password === undefined ? login : `${login}:${password}`;
  return `postgresql://${user}@${host.includes(':') ? `[${host}]` : host}:${port}/${database}`;
}

/**
 * Gives a login a new password, and shows it. Only then does the database record that login as the current one, so a
 * repeated command replaces no password that is in use. Returns undefined if the database has no application.
 */
export async function handOutLogin(
  procedure: DatabaseProcedure,
  state: DatabaseState,
  { step, database = '' }: { readonly step: 'login' | 'next-login'; readonly database?: string },
  show: (credentials: Credentials) => void,
): Promise<Credentials | undefined> {
  const onPrimary = <T>(name: string, parameters: StepParameters) =>
    runOnNode<T>(procedure, { node: state.primary ?? '', step: name, parameters }, (problem) =>
      procedure.failure('setting the password of the application', problem),
    );
  const password = generatePassword();
  const found = await onPrimary<ApplicationLogin | null>(step, { database, password });
  if (!found) return undefined;
  const { isNew, ...login } = found;
  const credentials = { ...login, host: state.address ?? state.primary ?? '', ...(isNew && { password }) };
  show(credentials);
  if (isNew) await onPrimary('confirm-login', { database: login.database, login: login.login });
  return credentials;
}
