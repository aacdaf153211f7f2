import { localSbdProblem } from '@holdfast/executor';
import { deviceOn, fenceDevices, isMeantFor, targetName } from '@holdfast/fencing';
import { type Configuration, FENCE_SBD, SBD_ATTRIBUTE, SBD_RECORD_LEVEL } from '@holdfast/model';
import type { Logger } from '@holdfast/ports';
import type { DaemonView, StatusReport } from '@holdfast/protocol';
import type { Observer } from '../lifecycle/observer.ts';

const CHECK_MS = 5000;

/** Where a device writes this node's pill. */
interface Mailbox {
  /** The parameter `devices`. */
  readonly disks: string;
  readonly slotName: string;
}

export interface SbdWatcherOptions {
  readonly seen: Pick<DaemonView, 'self' | 'configuration' | 'attributesOf' | 'request'>;
  readonly logger: Logger;
  readonly featureLevel: () => number;
  readonly onError: (error: unknown) => void;
  /** Returns why a poison pill there would not reset this host. @default examines the processes */
  readonly problemWith?: (mailbox: Mailbox) => Promise<string | undefined>;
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
    | { readonly from: Configuration['resources']; readonly mailboxes: readonly Mailbox[] | undefined }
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
    const mailboxes = this.#mailboxes();
    if (mailboxes === undefined || featureLevel() < SBD_RECORD_LEVEL) return;
    this.#isChecking = true;
    void this.#publish(mailboxes)
      .catch(onError)
      .finally(() => {
        this.#isChecking = false;
      });
  }

  async #publish(mailboxes: readonly Mailbox[]): Promise<void> {
    const { seen, logger, problemWith = localProblem } = this.#options;
    const problems = await Promise.all(mailboxes.map((each) => problemWith(each)));
    const value =
      mailboxes.length === 0 ? 'unused' : String(problems.every((problem) => problem === undefined));
    if (seen.attributesOf(seen.self)[SBD_ATTRIBUTE] === value) return;
    const message = problems.find((each) => each !== undefined);
    if (message !== undefined) logger.log({ level: 'warn', event: 'sbd-unusable', message, fields: {} });
    const attribute = { node: seen.self, name: SBD_ATTRIBUTE, value };
    await seen.request({ kind: 'attribute', ...attribute, lifetime: 'reboot', origin: 'holdfastd' });
  }

  /** Returns one entry for each device that can send this node a pill; undefined without any device of SBD. */
  #mailboxes(): readonly Mailbox[] | undefined {
    const { seen } = this.#options;
    const { configuration } = seen.configuration();
    if (this.#devices?.from !== configuration.resources) {
      const all = fenceDevices(configuration, { members: [seen.self] }).filter(
        ({ agent }) => agent === FENCE_SBD,
      );
      const mailboxes = all
        .map((device) => deviceOn(device, seen.self) ?? device)
        .filter((device) => isMeantFor(device, seen.self))
        .map((device) => {
          const { devices = '', plug, port } = device.parameters;
          return { disks: devices, slotName: targetName(device, plug ?? port ?? seen.self) };
        });
      this.#devices = { from: configuration.resources, mailboxes: all.length > 0 ? mailboxes : undefined };
    }
    return this.#devices.mailboxes;
  }
}

function localProblem({ disks, slotName }: Mailbox): Promise<string | undefined> {
  return localSbdProblem(disks, { needs: 'half', slotName });
}
