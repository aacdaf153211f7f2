import {
  compareNames,
  type NodeInstance,
  parseRole,
  type ResourceInstance,
  Role,
} from '@holdfast/policy-engine';
import { failedProbeText } from './failed-probe.ts';
import { isActive, primitiveLine, printedId } from './primitive-line.ts';
import { type StatusContext, type StatusLine, statusLine } from './status-line.ts';

export function formatResource(resource: ResourceInstance, context: StatusContext): StatusLine {
  switch (resource.kind) {
    case 'primitive':
      return primitiveLine(resource, context);
    case 'group':
      return formatGroup(resource, context);
    case 'clone':
      return formatClone(resource, context);
    case 'bundle':
      return formatBundle(resource, context);
  }
}

function formatGroup(group: ResourceInstance, context: StatusContext): StatusLine {
  const header = `Resource Group: ${group.id}${flagText(stateFlags(group))}:`;
  const children = group.children.map((member) => formatResource(member, context));
  return { text: header, children, resource: group };
}

function flagText(flags: readonly string[]): string {
  return flags.length === 0 ? '' : ` (${flags.join(', ')})`;
}

/** Returns true if the target role stops a group, clone or bundle, or keeps a promotable clone unpromoted. */
export function isDisabled(resource: ResourceInstance): boolean {
  const target = parseRole(resource.meta.get('target-role'));
  return target === Role.stopped || (target === Role.unpromoted && resource.promotable);
}

function stateFlags(resource: ResourceInstance): string[] {
  const flags: string[] = [];
  if (isDisabled(resource)) flags.push('disabled');
  if (resource.maintenance) flags.push('maintenance');
  else if (!resource.managed) flags.push('unmanaged');
  return flags;
}

interface CloneLists {
  readonly full: StatusLine[];
  readonly promoted: NodeInstance[];
  readonly started: NodeInstance[];
  active: number;
}

/**
 * Formats a clone, condensing ordinary instances into one node list per role. An instance gets its own line if it is
 * orphaned, unmanaged, failed, pending, on an unclean node or spread over several nodes, or if the clone is globally
 * unique.
 */
function formatClone(clone: ResourceInstance, context: StatusContext): StatusLine {
  const flags = stateFlags(clone);
  if (clone.unique) flags.unshift('unique');
  if (clone.promotable) flags.unshift('promotable');
  const child = clone.configured.kind === 'clone' ? clone.configured.child.id : clone.configured.id;
  const lists: CloneLists = { full: [], promoted: [], started: [], active: 0 };
  for (const instance of clone.children) addInstance(clone, instance, lists, context);
  // If the clone has no `target-role`, use that of its first instance.
  const target = parseRole(clone.meta.get('target-role') ?? clone.children[0]?.meta.get('target-role'));
  const lines = [...lists.full];
  if (lists.promoted.length > 0) lines.push(nodeLine('Promoted', lists.promoted));
  if (lists.started.length > 0) {
    const limited = target === Role.unpromoted ? 'Unpromoted (target-role)' : 'Unpromoted';
    lines.push(nodeLine(clone.promotable ? limited : 'Started', lists.started));
  }
  if (!clone.unique && !context.listsInstances && (clone.clone?.max ?? 0) > lists.active) {
    lines.push(...stoppedLines(clone, target === Role.stopped, context));
  }
  return { text: `Clone Set: ${clone.id} [${child}]${flagText(flags)}:`, children: lines, resource: clone };
}

function addInstance(
  clone: ResourceInstance,
  instance: ResourceInstance,
  lists: CloneLists,
  context: StatusContext,
): void {
  const partlyActive = isActive(instance, false);
  if (clone.unique || context.listsInstances) {
    if (partlyActive || !instance.removed) lists.full.push(formatResource(instance, context));
    return;
  }
  if (!partlyActive) return;
  const needsOwnLine = some(
    instance,
    (each) =>
      each.removed || !each.managed || each.failed || (context.pending && each.pendingTask !== undefined),
  );
  const node = isActive(instance, true) ? singleLocation(instance) : undefined;
  if (needsOwnLine || node === undefined || (!node.online && node.unclean)) {
    lists.full.push(formatResource(instance, context));
    return;
  }
  lists.active += 1;
  (highestRole(instance) > Role.unpromoted ? lists.promoted : lists.started).push(node);
}

