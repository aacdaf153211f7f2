import type { ClusterInformation } from '@holdfast/model';
import { type InstanceState, instanceStates } from './explain/instance-state.ts';
import { type NodeStanding, nodeStandings } from './explain/node-standing.ts';
import type { ComputeOptions } from './result.ts';
import { unpackCluster } from './unpack/cluster.ts';
import { unpackConstraints } from './unpack/constraints/constraints.ts';

/** The current state of resources and nodes, before any scheduling. */
export interface ClusterReading {
  readonly instances: readonly InstanceState[];
  readonly nodes: readonly NodeStanding[];
}

/**
 * Returns the same `instances` and `nodes` as `computeTransition` at a fraction of the cost, by unpacking the
 * configuration and histories without scheduling.
 */
export function readCluster(input: ClusterInformation, options: ComputeOptions = {}): ClusterReading {
  // Only ticket constraints affect the current state. The others only affect future placement.
  const constraints = input.configuration.constraints.filter(({ kind }) => kind === 'ticket');
  const asked = { ...input, configuration: { ...input.configuration, constraints } };
  const state = unpackCluster(asked, { definitions: input.configuration, ...options });
  unpackConstraints(state);
  return { instances: instanceStates(state), nodes: nodeStandings(state) };
}
