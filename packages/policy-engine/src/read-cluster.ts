import type { ClusterInformation } from '@holdfast/model';
import { type InstanceState, instanceStates } from './explain/instance-state.ts';
import { type NodeStanding, nodeStandings } from './explain/node-standing.ts';
import type { ComputeOptions } from './result.ts';
import { unpackCluster } from './unpack/cluster.ts';
import { unpackConstraints } from './unpack/constraints/constraints.ts';

/** State of resources and nodes, before anything is decided. */
export interface ClusterReading {
  readonly instances: readonly InstanceState[];
  readonly nodes: readonly NodeStanding[];
}

/**
 * Reads configuration and histories without deciding anything: gives the `instances` and `nodes` of `computeTransition`
 * for a small part of its cost.
 */
export function readCluster(input: ClusterInformation, options: ComputeOptions = {}): ClusterReading {
  // Constraints on tickets say what something is now; the others only say where it shall be.
  const constraints = input.configuration.constraints.filter(({ kind }) => kind === 'ticket');
  const asked = { ...input, configuration: { ...input.configuration, constraints } };
  const state = unpackCluster(asked, { definitions: input.configuration, ...options });
  unpackConstraints(state);
  return { instances: instanceStates(state), nodes: nodeStandings(state) };
}