function stoppedLines(clone: ResourceInstance, disabled: boolean, context: StatusContext): StatusLine[] {
  const byText = new Map<string, NodeInstance[]>();
  const running = new Set(clone.children.flatMap((instance) => [...locations(instance)]));
  const first = clone.children[0] ?? clone;
  for (const node of [...context.state.nodes].sort((a, b) => compareNames(a.name, b.name))) {
    if (!mayListAsStopped(clone, node, context) || running.has(node)) continue;
    const probe = failedProbeText(first, node.name, context);
    const text = probe === undefined ? (disabled ? 'Stopped (disabled)' : 'Stopped') : `Stopped (${probe})`;
    byText.set(text, [...(byText.get(text) ?? []), node]);
  }
  return [...byText].sort(([a], [b]) => (a < b ? -1 : 1)).map(([text, nodes]) => nodeLine(text, nodes, true));
}

/**
 * Returns whether a clone may be listed as stopped on a node. A node with a history of the clone qualifies. In a
 * symmetric cluster, so does any node that was known when the clone was unpacked. Bundle replicas never qualify.
 */
function mayListAsStopped(clone: ResourceInstance, node: NodeInstance, { state }: StatusContext): boolean {
  if (node.connection?.replica !== undefined) return false;
  return (state.options.symmetric && !node.late) || some(clone, (each) => each.knownOn.has(node.index));
}

function nodeLine(label: string, nodes: readonly NodeInstance[], stopped = false): StatusLine {
  const names = nodes.map(({ name }) => name).sort(compareNames);
  return { text: `${label}: [ ${names.join(' ')} ]`, children: [], stopped };
}

function some(resource: ResourceInstance, test: (each: ResourceInstance) => boolean): boolean {
  return test(resource) || resource.children.some((child) => some(child, test));
}

function locations(resource: ResourceInstance): Set<NodeInstance> {
  if (resource.isPrimitive) return new Set(resource.runningOn);
  return new Set(resource.children.flatMap((child) => [...locations(child)]));
}

function singleLocation(resource: ResourceInstance): NodeInstance | undefined {
  const nodes = [...locations(resource)];
  return nodes.length === 1 ? nodes[0] : undefined;
}

function highestRole(resource: ResourceInstance): Role {
  if (resource.isPrimitive) return resource.role;
  return resource.children.reduce<Role>((highest, child) => {
    const role = highestRole(child);
    return role > highest ? role : highest;
  }, Role.unknown);
}

/** Formats a bundle with one line per replica, showing the bundled resource's state and the container's node. */
function formatBundle(resource: ResourceInstance, context: StatusContext): StatusLine {
  const replicas = resource.bundle?.replicas ?? [];
  const flags = stateFlags(resource);
  if (resource.unique) flags.unshift('unique');
  const lines = replicas.flatMap((replica) => {
    if (context.listsInstances) return [formatReplica(replica, context)];
    const shown = replica.child ?? replica.container;
    if (shown === undefined) return [];
    const { container, remote, ipAddress } = replica;
    const address = ipAddress === undefined ? '' : ` (${ipAddress})`;
    const name = `${printedId(remote ?? container ?? shown)}${address}`;
    return [primitiveLine(shown, context, name, container?.runningOn.slice(0, 1) ?? [])];
  });
  const kind = replicas.length > 1 ? 'Container bundle set' : 'Container bundle';
  return {
    text: `${kind}: ${resource.id} [${resource.bundle?.image ?? ''}]${flagText(flags)}:`,
    children: lines,
    resource,
  };
}

type Replica = NonNullable<ResourceInstance['bundle']>['replicas'][number];

function formatReplica(
  { offset, ip, child, container, remote }: Replica,
  context: StatusContext,
): StatusLine {
  const parts = [ip, child, container, remote].filter((each) => each !== undefined);
  return statusLine(
    `Replica[${offset}]`,
    parts.map((each) => formatResource(each, context)),
  );
}
