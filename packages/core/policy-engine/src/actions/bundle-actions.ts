import { instancesOf } from '../assign/instance-placement.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { createCloneActions, createStartStop } from './clone-actions.ts';
import { createResourcePseudo } from './group-actions.ts';
import { createPrimitiveActions } from './primitive-actions.ts';

/** Creates the actions of a bundle's implicit resources, and the bundle's own pseudo-actions. */
export function createBundleActions(state: ClusterState, bundle: ResourceInstance): void {
  for (const { ip, container, remote } of bundle.bundle?.replicas ?? []) {
    for (const part of [ip, container, remote]) if (part !== undefined) createPrimitiveActions(state, part);
  }
  createStartStop(state, bundle, instancesOf(bundle));
  const child = bundle.bundle?.child;
  if (child === undefined) return;
  createCloneActions(state, child);
  if (!child.promotable) return;
  for (const [task, end] of [
    ['promote', 'promoted'],
    ['demote', 'demoted'],
  ] as const) {
    createResourcePseudo(state, bundle, task, true);
    createResourcePseudo(state, bundle, end, true).priority = 1_000_000;
  }
}
