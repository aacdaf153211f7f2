import { ocfEnvironment, pidFileOf } from '@holdfast/formats';
import { OCF, OP_STATUS, virtualIpsOf } from '@holdfast/model';
import type { AgentResult, AgentRun } from '@holdfast/ports';
import type { SpawnerClient } from '../spawner/spawner-client.ts';
import { foreignAddressOf } from './address-link.ts';
import type { MetadataCache } from './metadata-cache.ts';

export interface ResourceExitTrackerOptions {
  readonly spawner: SpawnerClient;
  readonly metadata: MetadataCache;
  /** Called when a resource's main process has exited and no operation on the resource is in flight. */
  readonly onEnded: (resource: string) => void;
}

/** Operations after which the service is no longer expected to run on this node. */
const STOPPING_OPERATIONS: ReadonlySet<string> = new Set(['stop', 'migrate_to']);
/** Milliseconds for which an observed exit can stand in for a monitor. Short, since a manual start may follow. */
const FRESH_MS = 1000;
/** Milliseconds after the exit of a unit's main process for which systemd is given time to show the consequence. */
const SETTLING_MS = 5000;

/**
 * Watches the main process of each systemd unit, and of each resource whose agent declares a pid file. An exit only
 * triggers an immediate monitor and is not itself a failure, because processes are also replaced on purpose. The
 * addresses of the address agents are watched in the same way.
 */
export class ResourceExitTracker {
  readonly #options: ResourceExitTrackerOptions;
  /** Resources with an operation in flight. The value is true if the process exited during the operation. */
  readonly #busy = new Map<string, boolean>();
  /** The latest run of each resource whose watch is still being set up. */
  readonly #following = new Map<string, AgentRun>();
  /** Processes that have exited and have not been replaced, by resource. */
  readonly #exited = new Map<string, { readonly pid: number; readonly atMs: number }>();
  /** The main process that systemd has named last for each unit, by resource. */
  readonly #units = new Map<string, { readonly pid: number; exitedAtMs?: number }>();

  constructor(options: ResourceExitTrackerOptions) {
    this.#options = options;
    options.spawner.onProcessEnded = ({ resource, pid }) => {
      const unit = this.#units.get(resource);
      if (unit) unit.exitedAtMs ??= performance.now();
      this.#processExited(resource, pid);
    };
  }

  /**
   * Records the start of an operation, and stops watching unless it is a monitor, because other operations may stop the
   * process on purpose. Returns the pid of the main process if it has just exited and the pid file still names it.
   */
  operationStarted({ resource, operation }: AgentRun): number | undefined {
    const gone = this.#exited.get(resource);
    this.#exited.delete(resource);
    this.#busy.set(resource, false);
    this.#following.delete(resource);
    if (operation !== 'monitor') this.#unwatch(resource);
    return gone && performance.now() - gone.atMs < FRESH_MS ? gone.pid : undefined;
  }

  /** Records the result of an operation. The caller delivers that result in the same event loop turn. */
  operationFinished(run: AgentRun, result: Pick<AgentResult, 'opStatus' | 'rcCode'>, mainPid?: number): void {
    const { resource } = run;
    const exitedMeanwhile = this.#busy.get(resource) === true;
    this.#busy.delete(resource);
    if (shouldStopWatching(run, result)) {
      this.#unwatch(resource);
      return;
    }
    // Trigger another monitor: this one may have checked before the exit, or may have been killed.
    if (exitedMeanwhile) setImmediate(() => this.#processExited(resource));
    if (mainPid === undefined) void this.#follow(run);
    else if (mainPid > 0) {
      if (this.#units.get(resource)?.pid !== mainPid) this.#units.set(resource, { pid: mainPid });
      this.#options.spawner.watch(resource, { pid: mainPid });
    }
  }

  /**
   * Returns true if a unit's main process has just exited and has no successor. systemd may learn of the exit later
   * than this process does, and shows the unit as running until it has stopped the other processes.
   */
  isSettling(resource: string, mainPid: number): boolean {
    const { pid, exitedAtMs } = this.#units.get(resource) ?? {};
    if (exitedAtMs === undefined || (mainPid > 0 && mainPid !== pid)) return false;
    return performance.now() - exitedAtMs < SETTLING_MS;
  }

  #unwatch(resource: string): void {
    this.#units.delete(resource);
    this.#options.spawner.watch(resource, undefined);
  }

  #processExited(resource: string, pid?: number): void {
    if (this.#busy.has(resource)) {
      this.#busy.set(resource, true);
      return;
    }
    if (pid !== undefined) this.#exited.set(resource, { pid, atMs: performance.now() });
    this.#options.onEnded(resource);
  }

  async #follow(run: AgentRun): Promise<void> {
    const { metadata, spawner } = this.#options;
    const foreign = foreignAddressOf(run);
    const all =
      foreign === undefined ? virtualIpsOf(run, run.attributes) : [{ address: foreign, nic: undefined }];
    const addresses = all.map(({ address, nic }) => ({ address, nic }));
    if (addresses.length > 0) spawner.watch(run.resource, { addresses });
    this.#following.set(run.resource, run);
    const described = await metadata.read(run);
    // Do not set up the watch if a newer operation has started in the meantime, as it may have stopped the service.
    if (this.#following.get(run.resource) !== run) return;
    this.#following.delete(run.resource);
    if (described === undefined) return;
    const pidFile = pidFileOf(described, { ...spawner.baseEnvironment, ...ocfEnvironment(run) });
    // The author of an agent that names its pid file for Holdfast has said that this process is the service.
    const mayBeSupervised = described.holdfast?.pidFile === undefined;
    if (pidFile !== undefined) spawner.watch(run.resource, { pidFile, mayBeSupervised });
  }
}

/**
 * Returns true if there is no process left to watch. An operation without a result, or a failed notify, does not show
 * that the service has stopped.
 */
function shouldStopWatching(
  { operation }: AgentRun,
  { opStatus, rcCode }: Pick<AgentResult, 'opStatus' | 'rcCode'>,
): boolean {
  if (STOPPING_OPERATIONS.has(operation)) return true;
  const isDone = opStatus === OP_STATUS.done;
  if (operation === 'start') return !isDone || rcCode !== OCF.ok;
  return operation === 'monitor' && isDone && rcCode === OCF.notRunning;
}
