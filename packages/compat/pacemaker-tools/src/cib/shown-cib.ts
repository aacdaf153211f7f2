import {
  type ClusterInformation,
  type Configuration,
  type ConfiguredNode,
  cibHeader,
  withMarksOf,
  withoutMarks,
} from '@holdfast/model';
import { type Cluster, nodeNumber } from '../cluster.ts';

/*
 * The CIB of a live cluster differs from what is stored. As in Pacemaker, every node has an entry whose id is the
 * number that `crm_node` prints. The marks of runtime records are left out, because scripts search the CIB for the
 * names that they contain.
 */

/** Returns the local configuration as the CIB shows it. */
export function shownConfiguration(cluster: Cluster): Configuration {
  const { configuration } = cluster.configuration();
  if (cluster.fileHeader?.()) return configuration;
  const configured = new Set(configuration.nodes.map(({ name }) => name));
  const implied = cluster.nodes().flatMap(({ name }) => (configured.has(name) ? [] : bareNode(name)));
  const nodes = [...configuration.nodes, ...implied].map((node) =>
    node.type === 'remote' ? node : { ...node, id: nodeNumber(cluster, node.name) },
  );
  return { ...withoutMarks(configuration), nodes };
}

/** Returns the local configuration with the given status, as the CIB shows them. */
export function shownInformation(cluster: Cluster, information: ClusterInformation): ClusterInformation {
  // The leader's configuration has options adjusted for the policy engine.
  const configuration = shownConfiguration(cluster);
  if (cluster.fileHeader?.()) return { ...information, configuration };
  const ids = new Map(configuration.nodes.map(({ name, id }) => [name, id]));
  const nodes = information.status.nodes.map((node) => ({ ...node, id: ids.get(node.name) ?? node.id }));
  // A witness has no state, and a node without state would appear to be unclean.
  const known = new Set([...nodes, ...cluster.configuration().configuration.nodes].map(({ name }) => name));
  const entries = configuration.nodes.filter(({ name }) => known.has(name));
  const leader = information.header['dc-uuid'];
  const leaderName = information.status.nodes.find(({ id }) => id === leader)?.name ?? leader;
  const header = {
    ...information.header,
    ...(leaderName === undefined ? {} : { 'dc-uuid': nodeNumber(cluster, leaderName) }),
    // The version must be that of the configuration shown, or a patch could be based on older content than it claims.
    ...cibHeader(cluster.configuration().counter),
  };
  return {
    ...information,
    header,
    configuration: { ...configuration, nodes: entries },
    status: { ...information.status, nodes },
  };
}

/** Reverses `shownConfiguration` for an edited CIB, so that only the edit changes the stored configuration. */
export function storedConfiguration(cluster: Cluster, edited: Configuration): Configuration {
  if (cluster.fileHeader?.()) return edited;
  const { configuration } = cluster.configuration();
  const members = new Set(cluster.nodes().map(({ name }) => name));
  const nodes = edited.nodes.flatMap((node) => {
    if (node.id !== nodeNumber(cluster, node.name)) return node;
    const stored = configuration.nodes.find(({ name }) => name === node.name);
    if (stored) return { ...node, id: stored.id };
    if (!members.has(node.name)) return node;
    return isBare(node) ? [] : { ...node, id: node.name };
  });
  return withMarksOf(configuration, { ...edited, nodes });
}

function bareNode(name: string): ConfiguredNode {
  return { id: name, name, attributes: [], utilization: [] };
}

function isBare({ attributes, utilization, type, description, score }: ConfiguredNode): boolean {
  return attributes.length + utilization.length === 0 && (type ?? description ?? score) === undefined;
}
