import type { NodeReport } from '@holdfast/client';
import { assignment } from '@holdfast/formats';
import type { ConfiguredNode } from '@holdfast/model';

/** Formats all nodes with their configured type and attributes, in the format of `crm node show`. */
export function formatConfiguredNodes(
  configured: readonly ConfiguredNode[],
  reports: readonly NodeReport[],
  wanted?: string,
): string[] {
  // A CIB file without a status section shows no node online. In that case no node is marked as offline.
  const isStateKnown = reports.some(({ state }) => state === 'online');
  const names = new Set([...configured, ...reports].map(({ name }) => name));
  return [...names].flatMap((name) => {
    if (wanted !== undefined && name !== wanted) return [];
    const node = configured.find((each) => each.name === name);
    const { id = name, type = 'member', attributes = [] } = node ?? {};
    const isOffline = isStateKnown && reports.find((each) => each.name === name)?.state === 'offline';
    const pairs = attributes.flatMap((block) => block.pairs);
    const values = pairs.flatMap((pair) =>
      pair.name === undefined ? [] : [assignment(pair.name, pair.value ?? '')],
    );
    return [
      `${name}${id === name ? '' : `(${id})`}: ${type}${isOffline ? '(offline)' : ''}`,
      ...(values.length > 0 ? [`\t${values.join(' ')}`] : []),
    ];
  });
}
