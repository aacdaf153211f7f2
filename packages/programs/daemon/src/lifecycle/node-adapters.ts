import type { HostWatchdog } from '@holdfast/executor';
import type { Configuration } from '@holdfast/model';
import type { ClusterNode, FirstRecord, NodeOptions } from '@holdfast/node';
import type {
  AgentRunner,
  FenceRunner,
  Logger,
  ProcessRunner,
  Store,
  Transport,
  TransportPeer,
} from '@holdfast/ports';
import type { AgentDescription, IdentityStanding } from '@holdfast/protocol';
import type { StoreOptions } from '@holdfast/store';
import type { AgentDirectoryOptions } from '../agents/agent-directory.ts';
import type { LocalConfiguration } from '../configuration/local-configuration.ts';
import type { StatePaths } from '../configuration/state-directory.ts';
import type { EnvelopeCodec } from '../driver/envelope-port.ts';

/** A node's network identity: a private key and its PeerId. */
export interface DaemonIdentity {
  readonly peerId: string;
  /** Returns the private key as a string, for a join token. */
  toText(): string;
}

/** The parameters for creating the transport of a node or of a joiner. */
export interface TransportRequest {
  readonly identity: DaemonIdentity;
  /** The listen addresses; empty for a joiner, which accepts no connections. */
  readonly listen: readonly string[];
  readonly logger: Logger;
}

/** Runs agents and other programs on this host. */
export interface Runners {
  readonly agents: AgentRunner;
  readonly fences: FenceRunner;
  readonly processes: ProcessRunner;
  /** Returns the names of all agents installed on this host. */
  installed(): readonly string[];
  describe(agents: readonly string[]): Promise<readonly AgentDescription[]>;
  readonly unreadable: AgentDirectoryOptions['unreadable'];
  /** Returns the metadata of an installed agent. */
  metadataOf(agent: string): Promise<string | null | undefined>;
}

/** Factories for all I/O dependencies of a node, so that tests can control a daemon's disk and network. */
export interface NodeAdapters {
  openStore(options: StoreOptions): Promise<Store>;
  /** Reads the stored identity. @throws Error if there is none */
  loadIdentity(path: string): Promise<DaemonIdentity>;
  /** Generates and stores an identity, replacing any existing one. */
  createIdentity(path: string): Promise<DaemonIdentity>;
  /** Generates an identity without storing it, for an invitation. */
  generateIdentity(): Promise<DaemonIdentity>;
  /** @throws HoldfastError TOKEN_INVALID */
  identityFromText(text: string): DaemonIdentity;
  createTransport(request: TransportRequest): Promise<Transport>;
  /** Queries other nodes for the status of an identity. Returns the responses that arrive in time. */
  queryIdentity(
    identity: DaemonIdentity,
    members: readonly TransportPeer[],
    timeoutMs?: number,
  ): Promise<readonly IdentityStanding[]>;
  createRunners(options: {
    configuration: LocalConfiguration;
    paths: StatePaths;
    logger: Logger;
    applied: () => Configuration | undefined;
  }): Runners;
  /** Returns those of the given agents that are not installed on this host. */
  missingAgents(configuration: LocalConfiguration, agents: readonly string[]): Promise<readonly string[]>;
  createWatchdog(configuration: LocalConfiguration, logger: Logger): HostWatchdog;
  createCodec(first: FirstRecord): EnvelopeCodec;
  createCore(options: NodeOptions): ClusterNode;
  /** Script of the worker thread that computes transitions. */
  readonly policyWorker: URL;
  /** Script of the worker thread that evaluates ACLs. */
  readonly accessWorker: URL;
  readonly checkWorker: URL;
  /** The program that delivers webhook and mail alerts. */
  readonly alertProgram: string;
}
