import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { AgentContext, ReplicationBoard, replication } from '@holdfast/agent-sdk';
import type { LocalData } from '@holdfast/replication';
import type { PARAMETERS } from './parameters.ts';
import type { ReplicationState } from './server-state.ts';

type DataPosition = replication.DataPosition;
type ReplicationRecord = replication.ReplicationRecord;

export type Context<P extends typeof PARAMETERS = typeof PARAMETERS> = AgentContext<P> & {
  readonly flavor: Flavor;
};

export type Row = Readonly<Record<string, string>>;

export interface SqlClient {
  readonly flavor: Flavor;
  /** Arguments and environment for the client programs. */
  readonly connection: { readonly args: readonly string[]; readonly env: Readonly<Record<string, string>> };
  /** Runs statements in order and returns all result columns by name. @throws AgentError */
  query(statements: string, timeoutMs?: number): Promise<Row>;
  /** Like `query`, but keeps the rows apart. @throws AgentError */
  rows(statements: string, timeoutMs?: number): Promise<Row[]>;
  /** Runs every statement and ignores their errors. */
  attempt(statements: string): Promise<void>;
}

/** How a connection to another server is protected. */
export interface Protection {
  /** Whether the server accepts TLS. */
  readonly isEncrypted: boolean;
  /** The file against which its certificate is verified; empty if there is none. */
  readonly ca: string;
}

/** A server to replicate from. */
export interface Source {
  readonly address: string;
  /** Whether the replica is to be semi-synchronous. */
  readonly acknowledges: boolean;
}

/** The local server and the primary. */
export interface ServerPair<State extends ReplicationState = ReplicationState> {
  readonly own: State;
  readonly primary: State;
  /** Address of the primary. */
  readonly source: string;
}

/** Everything in which the agents for MariaDB and MySQL differ. */
export interface Flavor<State extends ReplicationState = ReplicationState> {
  /** Name of the agent, and of the server's systemd unit. */
  readonly name: string;
  /** Names of the programs. */
  readonly server: string;
  readonly client: string;
  /** Name of the marker file in a data directory that the agent has initialized but not yet seeded. */
  readonly emptyMarker: string;
  /** Arguments of `my_print_defaults` that select the server's options. */
  readonly optionGroups: readonly string[];
  /** Options with which crash recovery rolls back the unacknowledged transactions of a superseded primary. */
  readonly rollbackOptions: readonly string[];
  /** Whether the relay log survives a start of the SQL thread while the IO thread is stopped. */
  readonly keepsRelayLog: boolean;
  /** Whether KILL QUERY ends a commit's wait for a replica. */
  readonly canInterruptCommits: boolean;
  /** Privileges needed to replicate, copy the data, and let a new primary stop a replica's replication. */
  readonly privileges: readonly string[];
  readonly statements: Statements;
  readonly seeding: Seeding;

  /** Returns the client's options for a remote server. */
  tlsArguments(protection: Protection): string[];
  /** Returns true if the DBA has given the server a certificate other than by an option. */
  hasStoredCertificate?(context: Context): boolean;
  /** Returns the CA for clients' certificates that the server uses only if no option concerns TLS. */
  defaultCa?(context: Context): string | undefined;
  /** Returns the command that initializes the empty data directory, and a `script` to delete afterwards. */
  prepareInstallation(context: Context): Promise<{ program: string; args: string[]; script?: string }>;
  /** Returns the server options that replication depends on, given those of the configuration file. */
  requiredOptions(context: Context, fromFile: string): string[];
  /** Returns the value of `event_scheduler` that the DBA wants, given that of the options. */
  eventScheduler(context: Context, configured: string | undefined): string;
  /** Removes stored settings that would override these command-line options. */
  enforceOptions?(context: Context, options: readonly string[]): void;
  /** Returns the other stored settings, which only this server has. @throws AgentError */
  storedSettings?(context: Context, options: readonly string[]): LocalData[];
  /** Ends whatever would delay the shutdown of a replica. */
  prepareShutdown?(context: Context, sql: SqlClient): Promise<unknown>;

  /** @throws ArgumentError if the data directory belongs to another kind of server */
  rejectForeignData(context: Context): void;
  /** Describes the data of a server that is not running. */
  inspectStopped(context: Context, options: string): Partial<replication.CopyReport>;
  /** Returns true if the server's password policy is known to refuse a new password. */
  refusesPassword?(sql: SqlClient, password: string): Promise<boolean>;
  /** Prepares the data of a started server for replication. Returns false if the server is starting again. */
  prepareData(
    context: Context,
    parts: { sql: SqlClient; board: ReplicationBoard },
    state: State,
  ): Promise<boolean>;

  /** Queries a server's state, after running the statements in `before`. @throws AgentError */
  readState(sql: SqlClient, before?: string): Promise<State>;
  /**
   * Makes the local server replicate from a source, starting after its own transactions and without waiting for
   * replicas of its own. This deletes the relay log, so the source must have every transaction in it that may
   * have been confirmed to a client.
   */
  replicateFrom(context: Context, sql: SqlClient, source: Source): Promise<void>;
  /** Ends replication and semi-sync, and runs a new primary's `first` statements under its server ID. */
  detach(context: Context, sql: SqlClient, serverId: number, first: string): Promise<void>;

