import { uptime } from 'node:os';
import type { replication } from '@holdfast/agent-sdk';
import { withoutPort } from '@holdfast/model';
import { type Context, readRunFile, type SqlClient, writeRunFile } from './flavor.ts';
import { replicaServerId } from './server.ts';
import type { ReplicationState } from './server-state.ts';

/*
 * A commit returns once any semi-synchronous replica has it, whether or not the cluster manages that replica. The
 * servers say only how many replicas acknowledge, so the agent subtracts its own.
 */

/** How long a disconnected replica is expected back. It tries to connect once a minute by default. */
const RETURN_SECONDS = 90;
const FILE = '.outsiders';
/** One query, so that a replica which connects meanwhile is in both the list and the count, or in neither. */
const sendersQuery = (statusTable: string) => `
select coalesce(group_concat(concat(user, '@', host) order by user, host), '') as senders,
  (select max(variable_value) from ${statusTable}
    where variable_name in ('RPL_SEMI_SYNC_MASTER_CLIENTS', 'RPL_SEMI_SYNC_SOURCE_CLIENTS')) as acknowledging
from information_schema.processlist where command like 'Binlog Dump%'`;

/** Returns the connections from outside the cluster of which at least one acknowledges commits, or soon may again. */
export async function findOutsideReplicas(
  context: Context,
  sql: SqlClient,
  state: ReplicationState,
  reports: readonly replication.CopyReport[],
): Promise<readonly string[]> {
  if (context.parameters.synchronous === 'off') return [];
  const [seenSeconds, ...names] = (readRunFile(context, FILE) ?? '').split('\n');
  const known = uptime() - Number(seenSeconds) < RETURN_SECONDS ? names : [];
  const isAcknowledging = ({ sync, lagMs }: replication.CopyReport) =>
    sync === 'waits' && lagMs !== undefined;
  if (known.length === 0 && state.acknowledging <= reports.filter(isAcknowledging).length) return [];
  const { members, outsiders, acknowledging } = await listReplicas(context, sql);
  const modes = members.map((node) => reports.find((each) => each.node === node)?.sync);
  // The connection of a node that has lost power stays in the list, and no report says whether it acknowledged.
  const possible = modes.filter((mode) => mode !== 'follows').length;
  const certain = modes.filter((mode) => mode === 'waits').length;
  const isFound = outsiders.length > 0 && acknowledging > (known.length > 0 ? certain : possible);
  if (!isFound && !known.every((name) => outsiders.includes(name))) return known;
  const found = isFound ? outsiders : [];
  writeRunFile(context, FILE, [uptime(), ...found].join('\n'));
  return found;
}

/** Recognizes the cluster's replicas by their server IDs, because an outside one may use the same account. */
async function listReplicas(
  context: Context,
  sql: SqlClient,
): Promise<{ members: string[]; outsiders: string[]; acknowledging: number }> {
  const { listReplicas: list, statusTable } = context.flavor.statements;
  const [listed, rows] = await Promise.all([
    context.runChecked('crm_node', ['--list']),
    sql.rows(`${list}; ${sendersQuery(statusTable)}; ${list}`),
  ]);
  const nodes = new Map(
    [...listed.matchAll(/^\S+ (\S+)/gm)].map(([, node = '']) => [String(replicaServerId(node)), node]),
  );
  const ids = [...new Set(rows.flatMap((row) => row.Server_id ?? row.Server_Id ?? []))];
  const { senders = '', acknowledging } = rows.find((row) => 'senders' in row) ?? {};
  const accounts = senders
    .split(',')
    .filter((each) => each !== '' && !each.startsWith(`${context.parameters.replication_user}@`))
    .map(withoutPort);
  const foreignIds = ids.filter((id) => !nodes.has(id)).map((id) => `server_id ${id}`);
  return {
    members: ids.flatMap((id) => nodes.get(id) ?? []),
    outsiders: foreignIds.length > accounts.length ? foreignIds : [...new Set(accounts)],
    acknowledging: Number(acknowledging),
  };
}

export function outsideReplicaReason(names: readonly string[]): string | undefined {
  if (names.length === 0) return undefined;
  const fact = `a replica outside the cluster acknowledges commits (${names.join(' or ')})`;
  return `${fact}: turn semi-synchronous replication off there`;
}
