import {
  type Configuration,
  isOwnAddressAgent,
  OCF,
  parseDurationMs,
  ResolvedResources,
} from '@holdfast/model';
import type { DaemonView, StatusReport } from '@holdfast/protocol';
import type { Observer } from '../lifecycle/observer.ts';
import { addressesOf, readLinks } from './address-links.ts';
import { type CheckRunners, checkByAgent } from './program-checks.ts';
import { type Subject, subjectsOf } from './subjects.ts';
import { NO_SUPPLIES } from './supplies.ts';

/** A link must be up at two looks in a row, so that an address does not return to one that flaps. */
const LOOK_INTERVAL_MS = 1000;

export interface LinkRecoveryOptions extends CheckRunners {
  readonly seen: Pick<DaemonView, 'self' | 'configuration' | 'request'>;
  readonly onError: (error: unknown) => void;
}

/** A failure that may be the loss of a link. One that the agent has reported counts only if the link is found dead. */
interface Loss {
  readonly subject: Subject;
  readonly atMs: number;
  state: 'unexamined' | 'down' | 'up' | 'settled';
}

/**
 * Clears the failure of an address of Pacemaker's agents when its link is back. The address has failed or moved only
 * because Holdfast looks at the link, so the ban must not outlast its cause. Holdfast's own address agents do this themselves.
 */
export class LinkRecovery implements Observer {
  readonly #options: LinkRecoveryOptions;
  #losses = new Map<string, Loss>();
  #read:
    | { readonly configuration: Configuration; readonly subjects: ReadonlyMap<string, Subject> }
    | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(options: LinkRecoveryOptions) {
    this.#options = options;
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }

  onStatus({ failures, resources }: StatusReport): void {
    const before = this.#losses;
    this.#losses = new Map();
    for (const { resource, node, operation, rcCode, atMs } of failures) {
      if (node !== this.#options.seen.self || (operation !== 'monitor' && operation !== 'start')) continue;
      const subject = this.#recoverable().get(resource);
      // Rule 21.
      if (subject === undefined || !resources.some(({ id, managed }) => id === resource && managed)) continue;
      const known = before.get(resource);
      const state = operation === 'monitor' && rcCode === OCF.invalidParameter ? 'down' : 'unexamined';
      this.#losses.set(resource, known?.atMs === atMs ? known : { subject, atMs, state });
    }
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isStopped || this.#timer || this.#losses.values().every(({ state }) => state === 'settled'))
      return;
    this.#timer = setTimeout(async () => {
      await this.#look().catch(this.#options.onError);
      this.#timer = undefined;
      this.#schedule();
    }, LOOK_INTERVAL_MS).unref();
  }

  async #look(): Promise<void> {
    const links = await readLinks(this.#options.runner);
    if (links === undefined) return;
    for (const loss of this.#losses.values()) {
      if (loss.state === 'settled') continue;
      const isUp = addressesOf(loss.subject).every(({ address, nic }) => !links.problemOf(address, nic));
      if (!isUp) loss.state = 'down';
      else if (loss.state === 'down') loss.state = 'up';
      else if (loss.state === 'unexamined' || (await this.#clear(loss.subject))) loss.state = 'settled';
    }
  }

  /** Returns false if the cluster has not accepted the cleanup, as without a leader. */
  async #clear(subject: Subject): Promise<boolean> {
    const { seen } = this.#options;
    // The agent itself ends with the same code for a wrong parameter, and that failure stays.
    if ((await checkByAgent(subject, NO_SUPPLIES, this.#options))?.state === 'unready') return true;
    return (
      await seen.request({ kind: 'cleanup', resource: subject.id, node: seen.self, origin: 'holdfastd' })
    ).ok;
  }

  /** Returns the addresses of Pacemaker's agents, except those whose configuration asks for a failure to stay. */
  #recoverable(): ReadonlyMap<string, Subject> {
    const { configuration } = this.#options.seen.configuration();
    if (this.#read?.configuration !== configuration) {
      const found = [...subjectsOf(configuration).subjects].filter(
        ([, each]) =>
          addressesOf(each).length > 0 &&
          !isOwnAddressAgent({ type: '', ...each.primitive }) &&
          !keepsFailures(configuration, each),
      );
      this.#read = { configuration, subjects: new Map(found) };
    }
    return this.#read.subjects;
  }
}

function keepsFailures(configuration: Configuration, { id, primitive }: Subject): boolean {
  const resolved = ResolvedResources.of(configuration);
  const byDefault = configuration.operationDefaults
    .flatMap(({ pairs }) => pairs)
    .find(({ name }) => name === 'on-fail')?.value;
  const monitor = resolved.context.references.operations(primitive).find(({ name }) => name === 'monitor');
  const onFail = monitor?.attributes['on-fail'] ?? byDefault ?? 'restart';
  return (
    onFail.toLowerCase() !== 'restart' ||
    parseDurationMs(resolved.meta(id).get('start-retry-interval') ?? '') === 0
  );
}
