import { type Configuration, ConfigurationFacts } from '@holdfast/model';
import { fenceDevices } from './configured-devices.ts';
import { hostAttributes } from './device-rules.ts';
import { switchesOutlets } from './fence-agent-traits.ts';
import { cutsPower, hasTopology, levelsFor, type TopologyQuery } from './fence-topology.ts';

/** Something that only the operator knows about a fence device. Until it is configured, a failover may be lost. */
export interface FencingDecision {
  readonly kind: 'device-kind' | 'outlets' | 'fabric-scope';
  /** The devices concerned. */
  readonly devices: readonly string[];
  readonly problem: string;
  readonly remedy: string;
}

const MAX_NAMED = 5;

/** Returns the decisions that a configuration leaves open. @param nodes the nodes that run resources */
export function openFencingDecisions(
  configuration: Configuration,
  nodes: readonly string[],
): FencingDecision[] {
  const devices = fenceDevices(configuration, { members: nodes });
  const decisions = devices
    .filter(({ isUndeclared }) => isUndeclared)
    .map(({ id, agent }) => deviceKind(id, agent));
  const hasChoice = devices.some(({ agent, traits }) => switchesOutlets(agent) || traits.effect === 'fabric');
  if (!hasChoice) return decisions;
  const facts = new ConfigurationFacts(configuration);
  const queries = nodes.map((target) => ({
    target,
    attributes: hostAttributes(configuration, target, facts.resolved.context.baseRule),
    levels: configuration.fencingTopology,
    devices,
  }));
  return [...decisions, ...outlets(queries), ...fabricScope(facts, queries)];
}

function deviceKind(id: string, agent: string): FencingDecision {
  return {
    kind: 'device-kind',
    devices: [id],
    problem: `${id} does not declare whether ${agent} stops the host, or only cuts it off from storage or a network`,
    remedy: `give it the meta attribute provides=power or provides=unfencing, as in: holdfast resource meta ${id} set provides power`,
  };
}

function outlets(queries: readonly TopologyQuery[]): FencingDecision[] {
  const shared = queries.flatMap((query) =>
    (hasTopology(query) ? [] : levelsFor(query))
      .filter((level) => level.length > 1)
      .map((level) => ({ node: query.target, devices: level.map(({ id }) => id) })),
  );
  return [...Map.groupBy(shared, ({ devices }) => devices.join()).values()].map((group) => {
    const devices = group[0]?.devices ?? [];
    return {
      kind: 'outlets',
      devices,
      problem: `${named(devices)} may each supply power to ${named(group.map(({ node }) => node))}, so fencing needs all of them`,
      remedy: `state that for each node, as in "fencing_topology ${group[0]?.node}: ${devices.join()}", or list the nodes of each device in its pcmk_host_map`,
    };
  });
}

function fabricScope(facts: ConfigurationFacts, queries: readonly TopologyQuery[]): FencingDecision[] {
  // The timeout of a watchdog releases whatever a fabric does not.
  if (facts.value('fencing-watchdog-timeout') > 0) return [];
  const levels = queries.flatMap((query) => levelsFor(query)).filter((level) => !cutsPower(level));
  const devices = [...new Set(levels.flat().map(({ id }) => id))];
  const undecided = [...facts.primitives].flatMap(([id, { primitive, prefersAvailability }]) =>
    primitive.class === 'stonith' || prefersAvailability || facts.resolved.meta(id).has('requires') ? [] : id,
  );
  if (devices.length === 0 || undecided.length === 0) return [];
  return [
    {
      kind: 'fabric-scope',
      devices,
      problem: `fencing by ${named(devices)} leaves a node running, so it does not allow a failover of ${named(undecided)}`,
      remedy:
        'set the meta attribute requires=unfencing on each resource that can do no harm once its node is cut off, ' +
        'and requires=fencing on the others',
    },
  ];
}

function named(names: readonly string[]): string {
  const more = names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : '';
  return names.slice(0, MAX_NAMED).join(', ') + more;
}
