import { readFile } from 'node:fs/promises';
import { isTrue, resourceValues } from '@holdfast/model';
import type { ProcessRunner } from '@holdfast/ports';
import type { DaemonView } from '@holdfast/protocol';
import {
  type DrbdState,
  drbdResources,
  drbdSettingsCommand,
  drbdStateAttribute,
  drbdStateFingerprint,
  drbdStateToText,
  isDrbdFenced,
  isDrbdState,
  readDrbdEvents,
  UNFENCED_PROMOTION,
} from '@holdfast/replication';

/** Interval at which /proc/drbd is read, which starts no process. */
const POLL_MS = 1000;
/** Polls between two runs of `drbdsetup` if /proc/drbd does not show changes (DRBD 9), or if the last run failed. */
const POLLS_WITHOUT_FINGERPRINT = 2;
/** Polls between two runs while /proc/drbd is unchanged. A run may have seen a state that no poll saw. */
const POLLS_WITH_FINGERPRINT = 30;
/** Polls between two readings of a resource's settings. */
const POLLS_PER_SETTINGS = 30;
const DRBDSETUP = { file: 'drbdsetup', args: ['events2', '--now', 'all'] };
const LIMITS = { environment: {}, timeoutMs: 10_000, maxOutputBytes: 4 * 1024 * 1024 };

export interface DrbdWatcherOptions {
  readonly seen: Pick<DaemonView, 'self' | 'configuration' | 'attributesOf' | 'request'>;
  readonly runner: Pick<ProcessRunner, 'run'>;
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
  #polls = 0;
  /** By primitive: whether its settings lack fencing, and the poll that has read them. */
  readonly #settings = new Map<string, { readonly isUnfenced: boolean; readonly poll: number }>();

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
      await this.#refreshSettings();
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
    this.#states = readDrbdEvents(await this.#outputOf(DRBDSETUP));
    this.#fingerprint = fingerprint;
    const showsChanges = fingerprint !== undefined && this.#states !== undefined;
    this.#pollsUntilRun = showsChanges ? POLLS_WITH_FINGERPRINT : POLLS_WITHOUT_FINGERPRINT;
  }

  /** Reads the settings of at most one resource, so that many resources do not delay the news of a suspension. */
  async #refreshSettings(): Promise<void> {
    const poll = ++this.#polls;
    const pollOf = (primitive: string) => this.#settings.get(primitive)?.poll ?? -POLLS_PER_SETTINGS;
    const [primitive, name] =
      [...this.#resources()]
        .filter(([, each]) => this.#states?.has(each))
        .sort(([a], [b]) => pollOf(a) - pollOf(b))[0] ?? [];
    if (primitive === undefined || name === undefined || poll - pollOf(primitive) < POLLS_PER_SETTINGS)
      return;
    const file = resourceValues(this.#options.seen.configuration().configuration, 'params')(
      primitive,
      'drbdconf',
    );
    const isFenced = isDrbdFenced(await this.#outputOf(drbdSettingsCommand(name, file)));
    // No answer does not end a warning.
    const isUnfenced =
      isFenced === undefined ? this.#settings.get(primitive)?.isUnfenced === true : !isFenced;
    this.#settings.set(primitive, { isUnfenced, poll });
  }

  async #outputOf(command: { readonly file: string; readonly args: readonly string[] }): Promise<string> {
    return (await this.#options.runner.run({ ...command, ...LIMITS })).stdout;
  }

  /** Compares with the node's actual attributes, which outlive a daemon and are cleared after fencing. */
  async #publish(): Promise<void> {
    const { seen } = this.#options;
    const wanted = new Map<string, string>();
    const metaOf = resourceValues(seen.configuration().configuration, 'meta');
    for (const [primitive, name] of this.#resources()) {
      const state = this.#states?.get(name);
      const isRefused =
        this.#settings.get(primitive)?.isUnfenced && !isTrue(metaOf(primitive, UNFENCED_PROMOTION));
      if (state)
        wanted.set(
          drbdStateAttribute(primitive),
          drbdStateToText(isRefused ? [...state, 'unfenced'] : state),
        );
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
