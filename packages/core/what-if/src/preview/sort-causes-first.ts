import { type PolicyResult, type ResourceInstance, startBlockedBy } from '@holdfast/policy-engine';
import { printedId } from '../output/primitive-line.ts';
import { matchesSubject } from './compute-preview.ts';

/** Sorts inactive resources after their colocation primaries and blockers, so that root causes come first. */
export function sortCausesFirst(
  idle: readonly InactiveResource[],
  { state, explanation }: PolicyResult,
): InactiveResource[] {
  if (idle.length < 2) return [...idle];
  const names = new Set(idle.map(({ resource }) => resource));
  const dependencies = new Map<string, Set<string>>();
  const addDependency = (dependentName: string, dependency: string): void => {
    if (dependentName !== dependency && names.has(dependentName) && names.has(dependency))
      dependencies.set(dependentName, (dependencies.get(dependentName) ?? new Set()).add(dependency));
  };
  for (const { score, dependent, primary } of state.colocations)
    if (score > 0)
      for (const name of namesIn(dependent))
        for (const dependency of namesIn(primary)) addDependency(name, dependency);
  for (const { resource } of idle) {
    const own = explanation.find((each) => matchesSubject(each.resource, resource));
    const needed = own && startBlockedBy(own);
    const dependency = state.allResources.find(({ id }) => id === needed);
    if (dependency) for (const name of namesIn(dependency)) addDependency(resource, name);
  }
  return sortTopologically(idle, dependencies);
}

function namesIn(resource: ResourceInstance): Set<string> {
  if (resource.isPrimitive) return new Set([printedId(resource)]);
  return new Set(resource.children.flatMap((child) => [...namesIn(child)]));
}

/** Sorts resources topologically. Within a cycle, any of them may come first. */
function sortTopologically(
  idle: readonly InactiveResource[],
  dependencies: ReadonlyMap<string, ReadonlySet<string>>,
): InactiveResource[] {
  const found: InactiveResource[] = [];
  const seen = new Set<string>();
  const visit = (each: InactiveResource): void => {
    if (seen.has(each.resource)) return;
    seen.add(each.resource);
    const own = dependencies.get(each.resource);
    if (own) for (const dependency of idle) if (own.has(dependency.resource)) visit(dependency);
    found.push(each);
  };
  for (const each of idle) visit(each);
  return found;
}

/** A resource that is inactive or has no promoted instance. Never a fence device, which need not be running. */
export interface InactiveResource {
  readonly resource: string;
  /** Set if the resource is active but none of its instances is promoted. @default false */
  readonly unpromoted?: true;
  /** Set if a node could take it over, but is not ready to. */
  readonly lacksReadyNode?: true;
  /** Why each node was rejected, or why no instance can be promoted. */
  readonly reason?: string;
}
