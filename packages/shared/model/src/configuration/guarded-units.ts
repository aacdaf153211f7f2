import type { Configuration } from './configuration.ts';
import type { ConfigurationFacts } from './configuration-facts.ts';

/** The feature level from which no node can return to 0.13.0, which grants no permits and so could start no unit. */
export const GUARD_LEVEL = 11;

/** The classes of the agents whose services systemd can start by itself. */
export const GUARDED_CLASSES: readonly string[] = ['systemd', 'service', 'lsb'];

/** A resource whose unit must not start wherever systemd is asked to. */
export interface GuardedResource {
  readonly id: string;
  readonly agent: string;
}

/** Returns the full name of a unit, which is a service unless its suffix says otherwise. */
export function unitName(name: string): string {
  return /\.(service|socket|mount|timer|path|target|slice|automount)$/.test(name) ? name : `${name}.service`;
}

/** Returns the unit that stands for an init script, as systemd-sysv-generator(8) names it. */
export function unitOfScript(name: string): string {
  return `${name.replace(/\.sh$/, '').replaceAll('+', '\\x2b')}.service`;
}

/**
 * Returns the resources whose units a node guards. A clone for all nodes cannot run twice, and its unit may be one
 * without which the host cannot join the cluster. A node that never probes a resource may use its unit for itself.
 */
export function guardedResources(
  facts: ConfigurationFacts,
  { constraints }: Configuration,
  node: string,
): GuardedResource[] {
  const undiscovered = new Set(
    constraints.flatMap((each) =>
      each.kind === 'location' && each.node === node && each.resourceDiscovery === 'never'
        ? [each.resource]
        : [],
    ),
  );
  return [...facts.primitives].flatMap(([id, { primitive, parents }]) => {
    if (!GUARDED_CLASSES.includes(primitive.class ?? '')) return [];
    const isExempt = facts.runsEverywhere(id) || [id, ...parents].some((each) => undiscovered.has(each));
    return isExempt ? [] : { id, agent: `${primitive.class}:${primitive.type}` };
  });
}
