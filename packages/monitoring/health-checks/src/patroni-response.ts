import type { CopyReport, ResourceReport } from '@holdfast/protocol';
import { type CopyReport as DatabaseReport, isStreaming } from '@holdfast/replication';

/** The fields of Patroni's `GET /patroni` that the cluster knows, under Patroni's names. */
export interface PatroniDocument {
  readonly state: 'running' | 'starting' | 'stopping' | 'stopped' | 'crashed' | 'creating replica';
  readonly role: 'primary' | 'replica' | 'uninitialized';
  readonly replication_state?: 'streaming';
  readonly sync_standby?: true;
  readonly xlog?:
    | { readonly location: number }
    | { readonly received_location: number; readonly paused: boolean };
  readonly timeline?: number;
  readonly database_system_identifier?: string;
  readonly pending_restart?: true;
  readonly pause?: true;
  readonly patroni: { readonly scope: string; readonly name: string };
}

type Instance = Pick<CopyReport, 'role' | 'failed'>;

/** Describes the instance of a database on one node. */
export function patroniDocument(facts: {
  readonly resource: ResourceReport;
  readonly node: string;
  readonly instance: Instance | undefined;
  readonly report: DatabaseReport | undefined;
}): PatroniDocument {
  const { resource, node, instance, report } = facts;
  const state = stateOf(instance, report);
  const isEmpty = report?.role === 'empty' || report?.role === 'building';
  return {
    state,
    role: instance?.role === 'Promoted' ? 'primary' : isEmpty ? 'uninitialized' : 'replica',
    ...(state === 'running' && report ? replicationFields(report) : {}),
    ...(resource.maintenance || !resource.managed ? { pause: true } : {}),
    patroni: { scope: resource.id, name: node },
  };
}

function stateOf(
  instance: Instance | undefined,
  report: DatabaseReport | undefined,
): PatroniDocument['state'] {
  if (instance?.failed) return 'crashed';
  if (!instance || instance.role === 'Stopped') return 'stopped';
  if (instance.role === 'Stopping' || instance.role === 'Demoting') return 'stopping';
  if (report?.role === 'building') return 'creating replica';
  // The start action succeeds before the server accepts connections, so the agent's report is checked too.
  return instance.role === 'Starting' || report?.role === 'stopped' || report?.role === 'empty'
    ? 'starting'
    : 'running';
}

function replicationFields(report: DatabaseReport): Partial<PatroniDocument> {
  const { role, position = {}, unit, sync, stalled, pendingRestart } = report;
  const fields: Partial<PatroniDocument> = {
    ...(isStreaming(report) ? { replication_state: 'streaming' } : {}),
    ...(role === 'replica' && sync === 'waits' ? { sync_standby: true } : {}),
    ...(pendingRestart ? { pending_restart: true } : {}),
  };
  const [first] = Object.entries(position);
  if (!first || unit === 'transactions') return fields;
  const [system, { at, branches }] = first;
  return {
    ...fields,
    xlog:
      role === 'primary'
        ? { location: Number(at) }
        : { received_location: Number(at), paused: stalled === true },
    timeline: Number(branches.at(-1)?.name),
    database_system_identifier: system,
  };
}
