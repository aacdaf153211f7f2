import { readFile } from 'node:fs/promises';
import {
  type DrbdState,
  drbdResources,
  drbdStateAttribute,
  drbdStateFingerprint,
  drbdStateToText,
  isDrbdState,
  readDrbdEvents,
} from '@holdfast/model';
import type { Cluster } from '@holdfast/pacemaker-tools';
import type { AlertRunner } from '@holdfast/ports';

/** Interval at which /proc/drbd is read, which starts no process. */
const POLL_MS = 1000;
/** Polls between two runs of `drbdsetup` if /proc/drbd does not show changes (DRBD 9), or if the last run failed. */
const POLLS_WITHOUT_FINGERPRINT = 2;
/** Polls between two runs while /proc/drbd is unchanged. A run may have seen a state that no poll saw. */
const POLLS_WITH_FINGERPRINT = 30;
const DRBDSETUP = {
  file: 'drbdsetup',
  args: ['events2', '--now', 'all'],
  environment: {},
  timeoutMs: 10_000,
  maxOutputBytes: 4 * 1024 * 1024,
};

export interface DrbdWatcherOptions {
  readonly seen: Pick<Cluster, 'self' | 'configuration' | 'attributesOf' | 'request'>;
  readonly runner: Pick<AlertRunner, 'run'>;
  /** Returns the contents of /proc/drbd, or undefined if the module is not loaded. @default reads the file */
  readonly readProcDrbd?: () => Promise<string | undefined>;
}

/**
 * Publishes the state of the local DRBD devices in transient node attributes. The agent cannot provide it: its monitor
 * succeeds even while I/O is suspended. The watcher does nothing unless a resource uses `ocf:linbit:drbd`.
 */
export class DrbdWatcher {
  readonly #options: DrbdWatcherOptions;
  /** Set from when a poll is scheduled until it has finished. */
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;
  #states: ReadonlyMap<string, DrbdState> | undefined;
  #fingerprint: string | undefined;
  #pollsUntilRun = 0;

  constructor(options: DrbdWatcherOptions) {
    this.#options = options;
  }

  /** Starts to poll if the configuration has a DRBD resource. Cheap enough to call whenever it may have changed. */
  onActivity(): void {
    if (this.#timer !== undefined || this.#isStopped || this.#resources().size === 0) return;
    this.#timer = setTimeout(() => void this.#poll(), POLL_MS);
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }

  #resources(): ReadonlyMap<string, string> {
    return drbdResources(this.#options.seen.configuration().configuration);
  }

  async #poll(): Promise<void> {
    try {
      await this.#refresh();
    } catch (error) {
      // The devices must show as unknown, not in their last state.
      this.#states = undefined;
      throw error;
    } finally {
      if (!this.#isStopped) await this.#publish().finally(() => this.#pollAgain());
    }
  }

  #pollAgain(): void {
    this.#timer = undefined;
    this.onActivity();
  }

  async #refresh(): Promise<void> {
    const procDrbd = await (this.#options.readProcDrbd ?? readProcDrbd)();
    // Without the module there are no devices, and `drbdsetup` would load it.
    if (procDrbd === undefined || this.#isStopped) {
      this.#states = undefined;
      this.#pollsUntilRun = 0;
      return;
    }
    const fingerprint = drbdStateFingerprint(procDrbd);
    this.#pollsUntilRun -= 1;
    if (fingerprint === this.#fingerprint && this.#pollsUntilRun > 0) return;
    let output = '';
    const onOutput = (stdout: string): void => {
      output = stdout;
    };
    await this.#options.runner.run({ ...DRBDSETUP, onOutput });
    this.#states = readDrbdEvents(output);
    this.#fingerprint = fingerprint;
    const showsChanges = fingerprint !== undefined && this.#states !== undefined;
    this.#pollsUntilRun = showsChanges ? POLLS_WITH_FINGERPRINT : POLLS_WITHOUT_FINGERPRINT;
  }

  /** Compares with the node's actual attributes, which outlive a daemon and are cleared after fencing. */
  async #publish(): Promise<void> {
    const { seen } = this.#options;
    const wanted = new Map<string, string>();
    for (const [primitive, name] of this.#resources()) {
      const state = this.#states?.get(name);
      if (state) wanted.set(drbdStateAttribute(primitive), drbdStateToText(state));
    }
    const present = seen.attributesOf(seen.self);
    for (const name of new Set([...Object.keys(present).filter(isDrbdState), ...wanted.keys()])) {
      if (present[name] === wanted.get(name)) continue;
      await seen.request({
        kind: 'attribute',
        node: seen.self,
        name,
        value: wanted.get(name) ?? null,
        lifetime: 'reboot',
        origin: 'holdfastd',
      });
    }
  }
}

function readProcDrbd(): Promise<string | undefined> {
  return readFile('/proc/drbd', 'utf8').catch(() => undefined);
}
