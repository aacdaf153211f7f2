import type { Machine } from '../../cluster/namespaces/machine.ts';
import type { Switch } from '../../cluster/namespaces/switch.ts';

/** Three PostgreSQL servers under one cluster manager, each with its data in /srv/pg/data. */
export interface ManagedCluster {
  readonly name: string;
  /** The timing settings, for the report. */
  readonly settings: string;
  readonly network: Switch;
  readonly nodes: readonly Machine[];
  open(): Promise<void>;
  close(): Promise<void>;
  /** The primary, if the manager has two replicas running and is ready for a failover without loss. */
  readyPrimary(): Promise<Machine | undefined>;
  /** The node stays off until `powerOn`. */
  powerOff(node: Machine): Promise<void>;
  powerOn(node: Machine): Promise<void>;
  /** Runs the manager's own command, and leaves the choice of the new primary to the manager. */
  switchover(primary: Machine): Promise<void>;
  /** The end of each node's log. */
  logs(): string;
}
