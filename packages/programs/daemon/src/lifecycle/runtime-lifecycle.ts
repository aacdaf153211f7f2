import { randomUUID } from 'node:crypto';
import { dirname } from 'node:path';
import { HoldfastError } from '@holdfast/model';
import { FIRST_RECORD_KEY, type FirstRecord, forcedRecovery } from '@holdfast/node';
import type { LogRecord, Store, StoredState } from '@holdfast/ports';
import type { Author } from '@holdfast/protocol';
import type { LocalConfiguration } from '../configuration/local-configuration.ts';
import type { StatePaths } from '../configuration/state-directory.ts';
import type { RequestFields } from '../control/request-fields.ts';
import { joinByToken } from '../join/join-by-token.ts';
import { decodeJoinToken } from '../join/join-token.ts';
import type { DaemonLogger } from '../logging/pino-logger.ts';
import { awaitAddress, requireAddress } from './await-address.ts';
import type { DaemonIdentity, NodeAdapters } from './node-adapters.ts';
import { NodeRuntime } from './node-runtime.ts';
import { loadOwnIdentity } from './own-identity.ts';
import { BARRED_KEY, refuseBarred, refuseNeedlessRecovery } from './recovery.ts';
import type { NodeRuntimeOptions } from './runtime-options.ts';

export interface RuntimeLifecycleOptions {
  readonly configuration: LocalConfiguration;
  readonly adapters: NodeAdapters;
  readonly paths: StatePaths;
  /** Daemon components that outlive an incarnation of the node. */
  readonly shared: Pick<
    NodeRuntimeOptions,
    'filter' | 'history' | 'logger' | 'metrics' | 'events' | 'faults' | 'onActivity'
  >;
  /** Logger for the joiner's transport, which exists before the node does. */
  readonly logger: DaemonLogger;
  /** @default the default of `joinByToken` */
  readonly joinTimeoutMs?: number | undefined;
  readonly notifyStatus?: (status: string) => void;
  readonly log: (level: LogRecord['level'], event: string, message: string) => void;
  readonly isStopping: () => boolean;
  /** Called when the node has stopped and will not restart in this process. */
  readonly onEnd: (end: { readonly clean: boolean; readonly reason: string }) => void;
  /** Called when the process must exit immediately. */
  readonly onFatal: (error: unknown) => void;
}

type MembershipFacts = Pick<FirstRecord, 'origin' | 'clusterUuid' | 'clusterName' | 'members'>;

/**
 * Manages this host's cluster membership: loads it from the store, or creates, joins or force-recovers a cluster. It
 * owns the store and starts each incarnation of the node on it.
 */
export class RuntimeLifecycle {
  /** Settles once any node that is being started has been created. */
  runtimeStarted: Promise<void> = Promise.resolve();
  readonly #options: RuntimeLifecycleOptions;
  #store: Store | undefined;
  #runtime: NodeRuntime | undefined;
  #identity: DaemonIdentity | undefined;
  /** Whether an init, join or forced recovery is in progress. */
  #changing = false;
  /** Settles once the store is marked as barred, if that is under way. */
  #barredMark: Promise<void> = Promise.resolve();
  /** While the node is starting: its cluster's name and what it is waiting for. */
  #starting: { readonly cluster: string; readonly problem: string } | undefined;

  constructor(options: RuntimeLifecycleOptions) {
    this.#options = options;
  }

  /** The running node, or the last one that ran. */
  get runtime(): NodeRuntime | undefined {
    return this.#runtime;
  }

