import type { replication } from '@holdfast/agent-sdk';

/** The replication state of a server, as queried from it. */
export interface ReplicationState {
  readonly isWritable: boolean;
  readonly position: replication.DataPosition;
  /** The transactions that the server has, in its own format. */
  readonly gtid: string;
  /** Whether the server wrote its data outside the cluster, so that no GTID shows it to be a copy of other data. */
  readonly isOriginal: boolean;
  /** The number of transactions in the relay log that the server has not applied. */
  readonly unapplied: bigint;
  /** Names of the settings with which this replica skips changes. */
  readonly filters: readonly string[];
  /** Names of the settings with which a commit stops waiting for a replica without the agent's knowledge. */
  readonly fallbacks: readonly string[];
  /** Names of the settings with which a power loss undoes commits on this server. */
  readonly unsynced: readonly string[];
  /** Whether commits wait for a replica. */
  readonly waits: boolean;
  /** Number of connected semi-synchronous replicas. */
  readonly acknowledging: number;
  /** Number of commits currently waiting for an acknowledgement. */
  readonly waiting: number;
  /** Whether the server acknowledges what it receives. */
  readonly acknowledges: boolean;
  /** Whether the database has scheduled events. */
  readonly hasEvents: boolean;
  /** The value of `ssl_cert`; empty if there is none. */
  readonly certificateFile: string;
  /** Ids of the replication threads; absent for a stopped thread. */
  readonly threads: { readonly io?: string; readonly sql?: string };
  /** The replication source; undefined if none is configured. */
  readonly upstream: Upstream | undefined;
}

/** The state of a replica's connection to its source, from SHOW REPLICA STATUS. */
export interface Upstream {
  readonly address: string;
  readonly isEncrypted: boolean;
  /** The file against which the source's certificate is verified; empty if there is none. */
  readonly ca: string;
  readonly isConnected: boolean;
  readonly isApplying: boolean;
  /** Whether the IO thread is connected or trying to connect. */
  readonly isReceiving: boolean;
  /** Number of the error that stopped replication; 0 if none. */
  readonly error: number;
  readonly problem: string;
  /** The transactions received, in the format of `gtid`. */
  readonly received: string;
  /** Known only while the replica is connected and applying. */
  readonly lagMs: number | undefined;
  /** The size of the binary log that is received but not applied. An upper bound if it spans several files. */
  readonly lagBytes: bigint;
  /** Whether the DBA has made the replica apply each transaction late. */
  readonly isDelayed: boolean;
  /** Whether the DBA has set an UNTIL condition, or has paused a delayed replica, as for a point-in-time recovery. */
  readonly isHeld: boolean;
}
