import type { OperationRecord, ResolutionContext } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import type { HistoryIndex } from './history-index.ts';

/** Lookup tables for unpacking the input, plus the evaluation context that later stages keep using. */
export interface UnpackContext extends ResolutionContext {
  readonly state: ClusterState;
  /** Number of clone instances created so far. See `boundedInstances`. */
  instancesMade: number;
  /** The replica count of each bundle seen so far. */
  readonly replicaCounts: Map<string, number>;
  /** Number of nodes created so far. A clone's default `clone-max` counts only nodes created before it. */
  nodesSeen: number;
  readonly histories: HistoryIndex;
  /** Containers to stop because a connection into them failed. */
  readonly stopNeeded: ResourceInstance[];
  /** Orphans that ran in a container, with the container's id, waiting to be linked to it. */
  readonly removedFillers: { readonly resource: ResourceInstance; readonly container: string }[];
  /** Index of `allResources` by id, covering its first `resourcesIndexed` entries. */
  readonly resourcesById: Map<string, ResourceInstance>;
  resourcesIndexed: number;
}

/** The recorded operation that is being unpacked, with values derived from it. */
export interface OperationHistory {
  readonly resource: ResourceInstance;
  readonly node: NodeInstance;
  readonly record: OperationRecord;
  readonly id: string;
  readonly key: string;
  readonly task: string;
  readonly intervalMs: number;
  readonly callId: number;
  readonly expectedRc: number;
  rc: number;
  status: number;
}
