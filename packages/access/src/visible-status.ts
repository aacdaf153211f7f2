import { type StatusReport, warningFields } from '@holdfast/protocol';
import type { AccessNode } from './access-node.ts';
import type { EffectivePermissions } from './effective-permissions.ts';

/**
 * Filters a status to the nodes and resources that a user may read. Fencing history, tickets and warnings require read
 * access to the whole status section.
 */
export function visibleStatus(status: StatusReport, rights: EffectivePermissions): StatusReport {
  const section = rights.root.childNodes.find(({ nodeName }) => nodeName === 'status');
  const states = new Map(section?.childNodes.map((state) => [state.values.get('uname') ?? '', state]));
  const histories = new Map<string, AccessNode>();
  for (const [node, state] of states)
    for (const each of descendants(state, 'lrm_resource')) histories.set(`${each.id} ${node}`, each);
  const configured = new Map(
    rights.root.childNodes.flatMap((each) => descendants(each)).map((each) => [each.id, each]),
  );
  const sees = (node: AccessNode | undefined) => node !== undefined && rights.mayRead(node);
  const seesHistory = (resource: string, node: string) => sees(histories.get(`${resource} ${node}`));
  const seesAll = sees(section);
  const { object: _, ...votes } = status.votes;
  return {
    ...status,
    votes: seesAll ? status.votes : votes,
    nodes: status.nodes.filter(({ name }) => sees(states.get(name))),
    resources: status.resources
      .filter(({ id, parents }) =>
        sees(configured.get(id.replace(/:\d+$/, '')) ?? configured.get(parents.at(-1))),
      )
      .map((each) => ({ ...each, nodes: each.nodes.filter((node) => seesHistory(each.id, node)) })),
    failures: status.failures.filter(({ resource, node }) => seesHistory(resource, node)),
    fencing: seesAll ? status.fencing : { ...status.fencing, pending: [], history: [] },
    ...(status.tickets && !seesAll ? { tickets: [] } : {}),
    ...(seesAll ? {} : warningFields([])),
  };
}

function descendants(node: AccessNode, name?: string): AccessNode[] {
  const inside = node.childNodes.flatMap((child) => descendants(child, name));
  return name === undefined || node.nodeName === name ? [node, ...inside] : inside;
}
