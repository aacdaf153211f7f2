import type { NodeInstance } from './node-instance.ts';
import type { ResourceInstance } from './resource-instance.ts';

/** One replica of a bundle: its IP address, container, bundled resource and remote connection. */
export interface ReplicaState {
  readonly offset: number;
  readonly bundle: ResourceInstance;
  ipAddress: string | undefined;
  ip: ResourceInstance | undefined;
  container: ResourceInstance | undefined;
  remote: ResourceInstance | undefined;
  child: ResourceInstance | undefined;
  /** The guest node that represents the replica. */
  node: NodeInstance | undefined;
}

/** The replicas of a bundle and the clone of its bundled resource. */
export interface BundleState {
  readonly runtime: 'docker' | 'podman' | 'rkt';
  replicas: ReplicaState[];
  replicasPerHost: number;
  promotedMax: number;
  /** The implicit clone of the bundled resource. */
  child: ResourceInstance | undefined;
  image: string | undefined;
  controlPort: string | undefined;
  addHost: boolean;
}
