import { heldBackBy, type PolicyResult, type ResourceInstance } from '@holdfast/policy-engine';
import { printedId } from '../output/primitive-line.ts';
import { isAbout } from './plan-of.ts';

/** Puts each resource behind those that it has to be with or that it waits for: what stops first is the cause. */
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

/** Names of the primitives in a resource, as people know them. */
function namesIn(resource: ResourceInstance): Set<string> {
  if (resource.isPrimitive) return new Set([printedId(resource)]);
  return new Set(resource.children.flatMap((child) => [...namesIn(child)]));
}

/** Of those that follow each other in a ring any may be the first. */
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

/** A service, or the promoted role of one, that is nowhere. Fence devices are none: what counts is who reaches them. */
export interface IdleResource {
  readonly resource: string;
  /** It runs, and no copy of it is promoted. @default false */
  readonly unpromoted?: true;
  /** The reasons against each node, or against a promotion. */
  readonly reason?: string;
}
