import type { NodeInstance, ResourceInstance } from '@holdfast/policy-engine';
import { agentName, primitiveLine } from './primitive-line.ts';
import { formatResource } from './resource-lines.ts';
import { type StatusContext, type StatusLine, statusLine } from './status-line.ts';

/** Returns false for the implicit connections of guest nodes, and for removed resources that have stopped. */
export function isShown(resource: ResourceInstance): boolean {
  return resource.meta.get('internal_rsc') !== 'true' && (!resource.removed || isActiveAnywhere(resource));
}

function isActiveAnywhere(resource: ResourceInstance): boolean {
  return resource.runningOn.length > 0 || resource.children.some(isActiveAnywhere);
}

/** Lists all resources, or only the active or the inactive ones. */
export function resourceLines(context: StatusContext, which: 'all' | 'active' | 'inactive'): StatusLine[] {
  const lines = context.state.resources.filter(isShown).map((each) => formatResource(each, context));
  if (which === 'all') return lines;
  const stopped = which === 'inactive';
  return selectLines(lines, stopped, stopped || context.listsInstances === true);
}

/**
 * Keeps the lines whose `stopped` flag has the given value, and the headings above them.
 * @param wholeClones a clone with one matching instance also keeps the lines of its other instances
 */
function selectLines(lines: readonly StatusLine[], stopped: boolean, wholeClones: boolean): StatusLine[] {
  return lines.flatMap((line) => {
    if (line.stopped !== undefined) return line.stopped === stopped ? [line] : [];
    const children = selectLines(line.children, stopped, wholeClones);
    if (children.length === 0) return [];
    if (!wholeClones || line.resource?.kind !== 'clone') return [{ ...line, children }];
    const siblings = line.children.flatMap((child) =>
      child.stopped === undefined ? selectLines([child], stopped, wholeClones) : [child],
    );
    return [{ ...line, children: siblings }];
  });
}

/** Lists the primitives that are active on a node, or about to start there. */
export function resourceLinesOn(node: NodeInstance, context: StatusContext): StatusLine[] {
  const visit = (resource: ResourceInstance): StatusLine[] => {
    if (!resource.isPrimitive) return resource.children.flatMap(visit);
    if (!resource.runningOn.includes(node) && resource.pendingNode !== node) return [];
    return [primitiveLine(resource, { ...context, omitNodes: true })];
  };
  return context.state.resources.flatMap(visit);
}

/**
 * Replaces the lines of primitives with a count for each agent and node, as `crm_mon --brief` does. Clones and bundles
 * are unchanged.
 * @param withTotals also print how many primitives use the agent; a group always does
 */
export function briefLines(lines: readonly StatusLine[], withTotals: boolean): StatusLine[] {
  const byAgent = Map.groupBy(lines, ({ resource }) => (resource?.isPrimitive ? agentName(resource) : ''));
  const counts = [...byAgent].flatMap(([agent, all]) => {
    if (agent === '') return [];
    const active = all.filter(({ stopped }) => !stopped);
    const byNode = Map.groupBy(active, ({ node }) => node?.name ?? '');
    if (byNode.size === 0) byNode.set('', []);
    return [...byNode].map(([node, { length }]) =>
      statusLine(`${withTotals ? `${length}/${all.length}` : length}\t(${agent}):\tActive ${node}`),
    );
  });
  const collections = (byAgent.get('') ?? []).map((line) =>
    line.resource?.kind === 'group' ? { ...line, children: briefLines(line.children, true) } : line,
  );
  return [...counts, ...collections];
}
