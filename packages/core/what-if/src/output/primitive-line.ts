import {
  isPromotable,
  type NodeInstance,
  parseRole,
  type ResourceInstance,
  Role,
  roleName,
  shownRole,
} from '@holdfast/policy-engine';
import { failedProbeText } from './failed-probe.ts';
import type { StatusContext, StatusLine } from './status-line.ts';

/**
 * Describes one primitive or instance: `id (class:provider:type): state node (flags)`. A replica of a bundle passes its
 * own name and the node of its container.
 */
export function primitiveLine(
  resource: ResourceInstance,
  context: StatusContext,
  name = printedId(resource),
  nodes: readonly NodeInstance[] = nodesOf(resource),
): StatusLine {
  const node = nodes.length === 1 ? nodes[0] : undefined;
  const failed = resource.role > Role.unpromoted ? `FAILED ${roleName(resource.role)}` : 'FAILED';
  const state = resource.failed ? failed : displayedState(resource, context);
  let text = `${name}\t(${agentName(resource)}):\t${resource.removed ? ' ORPHANED' : ''} ${state}`;
  if (node !== undefined && !context.omitNodes) text += ` ${node.name}`;
  const flags = primitiveFlags(resource, node, context);
  if (flags.length > 0) text += ` (${flags.join(', ')})`;
  if (nodes.length > 1 && !context.omitNodes) text += ` [ ${nodes.map((each) => each.name).join(' ')} ]`;
  const probe =
    resource.role === Role.stopped && flags.length === 0
      ? failedProbeText(resource, undefined, context)
      : undefined;
  if (probe !== undefined) text += ` (${probe}) `;
  const stopped = state === 'Stopped' && !resource.removed;
  return { text, children: [], resource, node: context.omitNodes ? undefined : node, stopped };
}

function nodesOf({ runningOn, pendingNode, lockNode }: ResourceInstance): readonly NodeInstance[] {
  const node = pendingNode ?? lockNode;
  return runningOn.length > 0 || node === undefined ? runningOn : [node];
}

/** Returns `class:provider:type`. */
export function agentName({ standard, provider, agent }: ResourceInstance): string {
  return [standard, provider, agent].filter((part) => part !== undefined).join(':');
}

/**
 * Returns whether any member (with `wholly`, every member) is active. An instance on an offline node counts only if the
 * node is unclean or the resource is unmanaged.
 */
export function isActive(resource: ResourceInstance, wholly: boolean): boolean {
  if (!resource.isPrimitive) {
    return wholly
      ? resource.children.every((child) => isActive(child, true))
      : resource.children.some((child) => isActive(child, false));
  }
  return resource.runningOn.some((node) => node.online || node.unclean || !resource.managed);
}

/** Returns the id to display. Instances of anonymous clones use the configured id. */
export function printedId(resource: ResourceInstance): string {
  return resource.unique || resource.parent === undefined ? resource.id : resource.configured.id;
}

const PENDING_STATES: Readonly<Record<string, string>> = {
  start: 'Starting',
  stop: 'Stopping',
  migrate_to: 'Migrating',
  migrate_from: 'Migrating',
  promote: 'Promoting',
  demote: 'Demoting',
};

/** Returns the role of a primitive, or the name of the operation in progress. */
export function displayedState(resource: ResourceInstance, context: StatusContext): string {
  const pending = context.pending ? PENDING_STATES[resource.pendingTask ?? ''] : undefined;
  if (pending !== undefined) return pending;
  return shownRole(resource);
}

function primitiveFlags(
  resource: ResourceInstance,
  node: NodeInstance | undefined,
  context: StatusContext,
): string[] {
  const flags: string[] = [];
  if (node !== undefined && !node.online && node.unclean) flags.push('UNCLEAN');
  if (node !== undefined && node === resource.lockNode) flags.push('LOCKED');
  if (context.pending && resource.pendingTask === 'monitor') flags.push('Monitoring');
  const target = parseRole(resource.meta.get('target-role'));
  if (target === Role.stopped) flags.push('disabled');
  else if (target === Role.unpromoted && isPromotable(resource)) flags.push('target-role:Unpromoted');
  if (resource.blocked) flags.push('blocked');
  else if (resource.maintenance) flags.push('maintenance');
  else if (!resource.managed) flags.push('unmanaged');
  if (resource.ignoreFailure) flags.push('failure ignored');
  return flags;
}
