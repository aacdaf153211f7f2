import { setTimeout } from 'node:timers/promises';
import { EventSource, History } from '@holdfast/history';
import type { LogRecord } from '@holdfast/ports';
import {
  type ApiRequest,
  type ApiResponse,
  type DaemonReport,
  type StatusReport,
  statusWarning,
  warningFields,
  warningsOf,
} from '@holdfast/protocol';
import { AccessControl } from '../access/access-control.ts';
import { AccessThread } from '../access/access-thread.ts';
import { type LocalConfiguration, timingOf } from '../configuration/local-configuration.ts';
import { unusable } from '../configuration/setting-errors.ts';
import {
  prepareDirectories,
  removePidFile,
  type StatePaths,
  statePaths,
  writePidFile,
} from '../configuration/state-directory.ts';
import { ControlServer } from '../control/control-server.ts';
import { daemonRoutes } from '../control/daemon-routes.ts';
import { SystemUsers } from '../control/system-users.ts';
import { WatchStreams } from '../control/watch-streams.ts';
import { authenticateToken } from '../dashboard/dashboard-auth-routes.ts';
import { DroppedPeers, NO_FILTER } from '../development/simulated-partition.ts';
import { nodeFacts } from '../history/node-facts.ts';
import type { DaemonLogger } from '../logging/pino-logger.ts';
import { DaemonMetrics } from './daemon-metrics.ts';
import { Listeners } from './listeners.ts';
import type { NodeAdapters } from './node-adapters.ts';
import { NodeFaults } from './node-faults.ts';
import { RuntimeLifecycle } from './runtime-lifecycle.ts';
import { stopPart } from './stop-part.ts';
import { DAEMON_VERSION } from './version.ts';

/** Time for a gossip message to leave this host, in milliseconds. */
const ANNOUNCE_MS = 200;

/** The dependencies of a daemon and its exit callbacks. */
export interface DaemonOptions {
  readonly configuration: LocalConfiguration;
  readonly adapters: NodeAdapters;
  readonly logger: DaemonLogger;
  /** Timeout for contacting the nodes in a join token. @default the default of `joinCluster` */
  readonly joinTimeoutMs?: number;
  /** The group that may open the control socket. @default the process's group */
  readonly socketGroup?: number | null;
  /** Reports to the service manager what startup is waiting for. */
  readonly notifyStatus?: (status: string) => void;
  /** Called repeatedly with the detection timeout in force, which the cluster may change. */
  readonly onDetectionTimeout?: (timeoutMs: number) => void;
  /** Called after a clean shutdown, with the code with which the process should exit. */
  readonly onStopped: (exitCode: number) => void;
  /** Called when the process must exit immediately. */
  readonly onFatal: (error: unknown) => void;
}

/**
 * One `holdfastd`. It starts in this order: directories, store (whose lock excludes other daemons from the state
 * directory), PID file, control socket, and the cluster node if the store belongs to one. Otherwise it waits for `init`
 * or `join`. On shutdown the node leaves, then everything is closed in reverse order.
 */
export class Daemon {
  /** The cluster events that this node logs. */
  readonly events: EventSource;
  readonly faults: NodeFaults;
  readonly #options: DaemonOptions;
  readonly #paths: StatePaths;
  readonly #watch: WatchStreams;
  readonly #control: ControlServer;
  readonly #access: AccessControl;
  readonly #metrics: DaemonMetrics;
  readonly #listeners: Listeners;
  readonly #history: History;
  readonly #dropped: DroppedPeers | undefined;
  readonly #startedAtMs = Date.now();
  readonly #lifecycle: RuntimeLifecycle;
  #started: Promise<void> = Promise.resolve();
  #stopping = false;

