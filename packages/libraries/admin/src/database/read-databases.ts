import type { LossForecast, StatusReport } from '@holdfast/client';
import { assessDatabase, unmonitoredNodes } from '@holdfast/health';
import {
  type AttributeBlock,
  type ClusterInformation,
  type Configuration,
  primitivesOf,
  privateAttribute,
  replicationRecordName,
  resourceValues,
} from '@holdfast/model';
import {
  type CopyReport,
  inspectableDatabases,
  type ReplicaSetState,
  type ReplicationRecord,
} from '@holdfast/replication';
import { reportsOf } from '../status/resource-state.ts';

/** A replicated database as its agents describe it. */
export interface DatabaseView {
  readonly id: string;
  /** The report of each replica. `db status --json` publishes them under this name. */
  readonly copies: readonly CopyReport[];
  /** The nodes of which any one can fail without losing an acknowledged commit. */
  readonly safeToLose: readonly string[];
  /** Absent if the agent keeps no replication record. */
  readonly record?: ReplicationRecord;
  /** Present while commits block because too few replicas are healthy, as with `synchronous=strict`. */
  readonly blocked?: true;
  /** Present if the database elects its own primary. Such a database has no `record`. */
  readonly replicaSet?: ReplicaSetState;
  /** The nodes where the database is in maintenance, so that their reports may be stale. Absent if none. */
  readonly unmonitored?: readonly string[];
  /** When the constraints of a running or interrupted `db` command expire, in ISO 8601. Absent if there are none. */
  readonly heldUntil?: string;
}

/**
 * Returns all replicated databases for which an agent has published state.
 * @param status says what is in maintenance; without it, every instance counts as monitored
 */
export function readDatabases(
  information: ClusterInformation,
  nowMs: number,
  status?: StatusReport,
): DatabaseView[] {
  const { configuration } = information;
  return configuration.resources.flatMap(primitivesOf).flatMap(({ id }): DatabaseView | [] => {
    const name = replicationRecordName(id);
    const resources = status ? reportsOf(status, id) : [];
    const isNodeInMaintenance = (node: string) =>
      status?.nodes.some((each) => each.name === node && each.maintenance) === true;
    const database = assessDatabase({
      recordText: valueIn(configuration.options, name),
      reportTexts: information.status.nodes.flatMap((node) => {
        const text = valueIn(node.transientAttributes, privateAttribute(name));
        return text === undefined ? [] : [[node.name, text] as const];
      }),
      resources,
      parameter: parametersOf(information, id),
      isOnline: (node) => isOnline(information, node),
      isNodeInMaintenance,
      nowMs,
    });
    if (!database || (database.reports.length === 0 && !database.record)) {
      const view = databaseOfPgsql(information, id);
      return view
        ? withUnmonitored(view, unmonitoredNodes(view.copies, { resources, isNodeInMaintenance }))
        : [];
    }
    const { record, reports, replicaSet, safeToLose, isBlocked, unmonitored } = database;
    const online = reports.filter(({ node }) => isOnline(information, node));
    const view = replicaSet
      ? { id, copies: online, safeToLose, replicaSet }
      : {
          id,
          copies: reports,
          safeToLose,
          ...(record && { record }),
          ...(isBlocked && { blocked: isBlocked }),
        };
    return withUnmonitored(view, unmonitored);
  });
}

function withUnmonitored(database: DatabaseView, unmonitored: readonly string[]): DatabaseView {
  return unmonitored.length === 0 ? database : { ...database, unmonitored };
}

/** Returns a function that looks up a resource's parameters by name. */
export function parametersOf(
  { configuration }: ClusterInformation,
  id: string,
): (name: string) => string | undefined {
  return (name) => resourceValues(configuration, 'params')(id, name);
}

/** Returns the IDs of the resources of `ocf:holdfast:postgres`. */
export function postgresResources(configuration: Configuration): string[] {
  return inspectableDatabases(configuration).flatMap(({ id, agent }) =>
    agent.type === 'postgres' ? id : [],
  );
}

export function isOnline({ status }: ClusterInformation, node: string): boolean {
  return status.nodes.some(({ name, crmd }) => name === node && crmd === 'online');
}

/**
 * Removes from `safeToLose` the nodes whose loss the replicas would survive but the cluster would not, because it would
 * lose quorum or promote no replica.
 */
export function withForecast(
  database: DatabaseView,
  {
    forecast = [],
    nodes,
  }: { readonly forecast?: readonly LossForecast[]; readonly nodes: readonly { state: string }[] },
): DatabaseView {
  const isSafe = (node: string): boolean => {
    const loss = forecast.find(({ member }) => member === node);
    // A new leader has not simulated node losses yet. Assume that quorum survives only if all nodes are online.
    if (loss === undefined) return nodes.every(({ state }) => state === 'online');
    // A replica set elects its primary without the cluster, so the forecast stops do not apply to it.
    const stops = !database.replicaSet && loss.stops.some(({ resource }) => resource === database.id);
    return loss.quorum && !stops;
  };
  return { ...database, safeToLose: database.safeToLose.filter(isSafe) };
}

/** Returns the value of an attribute from blocks that have no rules. */
export function valueIn(blocks: readonly AttributeBlock[], name: string): string | undefined {
  return blocks.flatMap(({ pairs }) => pairs).find((pair) => pair.name === name)?.value;
}

/** Converts a database's status to JSON. Bigints become strings, as they may not fit in a JSON number. */
export function databaseAsJson(database: DatabaseView): unknown {
  return JSON.parse(
    JSON.stringify(database, (_name, value) => (typeof value === 'bigint' ? String(value) : value)),
  );
}

/**
 * Derives the roles, positions and synchronous standby of an `ocf:heartbeat:pgsql` resource with `rep_mode` from the
 * node attributes that the agent sets. Returns undefined if there are no such attributes.
 */
function databaseOfPgsql(
  { configuration, status }: ClusterInformation,
  id: string,
): DatabaseView | undefined {
  const reports = status.nodes.flatMap((node): CopyReport[] => {
    const has = (name: string) => valueIn(node.transientAttributes, `${id}-${name}`);
    const state = has('status');
    if (state === undefined || state === 'STOP' || state === 'UNKNOWN') return [];
    const shown = has('xlog-loc') ?? has('master-baseline');
    const lasting = configuration.nodes.find(({ name }) => name === node.name)?.attributes ?? [];
    const data = valueIn(lasting, `${id}-data-status`);
    const isPrimary = state === 'PRI';
    const isAlone = state === 'HS:alone' || data === 'DISCONNECT';
    return [
      {
        node: node.name,
        role: isPrimary ? 'primary' : 'replica',
        atMs: 0,
        ...(shown === undefined ? {} : { shown }),
        ...(isPrimary ? {} : { sync: data === 'STREAMING|SYNC' ? 'waits' : 'follows' }),
        ...(isAlone && !isPrimary ? { trouble: 'it is not connected to a primary' } : {}),
      },
    ];
  });
  if (reports.length === 0) return undefined;
  const primary = reports.find(({ role }) => role === 'primary');
  const others = reports.filter((each) => each !== primary).map(({ node }) => node);
  const hasSyncStandby = reports.some(({ sync }) => sync === 'waits');
  return {
    id,
    copies: reports,
    safeToLose: !primary ? [] : hasSyncStandby ? [primary.node, ...others] : others,
  };
}

/** Returns the nodes that the agent's parameter `hosts` names, or undefined if it names none. */
export function nodesIn(hosts: string | undefined): string[] | undefined {
  return hosts?.match(/[^\s=]+(?==)/g) ?? undefined;
}
