import { type BanReason, type HoldReason, INFINITY_SCORE, type Restriction } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { addLocation } from '../steps/locations.ts';
import { DESCRIBED_SOURCE, keepInPlace, leaveUnplaced } from '../steps/obstacles.ts';
import { ConstraintResources } from './constraints/constraint-resources.ts';

const BANS: Readonly<Record<BanReason, string>> = {
  'being-probed': 'the node is still being probed',
  stalled: 'the node cannot store the log',
  drained: 'the node is drained',
  migrating: 'it is being migrated to another node',
  'held-elsewhere': 'another node holds it',
  upgrading: 'a package manager has stopped it there, and is still running',
};

const HOLDS: Readonly<Record<HoldReason, (node: string) => string>> = {
  unprobed: (node) => `it may be active on ${node}, which is lost and has not probed it`,
  unrecorded: (node) => `it may be active on ${node}, which is lost`,
  'former-name': (node) => `it may still be active on ${node} under another name`,
  locks: (node) => `${node} is lost, and keeps its locks until it is fenced`,
  'on-fail-fence': (node) => `it has on-fail=fence, and waits for the fencing of ${node}`,
};

/** Applies the restrictions that the nodes' states carry. */
export function unpackRestrictions(state: ClusterState): void {
  const restricted = state.nodes.filter(({ status }) => status?.restrictions !== undefined);
  if (restricted.length === 0) return;
  const index = new ConstraintResources(state);
  const byId = Map.groupBy(state.allResources, ({ configured }) => configured.id);
  for (const node of restricted)
    for (const restriction of node.status?.restrictions ?? []) {
      const { kind, resource: id } = restriction;
      // A ban names a resource as a location constraint does. The others concern each of its instances.
      const named = id === undefined ? state.resources : kind === 'ban' ? index.known([id]) : byId.get(id);
      for (const resource of named ?? []) restrict(state, resource, node, restriction);
    }
}

function restrict(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance,
  restriction: Restriction,
): void {
  if (restriction.kind === 'ban') {
    addLocation(state, {
      id: `${DESCRIBED_SOURCE}${BANS[restriction.reason]}`,
      resource,
      nodes: [{ node, score: -INFINITY_SCORE }],
      role: restriction.role ? Role.promoted : Role.unknown,
    });
    return;
  }
  for (const instance of resource.primitives()) {
    if (restriction.kind === 'hold') hold(state, instance, node, restriction);
    else if (!instance.runningOn.includes(node)) continue;
    else if (restriction.kind === 'keep') keepInPlace(instance, 'its live migration has failed');
    else if (restriction.kind === 'no-migration') instance.allowMigrate = false;
  }
}

function hold(
  state: ClusterState,
  instance: ResourceInstance,
  node: NodeInstance,
  { reason: code, role }: Extract<Restriction, { kind: 'hold' }>,
): void {
  const reason = HOLDS[code](node.name);
  if (code === 'unprobed' || code === 'unrecorded' || code === 'former-name')
    instance.unaccounted = role === undefined ? 'instance' : (instance.unaccounted ?? 'role');
  instance.promoteHold ??= reason;
  if (role !== undefined || instance.startHold !== undefined) return;
  if (instance.runningOn.length > 0) instance.startHold = reason;
  else leaveUnplaced(state, instance, reason);
}
