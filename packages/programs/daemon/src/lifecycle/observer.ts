import type { StatusReport, StatusWarning, TypedEvent } from '@holdfast/protocol';

/** A feature that watches a node. No decision of the node depends on it, so the daemon contains its exceptions. */
export interface Observer {
  /** Called before the node starts. */
  start?(): void;
  /** Stops at once. A promise resolves when its files are written. */
  stop?(): void | Promise<void>;
  /** Takes each event that this node logs. */
  onEvent?(event: TypedEvent): void;
  /** Takes each new status that a leader, which may be this node, publishes. */
  onStatus?(status: StatusReport): void;
  /** Takes what another node has published. */
  onGossip?(from: string, topic: string, payload: unknown): void;
  /** Called whenever the node's state may have changed. */
  onActivity?(): void;
  /** The warnings to add to the leader's status. */
  warnings?(): readonly StatusWarning[];
}
