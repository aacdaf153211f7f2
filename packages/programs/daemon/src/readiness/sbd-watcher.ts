import { localSbdProblem } from '@holdfast/executor';
import { deviceOn, fenceDevices, isMeantFor } from '@holdfast/fencing';
import { type Configuration, FENCE_SBD, SBD_ATTRIBUTE, SBD_RECORD_LEVEL } from '@holdfast/model';
import type { DaemonView, StatusReport } from '@holdfast/protocol';
import type { Observer } from '../lifecycle/observer.ts';

const CHECK_MS = 5000;

export interface SbdWatcherOptions {
  readonly seen: Pick<DaemonView, 'self' | 'configuration' | 'attributesOf' | 'request'>;
  readonly featureLevel: () => number;
  readonly onError: (error: unknown) => void;
  /** Returns why a poison pill on these disks would not reset this host. @default examines the processes */
  readonly problemWith?: (disks: string) => Promise<string | undefined>;
}

/**
 * Publishes whether this host's `sbd` runs, while a device of `fence_sbd` is configured. That agent reports success
 * either way, so the cluster relies on it only against a node that has said so.
 */
export class SbdWatcher implements Observer {
  readonly #options: SbdWatcherOptions;
  #timer: NodeJS.Timeout | undefined;
  #runsResources = false;
  #isChecking = false;
  #devices:
    | { readonly from: Configuration['resources']; readonly disks: readonly string[] | undefined }
    | undefined;

  constructor(options: SbdWatcherOptions) {
    this.#options = options;
  }

  start(): void {
    this.#timer = setInterval(() => this.#check(), CHECK_MS).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#runsResources = false;
  }

  /** The first answer does not wait for the timer, because resources avoid this node until then. */
  onStatus({ nodes }: StatusReport): void {
    const { seen } = this.#options;
    const own = nodes.find(({ name }) => name === seen.self);
    this.#runsResources = own !== undefined && !own.witness;
    if (seen.attributesOf(seen.self)[SBD_ATTRIBUTE] === undefined) this.#check();
  }

  #check(): void {
    const { featureLevel, onError } = this.#options;
    if (this.#isChecking || !this.#runsResources) return;
    const disks = this.#disks();
    if (disks === undefined || featureLevel() < SBD_RECORD_LEVEL) return;
    this.#isChecking = true;
    void this.#publish(disks)
      .catch(onError)
      .finally(() => {
        this.#isChecking = false;
      });
  }

  async #publish(disks: readonly string[]): Promise<void> {
    const { seen, problemWith = (each: string) => localSbdProblem(each, {}, 'half') } = this.#options;
    const problems = await Promise.all(disks.map((each) => problemWith(each)));
    const value = disks.length === 0 ? 'unused' : String(problems.every((problem) => problem === undefined));
    if (seen.attributesOf(seen.self)[SBD_ATTRIBUTE] === value) return;
    const attribute = { node: seen.self, name: SBD_ATTRIBUTE, value };
    await seen.request({ kind: 'attribute', ...attribute, lifetime: 'reboot', origin: 'holdfastd' });
  }

  /**
   * Returns the parameter `devices` of each device that can send this node a pill; undefined without any device of SBD.
   */
  #disks(): readonly string[] | undefined {
    const { seen } = this.#options;
    const { configuration } = seen.configuration();
    if (this.#devices?.from !== configuration.resources) {
      const all = fenceDevices(configuration, { members: [seen.self] }).filter(
        ({ agent }) => agent === FENCE_SBD,
      );
      const disks = all
        .map((device) => deviceOn(device, seen.self) ?? device)
        .filter((device) => isMeantFor(device, seen.self))
        .map(({ parameters }) => parameters.devices ?? '');
      this.#devices = { from: configuration.resources, disks: all.length > 0 ? disks : undefined };
    }
    return this.#devices.disks;
  }
}