  constructor(options: DaemonOptions) {
    const { configuration } = options;
    this.#options = options;
    this.faults = new NodeFaults(configuration.name, { log: (record) => this.#logFault(record) });
    const onError = (error: unknown) => this.faults.report('the history or the metrics', error);
    this.events = new EventSource({ onError, wallMs: () => this.#timeMs() });
    this.#paths = statePaths(configuration.stateDir, configuration.socket);
    if (configuration.development.control) this.#dropped = new DroppedPeers(configuration.stateDir);
    this.#watch = new WatchStreams({
      status: () => this.#request({ kind: 'status' }),
      wallMs: () => this.#timeMs(),
    });
    const users = new SystemUsers();
    this.#access = new AccessControl({
      configuration: () => this.#lifecycle.runtime?.configuration,
      users,
      thread: new AccessThread(options.adapters.accessWorker),
      privateNames: (data) => this.#lifecycle.running.privateParameters.in(data),
    });
    this.#history = new History({
      folder: this.#paths.history,
      self: configuration.name,
      source: this.events,
      peers: {
        voters: () => this.#lifecycle.runtime?.voters ?? [],
        members: () => this.#lifecycle.runtime?.network.otherNames() ?? [],
        status: () => this.#request({ kind: 'status' }),
        request: (request) => this.#lifecycle.running.network.requestIfLinked(request),
      },
      facts: (window) =>
        nodeFacts(configuration, this.#lifecycle.runtime?.configuration?.configuration, window),
      logger: options.logger,
    });
    this.#metrics = new DaemonMetrics({ configuration, version: DAEMON_VERSION });
    this.events.subscribe((event) => this.#metrics.take(event));
    this.#lifecycle = this.#makeLifecycle();
    this.#control = new ControlServer({
      socketPath: configuration.socket,
      handlers: daemonRoutes({
        configuration,
        adapters: options.adapters,
        lifecycle: this.#lifecycle,
        access: this.#access,
        users,
        history: this.#history,
        metrics: this.#metrics,
        dropped: this.#dropped,
        report: () => this.#report(),
        request: (request) => this.#request(request),
      }),
      watch: this.#watch,
      maySendLarge: (peer) => this.#access.require(peer, 'write', 'send a request of this size'),
      admit: (route, peer) => this.#access.admit(route, peer),
      visitorOf: (token) => authenticateToken(token, this.#lifecycle.running, this.#timeMs()),
      logger: options.logger,
      socketGroup: options.socketGroup ?? null,
    });
    this.#listeners = new Listeners({
      configuration,
      paths: this.#paths,
      metrics: this.#metrics,
      runtime: () => this.#lifecycle.runtime,
      logger: { log: (record) => this.#logAndWatch(record) },
    });
  }

  #makeLifecycle(): RuntimeLifecycle {
    const { configuration, adapters, logger, joinTimeoutMs, notifyStatus, onFatal } = this.#options;
    return new RuntimeLifecycle({
      configuration,
      adapters,
      paths: this.#paths,
      shared: {
        filter: this.#dropped ?? NO_FILTER,
        history: this.#history,
        logger: { log: (record) => this.#logAndWatch(record) },
        metrics: this.#metrics,
        events: this.events,
        faults: this.faults,
        onActivity: () => {
          const { runtime } = this.#lifecycle;
          if (runtime) this.#options.onDetectionTimeout?.(runtime.timing.detectionTimeoutMs);
          this.#watch.activity();
        },
      },
      logger,
      joinTimeoutMs,
      ...(notifyStatus ? { notifyStatus } : {}),
      log: (level, event, message) => this.#log(level, event, message),
      isStopping: () => this.#stopping,
      onEnd: ({ clean, reason }) => {
        this.#stopping = true;
        this.#log(clean ? 'info' : 'error', 'member-ended', reason);
        const announced = clean ? Promise.resolve() : this.announceExit(reason);
        announced.then(() => this.#close(clean ? 0 : 1)).catch(onFatal);
      },
      onFatal,
    });
  }

  /** @throws HoldfastError STORE_LOCKED, STORE_CORRUPT, STORE_WRITE_FAILED, SETTING_UNUSABLE */
  start(): Promise<void> {
    this.#started = this.#start();
    return this.#started;
  }

  async #start(): Promise<void> {
    prepareDirectories(this.#paths, this.#options.configuration.socket, this.#options.socketGroup ?? null);
    const stored = await this.#lifecycle.openStore();
    writePidFile(this.#paths, process.pid);
    const first = await this.#lifecycle.loadMembership(stored);
    await this.#control.start().catch((error) => {
      throw unusable('socket', this.#options.configuration.socket, error);
    });
    this.#listeners.start();
    if (first && !(await this.#lifecycle.startStored(first, stored))) return;
    this.#log(
      'info',
      'daemon-started',
      first ? `running as a node of cluster ${first.clusterName}` : 'waiting for init or join',
    );
  }

  /** Starts a clean shutdown. Further calls are no-ops. */
  shutdown(): void {
    if (this.#stopping) return;
    this.#stopping = true;
    const { stopTimeoutMs } = this.#options.configuration;
    this.#log('info', 'daemon-stopping', `shutting down (timeout ${stopTimeoutMs} ms)`);
    const { runtime } = this.#lifecycle;
    if (runtime) runtime.shutdown(stopTimeoutMs);
    else this.#closeUnlessRunning().catch(this.#options.onFatal);
  }

  /** Halts the node at once, and gives the other nodes time to learn why the process is about to exit. */
  async announceExit(reason: string): Promise<void> {
    this.#lifecycle.runtime?.halt();
    if (this.faults.announceExit(reason)) await setTimeout(ANNOUNCE_MS);
  }

  /** Closes the daemon unless it has a node. A starting node still needs the store, and gets its own shutdown. */
  async #closeUnlessRunning(): Promise<void> {
    await Promise.allSettled([this.#started, this.#lifecycle.runtimeStarted]);
    if (!this.#lifecycle.runtime) await this.#close(0);
  }

  async #close(exitCode: number): Promise<void> {
    await this.#lifecycle.runtime?.stop();
    await this.#control.stop();
    await this.#listeners.stop();
    await this.#access.stop();
    // A hung disk must not keep the process from exiting.
    await stopPart(this.#options.logger, 'history', () => this.#history.stop());
    await stopPart(this.#options.logger, 'store', () => this.#lifecycle.closeStore());
    removePidFile(this.#paths, process.pid);
    this.#log('info', 'daemon-stopped', `exit code ${exitCode}`);
    this.#options.onStopped(exitCode);
  }

  async #request(request: ApiRequest): Promise<ApiResponse> {
    const runtime = this.#lifecycle.running;
    const answer = await runtime.request(request);
    if (request.kind === 'cleanup' && answer.ok) runtime.observers.onCleanup(request.resource);
    if (request.kind !== 'status' || !answer.ok) return answer;
    const status = runtime.observers.completeStatus(answer.value as StatusReport);
    const warnings = [...warningsOf(status)];
    const { problem } = this.#options.logger;
    if (problem !== undefined)
      warnings.push(
        statusWarning(
          'LOG_UNWRITABLE',
          `${status.answeredBy} is running but cannot write its log: ${problem}`,
          {
            nodes: [status.answeredBy],
          },
        ),
      );
    return { ok: true, value: { ...status, ...warningFields(warnings) } };
  }

  #report(): DaemonReport {
    const { configuration } = this.#options;
    const { runtime, isStarting, clusterName = null, peerId = '' } = this.#lifecycle;
    return {
      name: configuration.name,
      version: DAEMON_VERSION,
      pid: process.pid,
      peerId,
      state: this.#stopping ? 'stopping' : runtime ? 'member' : isStarting ? 'starting' : 'waiting',
      clusterName,
      clusterUuid: runtime?.cluster.uuid ?? null,
      startedAtMs: this.#startedAtMs,
      addresses: configuration.links.map((link) => link.advertise),
      commands: this.#paths.commands,
      development: this.#dropped !== undefined,
      clusterTimeMs: this.#timeMs(),
      timing: timingOf(configuration),
      ...(runtime ? { reach: runtime.network.reach() } : {}),
    };
  }

  /** Returns the cluster's time, or this host's outside a cluster. */
  #timeMs(): number {
    return Math.round(this.#lifecycle.runtime?.seen.timeMs() ?? Date.now());
  }

  #log(level: LogRecord['level'], event: string, message: string): void {
    this.#logAndWatch({ level, event, message, fields: {} });
  }

  /** An exception goes only to the log, because it may have come from a listener. */
  #logFault(record: LogRecord): void {
    if (record.event === 'part-failed') this.#options.logger.log(record);
    else this.#logAndWatch(record);
  }

  #logAndWatch(record: LogRecord): void {
    this.#options.logger.log(record);
    this.faults.onRecord(record);
    this.#metrics.onRecord(record);
    this.events.onRecord(record);
    // Strip the values from audit events, because a client that may watch events may not be allowed to read values.
    const isAudit = record.event === 'audit';
    const { difference: _, reason: __, ...fields } = record.fields as Readonly<Record<string, unknown>>;
    const shown = isAudit ? ({ ...record, fields } as LogRecord) : record;
    this.faults.guard('the status stream', () => this.#watch.event(shown));
  }
}