  /** The running node. @throws HoldfastError MEMBER_STARTING, NOT_A_MEMBER */
  get running(): NodeRuntime {
    if (this.#runtime) return this.#runtime;
    if (this.#starting) throw new HoldfastError('MEMBER_STARTING', this.#starting);
    throw new HoldfastError('NOT_A_MEMBER', { stateDir: this.#options.paths.root });
  }

  get isStarting(): boolean {
    return this.#starting !== undefined;
  }

  /** The cluster's name, also while the node is still starting. */
  get clusterName(): string | undefined {
    return this.#runtime?.cluster.name ?? this.#starting?.cluster;
  }

  get peerId(): string | undefined {
    return this.#identity?.peerId;
  }

  /** Opens and reads the store, whose lock excludes other daemons from the state directory. */
  async openStore(): Promise<StoredState> {
    await this.#store?.close();
    const { adapters, paths, configuration, shared } = this.#options;
    this.#store = await adapters.openStore({
      path: paths.store,
      scratch: dirname(configuration.socket),
      onCondition: (condition) => {
        shared.faults.onStoreCondition(condition);
        if (condition.state === 'refusing' && condition.isFull) void shared.history.giveUpSpace();
      },
    });
    return this.#store.load();
  }

  async closeStore(): Promise<void> {
    await this.#store?.close();
  }

  /**
   * Loads this node's membership record and identity. Returns undefined if it is not in a cluster.
   * @throws HoldfastError MEMBER_BARRED, NAME_CHANGED, STORE_CORRUPT, SETTING_UNUSABLE
   */
  async loadMembership(stored: StoredState): Promise<FirstRecord | undefined> {
    const { adapters, paths } = this.#options;
    refuseBarred(stored, paths.root);
    const first = stored.records.get(FIRST_RECORD_KEY) as FirstRecord | undefined;
    if (!first) return undefined;
    const { name } = this.#options.configuration;
    if (name !== first.name)
      throw new HoldfastError('NAME_CHANGED', { name, joinedAs: first.name, stateDir: paths.root });
    this.#identity = await loadOwnIdentity(adapters, paths, first);
    this.#starting = { cluster: first.clusterName, problem: 'the store has been loaded' };
    return first;
  }

  /** Starts the stored node once its address is available. Returns false if a shutdown came while waiting. */
  async startStored(first: FirstRecord, stored: StoredState): Promise<boolean> {
    // If the address was available at once, start even during a shutdown: a crashed daemon's resources may need
    // stopping.
    const waited = await this.#awaitAddress(first.clusterName);
    if (waited && this.#options.isStopping()) return false;
    await this.#startNode(first, stored);
    this.#starting = undefined;
    return true;
  }

  /** Creates a new cluster. @throws HoldfastError ALREADY_A_MEMBER */
  async init(fields: RequestFields): Promise<void> {
    const clusterName = fields.text('clusterName');
    await this.#enterCluster(async (self) => ({
      clusterUuid: randomUUID(),
      clusterName,
      members: [self],
      origin: 'founder',
    }));
  }

