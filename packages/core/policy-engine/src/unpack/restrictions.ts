import { type BanReason, INFINITY_SCORE } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import { Role } from '../state/role.ts';
import { addLocation } from '../steps/locations.ts';
import { ConstraintResources } from './constraints/constraint-resources.ts';

/** The prefix of a score source that is followed by its own description. */
export const DESCRIBED_SOURCE = '#because ';

const BANS: Readonly<Record<BanReason, string>> = {
  'being-probed': 'the node is still being probed',
  stalled: 'the node cannot store the log',
  drained: 'the node is drained',
  migrating: 'it is being migrated to another node',
  probation: 'it has only just been restarted after repeated failures',
  'held-elsewhere': 'another node holds it',
};

/** Applies the restrictions that the nodes' states carry. A ban acts like a location constraint. */
export function unpackRestrictions(state: ClusterState): void {
  const restricted = state.nodes.filter(({ status }) => status?.restrictions !== undefined);
  if (restricted.length === 0) return;
  const index = new ConstraintResources(state);
  for (const node of restricted)
    for (const { resource: id, role, reason } of node.status?.restrictions ?? [])
      for (const resource of id === undefined ? state.resources : index.known([id]))
        addLocation(state, {
          id: `${DESCRIBED_SOURCE}${BANS[reason]}`,
          resource,
          nodes: [{ node, score: -INFINITY_SCORE }],
          role: role ? Role.promoted : Role.unknown,
        });
}
