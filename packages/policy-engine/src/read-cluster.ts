import type { ClusterInformation } from '@holdfast/model';
import { type InstanceState, instanceStates } from './explain/instance-state.ts';
import { type NodeModes, readNodeModes } from './explain/node-modes.ts';
import type { ComputeOptions } from './result.ts';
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
