import { heldBackBy, type PolicyResult, type ResourceInstance } from '@holdfast/policy-engine';
import { printedId } from '../output/primitive-line.ts';
import { isAbout } from './plan-of.ts';

/** Sorts inactive resources after their colocation primaries and blockers, so that root causes come first. */
export function causesFirst(
  idle: readonly IdleResource[],
  { state, explanation }: PolicyResult,
): IdleResource[] {
  if (idle.length < 2) return [...idle];
  const names = new Set(idle.map(({ resource }) => resource));
  const leads = new Map<string, Set<string>>();
  const follow = (follower: string, lead: string): void => {
    if (follower !== lead && names.has(follower) && names.has(lead))
      leads.set(follower, (leads.get(follower) ?? new Set()).add(lead));
  };
  for (const { score, dependent, primary } of state.colocations)
    if (score > 0)
      for (const name of namesIn(dependent)) for (const lead of namesIn(primary)) follow(name, lead);
  for (const { resource } of idle) {
    const own = explanation.find((each) => isAbout(each.resource, resource));
    const needed = own && heldBackBy(own);
    const lead = state.allResources.find(({ id }) => id === needed);
    if (lead) for (const name of namesIn(lead)) follow(resource, name);
  }
  return sorted(idle, leads);
}

/** Returns the displayed ids of the primitives in a resource. */
function namesIn(resource: ResourceInstance): Set<string> {
  if (resource.isPrimitive) return new Set([printedId(resource)]);
  return new Set(resource.children.flatMap((child) => [...namesIn(child)]));
}

/** Sorts resources topologically. Within a cycle, any of them may come first. */
function sorted(
  idle: readonly IdleResource[],
  leads: ReadonlyMap<string, ReadonlySet<string>>,
): IdleResource[] {
  const found: IdleResource[] = [];
  const seen = new Set<string>();
  const visit = (each: IdleResource): void => {
    if (seen.has(each.resource)) return;
    seen.add(each.resource);
    const own = leads.get(each.resource);
    if (own) for (const lead of idle) if (own.has(lead.resource)) visit(lead);
    found.push(each);
  };
  for (const each of idle) visit(each);
  return found;
}

/**
 * A resource that is not active on any node, or has no promoted instance. Fence devices are excluded, because they only
 * need to be reachable.
 */
export interface IdleResource {
  readonly resource: string;
  /** Set if the resource is active but none of its instances is promoted. @default false */
  readonly unpromoted?: true;
  /** Why each node was rejected, or why no instance can be promoted. */
  readonly reason?: string;
}
