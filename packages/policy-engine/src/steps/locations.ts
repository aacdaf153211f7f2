import type { ClusterState } from '../state/cluster-state.ts';
import type { Location } from '../state/constraints.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import { Discovery } from '../state/node-table.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';

/** Registers a location constraint. A node's own score is no part of it: resources have that from the beginning. */
export function addLocation(
  state: ClusterState,
  init: {
    id: string;
    resource: ResourceInstance;
    nodes: readonly { node: NodeInstance; score: number }[];
    role?: Role;
    discovery?: Discovery;
  },
): Location {
  const location: Location = {
    id: init.id,
    resource: init.resource,
    role: init.role ?? Role.unknown,
    discovery: init.discovery ?? Discovery.always,
    nodes: init.nodes
      // Pacemaker lets node health or a rule for all nodes place unrelated resources in a bundle replica.
      .filter(
        ({ node }) => state.pacemakerCompatible || !node.bundleNode || isInside(init.resource, init.role),
      )
      .map(({ node, score }) => ({ index: node.index, score })),
  };
  // Also if its rule holds on no node: then the resource may be nowhere.
  if (location.discovery === Discovery.exclusive) init.resource.exclusiveDiscovery = true;
  state.locations.push(location);
  init.resource.locations.push(location);
  return location;
}

/** True for what is inside of bundles. A bundle as such is its containers; by a role what is inside is meant. */
function isInside(resource: ResourceInstance, role: Role = Role.unknown): boolean {
  const top = resource.top(true);
  return top.isBundle && (top !== resource || role >= Role.unpromoted);
}

/**
 * Adds to a resource's score on one node at once (not as a constraint): failures, stickiness, unmanaged
 * resources, defaults. Everything inside the resource gets the same.
 */
export function adjustScore(
  resource: ResourceInstance,
  node: NodeInstance,
  score: number,
  source: string,
): void {
  for (const child of resource.children) adjustScore(child, node, score, source);
  const { allowed } = resource;
  const { index } = node;
  if (!allowed.has(index)) allowed.set(index, node.baseScore, 'node-score');
  allowed.add(index, score, source);
}

/** The same adjustment on every node. */
export function adjustScoreEverywhere(
  state: ClusterState,
  resource: ResourceInstance,
  score: number,
  source: string,
): void {
  for (const node of state.nodes) adjustScore(resource, node, score, source);
}

/**
 * Applies a location to a resource. Rule: scores add up; a node that was not known yet is added. The location
 * of a group is its first member's, the others, which follow that one, only learn the nodes; of a group that is not
 * collocated it is every member's, and of a clone every instance's.
 */
export function applyLocation(resource: ResourceInstance, location: Location): void {
  applyTo(resource, location, location.nodes);
}

function applyTo(resource: ResourceInstance, location: Location, nodes: Location['nodes']): void {
  switch (resource.kind) {
    case 'primitive':
      applyHere(resource, location, nodes);
      return;
    case 'group': {
      applyHere(resource, location, nodes);
      let given = nodes;
      for (const member of resource.children) {
        applyTo(member, location, given);
        if (given === nodes && resource.isCollocated) given = nodes.map(({ index }) => ({ index, score: 0 }));
      }
      return;
    }
    case 'clone':
      applyHere(resource, location, nodes);
      for (const instance of resource.children) applyTo(instance, location, nodes);
      return;
    case 'bundle':
      applyToBundle(resource, location, nodes);
  }
}

/** A bundle's location is its containers'; one with a role is meant for the resource inside. */
function applyToBundle(bundle: ResourceInstance, location: Location, nodes: Location['nodes']): void {
  applyHere(bundle, location, nodes);
  for (const replica of bundle.bundle?.replicas ?? []) {
    if (replica.container) applyTo(replica.container, location, nodes);
    if (replica.ip) applyTo(replica.ip, location, nodes);
  }
  const child = bundle.bundle?.child;
  if (child && location.role === Role.promoted) {
    applyTo(child, location, nodes);
    child.locations.push(location);
  }
}

function applyHere(resource: ResourceInstance, location: Location, nodes: Location['nodes']): void {
  // At this stage next roles are only known from target-role, so role locations wait for promotion.
  if (location.role > Role.unknown && location.role !== resource.nextRole) return;
  // What is inside a bundle is exclusive only if it has nodes by that; the bundle itself is in any case.
  if (location.discovery === Discovery.exclusive && nodes.length > 0) resource.exclusiveDiscovery = true;
  const table = resource.allowed;
  for (const { index, score } of nodes) {
    if (table.has(index)) table.add(index, score, location.id);
    else table.set(index, score, location.id);
    if ((table.discovery[index] as number) < location.discovery) table.discovery[index] = location.discovery;
  }
}
