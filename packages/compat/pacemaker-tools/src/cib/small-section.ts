import { formatCib, formatXml, readXml } from '@holdfast/formats';
import { EMPTY_CONFIGURATION } from '@holdfast/model';
import type { StatusReport } from '@holdfast/protocol';
import type { Cluster } from '../cluster.ts';
import type { CommandCall } from '../command-call.ts';
import { LEADER_TIMEOUT_MS, responseWithin } from '../leader-wait.ts';
import type { GivenOptions } from '../read-options.ts';
import { findElement } from './cib-document.ts';
import { shownConfiguration } from './shown-cib.ts';

/** The sections that do not grow with the resources. */
const SECTIONS: readonly (string | undefined)[] = ['crm_config', 'nodes'];

/**
 * Answers `cibadmin --query --scope SECTION` without building the rest of the CIB. Returns undefined for any other
 * call, and unless a leader responds promptly.
 */
export async function smallSection(
  call: CommandCall,
  given: GivenOptions,
  cluster: Cluster,
): Promise<string | undefined> {
  const scope = given.get('scope');
  const isPlain = call.program === 'cibadmin' && given.has('query') && given.size === 2;
  if (!isPlain || !SECTIONS.includes(scope)) return undefined;
  const response = await responseWithin(cluster, { kind: 'status', ofLeader: true }, LEADER_TIMEOUT_MS);
  if (!response?.ok) return undefined;
  const status = response.value as StatusReport;
  const { options, nodes } = shownConfiguration(cluster);
  // As in the whole CIB, a witness has an entry only if one is configured.
  const known = new Set(
    [...status.nodes.filter(({ witness }) => !witness), ...cluster.configuration().configuration.nodes].map(
      ({ name }) => name,
    ),
  );
  const configuration = {
    ...EMPTY_CONFIGURATION,
    options,
    nodes: nodes.filter(({ name }) => known.has(name)),
  };
  const root = readXml(formatCib({ header: {}, configuration, status: { nodes: [], tickets: [] } }));
  const section = findElement(root, ({ name }) => name === scope);
  return section && formatXml(section);
}
