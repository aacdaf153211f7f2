import type { ClusterState } from '../state/cluster-state.ts';

/** The standby and maintenance modes of a node, as set by an operator or by a failure. */
export interface NodeModes {
  readonly name: string;
  /** Whether a permanent or transient node attribute puts the node in standby. */
  readonly standby: boolean;
  /** Whether the node is in standby because an operation with `on-fail=standby` failed there. */
  readonly standbyOnFail: boolean;
  /** Whether the node is in maintenance, which leaves its resources unmanaged. */
  readonly maintenance: boolean;
}

/** Returns the modes of every node as the scheduler sees them. */
export function readNodeModes(state: ClusterState): NodeModes[] {
  return state.nodes.map(({ name, standby, standbyOnFail, pending, maintenance }) => ({
    name,
    // A pending node is treated as standby internally while it joins, but is not reported as such.
    standby: standby && !standbyOnFail && !pending,
    standbyOnFail,
    maintenance,
  }));
}
