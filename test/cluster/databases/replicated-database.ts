import type { Machine } from '../namespaces/machine.ts';
import type { NamespaceCluster } from '../namespaces/namespace-cluster.ts';

/** A replicated database under test: how it is set up, written to, read and broken. */
export interface ReplicatedDatabase {
  /** The id of the cloned primitive. */
  readonly resource: string;
  /**
   * The roles of the instances in a healthy cluster. The instance with the virtual IP comes first, and one that has
   * rejoined comes last. @default one promoted, two unpromoted
   */
  readonly copies?: readonly string[];
  /** Timeout for all instances to run again on a busy host. Milliseconds. @default 120000 */
  readonly recoveryMs?: number;
  /** The resource and its constraints in crm syntax. The virtual IP `vip` is already defined. */
  readonly configuration: string;
  /** Creates the initial data on the disks of the nodes. */
  readonly prepare: (room: NamespaceCluster) => Promise<void>;
  /** Returns the command line of a client that connects to `address`, or else to the local server. */
  readonly client: (address?: string) => readonly [string, ...string[]];
  /** Timeout for a client's first response. Milliseconds. @default the timeout for other responses */
  readonly clientStartMs?: number;
  /** A statement that removes all written values. */
  readonly empty: string;
  readonly write: {
    readonly statement: (value: number) => string;
    readonly answerLines: number;
    /** Returns true if the response acknowledges the write as durable. */
    readonly isAcknowledged: (answer: string) => boolean;
  };
  /** A statement that prints each written value on its own line. */
  readonly readAll: string;
  /** A statement that prints the time in epoch milliseconds, then 1 if the server is writable, else 0. */
  readonly writable?: string;
  /** A shell command that prints the PID of the server's main process. */
  readonly serverPid: string;
  /** Returns true if a replica has all acknowledged writes and may be promoted. */
  readonly hasPromotableReplica: (room: NamespaceCluster, promoted: string) => Promise<boolean>;
  /** Prepares the disk of a primary that has lost power, before its node boots. */
  readonly afterPowerLoss?: (machine: Machine) => void;
  /** Performs the manual steps that the agent's documentation requires on a node that lost its primary. */
  readonly repair?: (room: NamespaceCluster, name: string) => Promise<void>;
}