  /** Returns true if the GTID positions together cover `wanted`. */
  includes(positions: readonly string[], wanted: string): boolean;
  /** Returns how many of a server's transactions the primary lacks. Read the server's state first. */
  countErrant(own: State, primary: State): bigint;
  /**
   * Returns true if a replica must be compared with the running primary, because the primary's report does not rule out
   * errant transactions.
   */
  mayBeErrant(own: State, source: string, reported: DataPosition | undefined): boolean;
  /**
   * Reconciles a replica with the primary if all of its errant transactions are among `gtids`, which have changed no
   * data. Returns the states that result, or undefined if there are others. @throws AgentError
   */
  reconcileEmpty(
    context: Context,
    pair: ServerPair<State>,
    gtids: readonly string[],
  ): Promise<ServerPair<State> | undefined>;
  /** Returns the position that a server would have with such transactions of others, if it can add them at any time. */
  positionWithEmpty?(own: State, gtids: readonly string[]): replication.DataPosition;
  /** Takes such transactions back without a primary, if the server can. Returns false if there are others. */
  undoEmpty?(context: Context, own: State, gtids: readonly string[]): Promise<boolean>;
  /**
   * Returns how many of a node's transactions were left behind by a promotion that is recorded as lossless.
   * @param local the GTIDs that the server is known to have written as a replica
   */
  lostCommits(
    node: string,
    own: State,
    record: ReplicationRecord | undefined,
    primary: State | undefined,
    local?: readonly string[],
  ): bigint;
  /**
   * Returns the server ID of a new primary, the position to record for it, and whether the known `positions` are free
   * of signs of an earlier promotion.
   */
  planPromotion(
    own: State,
    record: ReplicationRecord | undefined,
    positions: readonly (DataPosition | undefined)[],
  ): { serverId: number; since: DataPosition; isFirst: boolean };
  /** Returns the correction of a position that an earlier version has recorded wrongly, if there is one. */
  correctSince?(since: DataPosition, data: DataPosition): DataPosition | undefined;
  /** Returns true if the position that was last read survives a crash. @default always */
  isPositionDurable?(sql: SqlClient): Promise<boolean>;
}

/** SQL that the servers spell differently. */
interface Statements {
  /** Sets whether commits wait for a replica. */
  waitForReplicas(isOn: boolean): string;
  /** Sets whether the IO thread acknowledges, from its next start. */
  acknowledge(isOn: boolean): string;
  readonly startApplying: string;
  readonly startReceiving: string;
  readonly stopReceiving: string;
  readonly stopWrites: string;
  /** Lets the administrator write on a read-only server, until `stopWrites`. */
  readonly allowAdministrator: string;
  readonly listReplicas: string;
  readonly gtidWaitFunction: string;
  readonly statusTable: string;
  /** A table of the scheduled events, with the columns `db`, `name`, `definer` and `status`. */
  readonly eventTable: string;
  /** A table of InnoDB's files, with the column `path`. */
  readonly tablespaceTable: string;
}

/** How an empty replica gets its data. */
export interface Seeding {
  /** The programs that a rebuild needs besides the server and the client, each with its alternatives. */
  readonly programs: readonly (readonly string[])[];
  /** Returns the name of the versions with which a server can exchange copies. @default all */
  seriesOf?(version: string): string;
  /** Returns why a server's data cannot be copied exactly, if there is a reason. */
  copyProblem(context: Context, source: SqlClient): Promise<string | undefined>;
  /** Copies the data from the primary. Runs in the seeding process. @throws Error */
  copy(context: Context, address: string, recordFailure: (message: string) => void): Promise<void>;
  /** Returns true if `copy` has left something for `install`. */
  hasCopy(context: Context): boolean;
  forgetCopy(context: Context): void;
  /** Restarts the server on the copy. Returns true once the replica has its data. */
  install(context: Context): Promise<boolean>;
  /** Returns true if the server has exited as a step of the copy, and starts it again if that is due. */
  resumeAfterExit?(context: Context): Promise<boolean>;
  /** Does the primary's part of the transfers. Called in each of its monitors. */
  serve?(context: Context): Promise<void>;
  /** Cancels the transfers that this node is sending. */
  stopServing?(context: Context): Promise<void>;
  /** Called with the position of a replica in each of its monitors. */
  noteProgress?(context: Context, gtid: string): void;
}

/** Adds the flavor to an action's context. */
export function withFlavor<P extends typeof PARAMETERS>(
  context: AgentContext<P>,
  flavor: Flavor,
): Context<P> {
  return Object.assign(context, { flavor });
}

/** Returns the path of one of the instance's files that do not survive a reboot. */
export function runFile({ runFolder, flavor, instance }: Context, suffix: string): string {
  return join(runFolder, `${flavor.name}-${instance}${suffix}`);
}

export function readRunFile(context: Context, suffix: string): string | undefined {
  const path = runFile(context, suffix);
  return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
}

export function writeRunFile(context: Context, suffix: string, text: string): void {
  mkdirSync(context.runFolder, { recursive: true });
  writeFileSync(runFile(context, suffix), text, { mode: 0o600 });
}
