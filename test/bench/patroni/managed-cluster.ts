import type { Machine } from '../../harness/namespaces/machine.ts';
import type { Switch } from '../../harness/rack/switch.ts';

/** Three PostgreSQL servers under one cluster manager, each with its data in /srv/pg/data. */
export interface ManagedCluster {
  readonly name: string;
  /** The timing settings, for the report. */
  readonly settings: string;
  readonly network: Switch;
  readonly nodes: readonly Machine[];
  open(): Promise<void>;
  close(): Promise<void>;
  /** Returns the primary if the manager has two running replicas and is ready for a lossless failover. */
  readyPrimary(): Promise<Machine | undefined>;
  /** Powers a node off until `powerOn` is called. */
  powerOff(node: Machine): Promise<void>;
  powerOn(node: Machine): Promise<void>;
  /** Runs the manager's own command, and leaves the choice of the new primary to the manager. */
  switchover(primary: Machine): Promise<void>;
  /** Returns the tail of each node's log. */
  logs(): string;
}
