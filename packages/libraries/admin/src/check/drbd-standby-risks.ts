import type { StatusReport } from '@holdfast/client';
import { findInBlocks } from '@holdfast/formats';
import { drbdResources, drbdStateAttribute, drbdStateFromText, drbdSuccessors } from '@holdfast/replication';
import type { Preview } from '../configuration/change-preview.ts';
import { canHostResources } from '../database/standby-risks.ts';

/** Returns a warning for each DRBD resource that a change leaves without a connected, up-to-date secondary. */
export function drbdStandbyRisks(resources: StatusReport['resources'], { now, after }: Preview): string[] {
  const leaves = (node: string) => canHostResources(now, node) && !canHostResources(after, node);
  const configured = drbdResources(now.configuration);
  return resources.flatMap(({ id, copies = [] }) => {
    const primary = copies.find(({ role }) => role === 'Promoted')?.node;
    if (!configured.has(id) || primary === undefined) return [];
    const stateOf = (node: string) => {
      const attributes = now.status.nodes.find(({ name }) => name === node)?.transientAttributes ?? [];
      return drbdStateFromText(findInBlocks(attributes, drbdStateAttribute(id)));
    };
    const nodes = copies.map(({ node }) => node);
    const successors = drbdSuccessors(primary, nodes, stateOf);
    if (successors.some((node) => canHostResources(after, node))) return [];
    if (leaves(primary))
      return [`no DRBD secondary of ${id} can take over from ${primary}: see holdfast status`];
    return successors.some(leaves)
      ? [`after this change, only ${primary} has the current data of ${id}`]
      : [];
  });
}
