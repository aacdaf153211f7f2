import { type ClusterState, compareNames, type NodeInstance } from '@holdfast/policy-engine';

/** One attribute of a node as the status display shows it. */
export interface ShownAttribute {
  readonly name: string;
  readonly value: string;
  /** The value expected of a `ping` attribute: the number of hosts times the multiplier. */
  readonly expected?: number | undefined;
}

export interface ShownAttributes {
  readonly node: NodeInstance;
  readonly attributes: readonly ShownAttribute[];
}

/** Matches attributes that are internal or are displayed elsewhere in the status. */
const HIDDEN = /^(#|fail-count-|last-failure-|(shutdown|terminate|standby|maintenance)$)/;

/** Returns the attributes of each online node that has any, with nodes and attributes sorted by name. */
export function shownAttributes(state: ClusterState): ShownAttributes[] {
  const nodes = [...state.nodes].filter(({ online }) => online);
  nodes.sort((a, b) => compareNames(a.name, b.name));
  return nodes.flatMap((node) => {
    const names = [...node.attributes.keys()].filter((name) => !HIDDEN.test(name)).sort(compareNames);
    if (names.length === 0) return [];
    const attributes = names.map((name): ShownAttribute => {
      const expected = expectedConnectivity(state, name);
      return {
        name,
        value: node.attributes.get(name) ?? '',
        expected,
      };
    });
    return [{ node, attributes }];
  });
}

/** Returns the value that a `ping` resource would give this attribute if all its hosts responded. */
function expectedConnectivity(state: ClusterState, name: string): number | undefined {
  for (const resource of state.allResources) {
    if (!resource.isPrimitive || !/^pingd?$/.test(resource.agent)) continue;
    const parameters = new Map(
      resource.configured.params.flatMap(({ pairs }) =>
        pairs.map((pair) => [pair.name, pair.value] as const),
      ),
    );
    if ((parameters.get('name') ?? 'pingd') !== name) continue;
    const hosts = (parameters.get('host_list') ?? '').split(/\s+/).filter((host) => host !== '');
    return hosts.length * Number.parseInt(parameters.get('multiplier') ?? '1', 10);
  }
  return undefined;
}
