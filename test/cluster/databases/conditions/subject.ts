import type { Machine } from '../../../harness/namespaces/machine.ts';
import type { Engine } from '../random/engines.ts';
import type { Clients, TestedCluster } from '../random/tested-cluster.ts';
import type { Cell, Trial } from './trial.ts';

export type Volume = 'data' | 'log' | 'tablespace';

/** A column of the table: one database, and how each condition is brought about in it. */
export interface Subject {
  readonly engine: Engine;
  readonly createCluster: (clients?: Clients) => TestedCluster;
  /** The mount point of each volume, relative to the disk of a node. */
  readonly volumes: Readonly<Record<Volume, string>>;
  /** A pattern for files that every database has, and that only the loss of its data removes. */
  readonly tableFiles: string;
  /** A table with one row on the volume `tablespace`. Nobody writes to it, so a server can start without it. */
  readonly coldTable: {
    readonly create: (trial: Trial) => Promise<unknown>;
    readonly read: string;
    readonly files: string;
    readonly drop: readonly string[];
    /** Returns whether the agent still requires the table's volume, if it learns of a drop only from a monitor. */
    readonly isRequired?: (node: Machine) => boolean;
  };
  /** A shell script that creates another database with data of its own in the directory `$0`. */
  readonly createForeign: string;
  /** Replaces the data of a replica, as the manual says. */
  readonly rebuild: (trial: Trial, node: Machine) => Promise<unknown>;
  /** A shell command that runs the server in the foreground, as its systemd unit would. */
  readonly serverCommand: string;
  /** The signal with which that unit stops the server. */
  readonly stopSignal: 'INT' | 'TERM';
  readonly slowStart: Cell;
  readonly refusedLogin: Cell;
  readonly blockedWrites: Cell;
  /** A cell, or the reason why the condition does not exist. */
  readonly longRollback: Cell | string;
  readonly restoredBackup: Cell;
}

/** Longer than the timeout of a monitor, and than the tolerance plus 30 s for which an agent bears hanging storage. */
export const LASTING_MS = 45_000;
