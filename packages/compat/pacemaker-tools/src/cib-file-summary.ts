import { ConfigurationFacts, parseBoolean } from '@holdfast/model';
import type { Cluster } from './cluster.ts';

/** The cluster stack, DC and quorum state recorded in a CIB file. */
export interface CibFileSummary {
  readonly stack: string;
  readonly dc?: { readonly name: string; readonly id: string; readonly version: string };
  readonly quorate: boolean;
}

/** Reads the summary from a CIB file's root attributes and options. Undefined for a live cluster. */
export function cibFileSummary(cluster: Cluster): CibFileSummary | undefined {
  const header = cluster.fileHeader?.();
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