  /** Joins a cluster with a join token. @throws HoldfastError ALREADY_A_MEMBER, TOKEN_INVALID, ... */
  async join(fields: RequestFields, signal: AbortSignal): Promise<void> {
    const token = decodeJoinToken(fields.text('token'));
    const { adapters, configuration, logger, joinTimeoutMs } = this.#options;
    const limit = joinTimeoutMs === undefined ? {} : { timeoutMs: joinTimeoutMs };
    await this.#enterCluster(async (self) => ({
      ...(await joinByToken({ token, self, timing: configuration, adapters, logger, signal, ...limit })),
      origin: 'joiner',
    }));
  }

  /**
   * Forces recovery on the surviving node (docs/safety.md, rule 10). The node stops, its store gets a new epoch in
   * which it is the only voter, and it restarts. Its resources keep running, and the new incarnation probes them.
   * @throws HoldfastError RECOVERY_REFUSED, MEMBER_STARTING, NOT_A_MEMBER
   */
  async recover(fields: RequestFields, authorOf: () => Promise<Author>): Promise<void> {
    const runtime = this.running;
    const { user } = await authorOf();
    const named = fields.text('operator');
    const operator = named === user ? named : `${named} (${user})`;
    const decision = { operator, reason: fields.text('reason'), atMs: Date.now() };
    const { name } = this.#options.configuration;
    refuseNeedlessRecovery(name, fields.text('survivor'), await runtime.request({ kind: 'status' }));
    const unlinked = await runtime.identity.countUnlinkedNodes();
    if (unlinked > 0)
      throw new HoldfastError('RECOVERY_REFUSED', {
        problem: `${name} can still reach ${unlinked} of the other non-voting nodes`,
      });
    if (this.#changing || this.#options.isStopping())
      throw new HoldfastError('RECOVERY_REFUSED', { problem: 'the daemon is busy or shutting down' });
    this.#changing = true;
    try {
      await runtime.stop();
      const stored = await this.openStore();
      const first = stored.records.get(FIRST_RECORD_KEY) as FirstRecord;
      await this.#store!.write(forcedRecovery(stored, first, decision));
      const after = await this.openStore();
      const renamed = after.records.get(FIRST_RECORD_KEY) as FirstRecord;
      await this.#startNode(renamed, after);
      const text = `${decision.operator} forced a recovery of the cluster: ${decision.reason}`;
      this.#options.log('warn', 'cluster-recovered', text);
    } catch (error) {
      // A partial recovery leaves an unknown state, so exit and let the next start load it from the store.
      this.#options.onFatal(error);
      throw error;
    } finally {
      this.#changing = false;
    }
  }

  /** Creates identity, first record and node in that order, so a crash midway leaves the host in no cluster. */
  async #enterCluster(
    obtain: (self: { name: string; peerId: string; addresses: string[] }) => Promise<MembershipFacts>,
  ): Promise<void> {
    if (this.#runtime || this.#changing || this.#starting) {
      const cluster = this.clusterName ?? '(init or join in progress)';
      const stateDir = this.#options.paths.root;
      const problem = `its state directory ${stateDir} contains a cluster membership`;
      throw new HoldfastError('ALREADY_A_MEMBER', { cluster, stateDir, problem });
    }
    this.#changing = true;
    try {
      const { adapters, configuration } = this.#options;
      await requireAddress(configuration.links);
      this.#identity = await adapters.createIdentity(this.#options.paths.identity);
      const { peerId } = this.#identity;
      const addresses = configuration.links.map((link) => link.advertise);
      const facts = await obtain({ name: configuration.name, peerId, addresses });
      const first: FirstRecord = { ...facts, name: configuration.name, peerId };
      await this.#store!.write([{ op: 'put', key: FIRST_RECORD_KEY, value: first }]);
      await this.#startNode(first, { records: new Map([[FIRST_RECORD_KEY, first]]), entries: [] });
      const verb = facts.origin === 'founder' ? 'created' : 'joined';
      this.#options.log('info', 'member-made', `${verb} cluster ${facts.clusterName}`);
    } finally {
      this.#changing = false;
    }
  }

  /** Waits for a listen address. Returns whether it had to wait. */
  async #awaitAddress(cluster: string): Promise<boolean> {
    const { configuration, notifyStatus, isStopping, log } = this.#options;
    let waited = false;
    await awaitAddress(configuration.links, {
      isStopping,
      onWait: (problem) => {
        waited = true;
        this.#starting = { cluster, problem };
        log('warn', 'address-awaited', problem);
        notifyStatus?.(problem);
      },
    });
    if (waited && !isStopping()) notifyStatus?.(`running as a node of cluster ${cluster}`);
    return waited;
  }

  #startNode(first: FirstRecord, stored: StoredState): Promise<void> {
    this.runtimeStarted = this.#makeRuntime(first, stored);
    return this.runtimeStarted;
  }

  async #makeRuntime(first: FirstRecord, stored: StoredState): Promise<void> {
    const { configuration, adapters, paths, shared, isStopping, onEnd, onFatal } = this.#options;
    this.#runtime = await NodeRuntime.start({
      configuration,
      adapters,
      paths,
      identity: this.#identity!,
      first,
      store: this.#store!,
      stored,
      ...shared,
      onExit: ({ clean, reason, again, error }) => {
        if (error) void this.#barredMark.then(() => onFatal(error));
        else if (again && !isStopping()) void this.#restart(reason);
        else onEnd({ clean, reason });
      },
      onFatal,
      onLeftBehind: (cluster) => this.#exitBarred(cluster),
    });
    // A shutdown requested during the start could not reach this node, so deliver it now.
    if (isStopping()) this.#runtime.shutdown(configuration.stopTimeoutMs);
  }

  /** Restarts the node. A replacement node needs this once it learns its predecessor's incarnation from the log. */
  async #restart(reason: string): Promise<void> {
    this.#options.log('info', 'member-again', `restarting as a new incarnation: ${reason}`);
    try {
      await this.#runtime?.stop();
      const stored = await this.openStore();
      await this.#startNode(stored.records.get(FIRST_RECORD_KEY) as FirstRecord, stored);
    } catch (error) {
      this.#options.onFatal(error);
    }
  }

  /** Records that a forced recovery excluded this node, so that it never votes again, and exits (rule 10). */
  #exitBarred(cluster: string): void {
    const { onFatal, paths } = this.#options;
    // The stops do not wait for the mark, because the disk may accept no writes.
    this.#barredMark = this.#store!.write([{ op: 'put', key: BARRED_KEY, value: cluster }]).catch(onFatal);
    const error = new HoldfastError('MEMBER_BARRED', { cluster, stateDir: paths.root });
    void this.runtimeStarted.then(() => this.#runtime?.exclude(error), onFatal);
  }
}
