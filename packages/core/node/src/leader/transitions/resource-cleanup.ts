import { provesStopped, type ReportRegistry } from '@holdfast/cluster-state';
import { OP_STATUS, ownershipSubject, type ResourceHistory } from '@holdfast/model';
import type { Uses } from '../../node-context.ts';

type Context = Uses<'outbox' | 'replica' | 'maintenanceScope'>;

/** Selects the failures to clear. */
export interface CleanupScope {
  /** Null for all resources. */
  readonly resource: string | null;
  /** Default: all operations. */
  readonly operation?: string | undefined;
  /** Default: all nodes. */
  readonly node?: string | undefined;
}

/**
 * Returns the history ids of a resource, or of all primitives inside a group, clone or bundle. Each instance of a
 * unique clone has its own id.
 */
export function historyIdsOf(
  { replica }: Context,
  reports: ReportRegistry,
  resource: string,
): readonly string[] {
  const inside = [...replica.facts.primitives]
    .filter(([id, { parents }]) => id === resource || parents.includes(resource))
    .map(([id]) => id);
  const ids = new Set(inside.length > 0 ? inside : [resource]);
  for (const name of replica.state.members.keys())
    for (const id of reports.get(name)?.histories.keys() ?? [])
      if (inside.includes(ownershipSubject(id).resource) || replica.facts.definitionOf(id)?.id === resource)
        ids.add(id);
  return [...ids];
}

/**
 * Orders nodes to clear failures, so that the failed resources may be tried there again.
 * @param isRetry whether the cluster itself tries again, which continues the streak
 */
export function clearFailures(
  context: Context,
  { resource, operation, node }: CleanupScope,
  isRetry = false,
): void {
  const { replica, outbox } = context;
  const { term } = replica.consensus;
  for (const { name, status } of replica.state.members.values()) {
    if (status !== 'admitted' || (node !== undefined && node !== name)) continue;
    const order = { kind: 'records', term, order: 'cleanup', resource, name: null, value: null } as const;
    outbox.send(name, { ...order, operation: operation ?? null, ...(isRetry && { name: 'retry' }) });
  }
}

/**
 * Orders nodes to reprobe the resources that they consider stopped, which an operator or another manager may have
 * started. Nothing starts until all nodes have done so. An active instance is reprobed only if it has no recurring
 * monitor, and is exclusive or in maintenance mode. Its ownership record keeps its dependents running meanwhile.
 */
export function orderReprobe(context: Context, reports: ReportRegistry, choice: CleanupScope): void {
  const { replica, maintenanceScope } = context;
  for (const { name, status } of replica.state.members.values()) {
    if (status !== 'admitted' || (choice.node !== undefined && choice.node !== name)) continue;
    const histories = reports.get(name)?.histories ?? new Map<string, ResourceHistory>();
    const selected = choice.resource === null ? [...histories.values()] : [histories.get(choice.resource)];
    for (const history of selected) {
      if (history === undefined) continue;
      const { id: resource } = history;
      const mayProbe = replica.facts.isExclusive(resource) || maintenanceScope.coversInstance(resource, name);
      if (provesStopped(history)) reports.forget(name, resource);
      else if (!mayProbe || !isUnmonitored(history)) continue;
      sendReprobe(context, name, resource);
    }
  }
}

/** Orders a node to probe a resource again. */
export function sendReprobe({ replica, outbox }: Context, node: string, resource: string): void {
  const { term } = replica.consensus;
  outbox.send(node, {
    kind: 'records',
    term,
    order: 'reprobe',
    resource,
    name: null,
    value: null,
    operation: null,
  });
}

function isUnmonitored({ copy, operations }: ResourceHistory): boolean {
  return (
    copy !== undefined &&
    operations.every(({ intervalMs, opStatus }) =>
      intervalMs > 0 ? opStatus === OP_STATUS.cancelled : opStatus !== OP_STATUS.pending,
    )
  );
}

/** Returns whether an id names a configured resource or one of its instances, or a deleted one that has left traces. */
export function isKnownResource({ replica }: Context, reports: ReportRegistry, id: string): boolean {
  const { facts, state } = replica;
  const { resource } = ownershipSubject(id);
  return (
    facts.definitionOf(resource) !== undefined ||
    state.retired.get(resource) !== undefined ||
    state.configuration.configuration.resources.some((each) => each.id === resource) ||
    [...facts.primitives.values()].some(({ parents }) => parents.includes(resource)) ||
    [...state.members.keys()].some((name) => reports.get(name)?.histories.has(id))
  );
}
