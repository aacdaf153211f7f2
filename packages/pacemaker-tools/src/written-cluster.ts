import { parseBoolean } from '@holdfast/model';
import { ConfigurationFacts } from '@holdfast/node';
import type { Cluster } from './cluster.ts';

/** The leader of a cluster when its configuration was written into a file, and what it ran on. */
export interface WrittenCluster {
  readonly stack: string;
  readonly dc?: { readonly name: string; readonly id: string; readonly version: string };
  readonly quorate: boolean;
}

/** Read from the document and from options that Pacemaker keeps there; undefined for a cluster. */
export function writtenCluster(cluster: Cluster): WrittenCluster | undefined {
  const header = cluster.written?.();
  if (!header) return undefined;
  const { configuration } = cluster.configuration();
  const facts = new ConfigurationFacts(configuration);
  const leader = configuration.nodes.find(({ id }) => id === header['dc-uuid']);
  const version = facts.option('dc-version') ?? 'unknown';
  return {
    stack: facts.option('cluster-infrastructure') ?? 'unknown',
    ...(leader ? { dc: { version, name: leader.name, id: leader.id } } : {}),
    quorate: parseBoolean(header['have-quorum'] ?? '') === true,
  };
}
