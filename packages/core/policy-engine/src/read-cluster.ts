import type { ClusterInformation } from '@holdfast/model';
import { type InstanceState, instanceStates } from './explain/instance-state.ts';
import { type NodeModes, readNodeModes } from './explain/node-modes.ts';
import type { ComputeOptions } from './result.ts';
import { Role } from './state/role.ts';
import { unpackCluster } from './unpack/cluster.ts';
import { unpackConstraints } from './unpack/constraints/constraints.ts';

/** The current state of resources and nodes, before any scheduling. */
export interface ClusterReading {
  readonly instances: readonly InstanceState[];
  readonly nodes: readonly NodeModes[];
}

/** Returns the same `instances` and `nodes` as `computeTransition`, but much faster because it does not schedule. */
export function readCluster(input: ClusterInformation, options: ComputeOptions = {}): ClusterReading {
  // Only ticket constraints affect the current state. The others only affect future placement.
  const constraints = input.configuration.constraints.filter(({ kind }) => kind === 'ticket');
  const reducedInput = { ...input, configuration: { ...input.configuration, constraints } };
  const state = unpackCluster(reducedInput, { definitions: input.configuration, ...options });
  unpackConstraints(state);
  return { instances: instanceStates(state), nodes: readNodeModes(state) };
}

/** A node on which a location constraint gives a resource a negative score. */
export interface Ban {
  /** The id of the rule, or of a constraint without rules. */
  readonly id: string;
  readonly resource: string;
  readonly node: string;
  readonly weight: number;
  readonly isForPromoted: boolean;
}

/** Returns the bans that the location constraints currently impose, in the order of the configuration. */
export function readBans(input: ClusterInformation): Ban[] {
  const constraints = input.configuration.constraints.filter(({ kind }) => kind === 'location');
  if (constraints.length === 0) return [];
  const reducedInput = { ...input, configuration: { ...input.configuration, constraints } };
  const state = unpackCluster(reducedInput, { definitions: input.configuration });
  // The status can already have added locations, such as bans after a failure.
  const first = state.locations.length;
  unpackConstraints(state);
  const names = new Map(state.nodes.map(({ index, name }) => [index, name]));
  return state.locations.slice(first).flatMap(({ id, ruleId = id, resource, role, nodes }) => {
    const ban = { id: ruleId, resource: resource.id, isForPromoted: role === Role.promoted };
    return nodes.flatMap(({ index, score }) =>
      score < 0 ? { ...ban, node: names.get(index) ?? '', weight: score } : [],
    );
  });
}
