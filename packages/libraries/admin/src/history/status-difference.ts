import type { ClusterInformation } from '@holdfast/model';
import { readCluster } from '@holdfast/policy-engine';

/** Lists the differences in node state and resource placement between two cluster states. */
export function statusDifference(before: ClusterInformation, after: ClusterInformation): string[] {
  const [old, next] = [describeStates(before), describeStates(after)];
  return [...new Set([...old.keys(), ...next.keys()])]
    .sort()
    .filter((name) => old.get(name) !== next.get(name))
    .map((name) => `${name}: ${old.get(name) ?? 'absent'} -> ${next.get(name) ?? 'absent'}`);
}

function describeStates(information: ClusterInformation): ReadonlyMap<string, string> {
  const facts = new Map<string, string>();
  const { instances, nodes } = readCluster(information);
  const present = new Set(information.status.nodes.filter(isOnline).map(({ name }) => name));
  for (const { name, standby, maintenance } of nodes) {
    const modes = `${standby ? ', standby' : ''}${maintenance ? ', maintenance' : ''}`;
    facts.set(`node ${name}`, `${present.has(name) ? 'online' : 'offline'}${modes}`);
  }
  const placements = new Map<string, string[]>();
  for (const { resource, role, node, failed } of instances) {
    const placement = node === null ? [] : [`${role} on ${node}${failed ? ' (failed)' : ''}`];
    placements.set(resource, [...(placements.get(resource) ?? []), ...placement]);
  }
  for (const [resource, found] of placements)
    facts.set(`resource ${resource}`, found.length === 0 ? 'stopped' : found.sort().join(', '));
  return facts;
}

function isOnline({ join, crmd }: ClusterInformation['status']['nodes'][number]): boolean {
  return join === 'member' && crmd !== 'offline';
}
