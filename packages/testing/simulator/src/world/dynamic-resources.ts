import type { AgentRun } from '@holdfast/ports';

const NOT_CONFIGURED = 6;
const NOT_RUNNING = 7;
/** Milliseconds within which a node persists the parameters of a start, even on a slow disk. */
const WRITTEN_MS = 10_000;

/** OCF provider of the resources that operators reconfigure at runtime, identified by type and location. */
export const DYNAMIC_PROVIDER = 'things';

/** Metadata of the dynamic resources' agents. `at` is not reloadable, because it identifies the instance. */
export const DYNAMIC_METADATA =
  '<?xml version="1.0"?><resource-agent name="Thing"><parameters><parameter name="at" required="1"/></parameters>' +
  '<actions/></resource-agent>';

export function isDynamicResource({ provider }: Pick<AgentRun, 'provider'>): boolean {
  return provider === DYNAMIC_PROVIDER;
}

/** Returns the name that identifies a dynamic resource's instance on the hosts. */
export function dynamicInstanceName(type: string, at: string): string {
  return `${type}@${at}`;
}

export interface DynamicResourceObserver {
  started(instanceName: string): void;
  stopped(instanceName: string): void;
  /** Called when a stop or monitor gets other parameters than those that the instance was started with. */
  wrongParameters(problem: string): void;
}

interface RunningInstance {
  readonly instance: string;
  readonly type: string;
  readonly beganMs: number;
}

/**
 * The dynamically configured resources on one host. Their agents require the parameter `at`, and act only on the
 * instance that it names.
 */
export class DynamicResources {
  readonly #instances = new Map<string, RunningInstance>();
  /** Instances whose parameters the cluster cannot know, because the store was lost or never persisted them. */
  readonly #forgotten = new Set<string>();
  readonly #now: () => number;
  readonly #observer: DynamicResourceObserver;

  constructor(now: () => number, observer: DynamicResourceObserver) {
    this.#now = now;
    this.#observer = observer;
  }

  active(): readonly string[] {
    return [...this.#instances.keys()];
  }

  isForgotten(instanceName: string): boolean {
    return this.#forgotten.has(instanceName);
  }

  execute({ operation, resource: instance, type, attributes, intervalMs }: AgentRun): number {
    const { at } = attributes;
    if (at === undefined) return NOT_CONFIGURED;
    const name = dynamicInstanceName(type, at);
    if (operation === 'start') {
      if (!this.#instances.has(name)) {
        this.#instances.set(name, { instance, type, beganMs: this.#now() });
        this.#observer.started(name);
      }
      return 0;
    }
    if (operation === 'stop' || (operation === 'monitor' && intervalMs > 0)) {
      const other = [...this.#instances].find(
        ([each, running]) => each !== name && running.instance === instance && !this.#forgotten.has(each),
      );
      if (other && !this.#instances.has(name)) {
        this.#observer.wrongParameters(`${operation} of ${instance} is given ${name}, and ${other[0]} runs`);
        return 1;
      }
    }
    if (operation === 'stop') this.#stop(name);
    return operation === 'monitor' && !this.#instances.has(name) ? NOT_RUNNING : 0;
  }

  /** Marks recently started instances as forgotten: the daemon may have died before persisting their parameters. */
  daemonDied(): void {
    for (const [name, { beganMs }] of this.#instances)
      if (this.#now() - beganMs < WRITTEN_MS) this.#forgotten.add(name);
  }

  /** Marks all instances as forgotten after the store was lost or rolled back. */
  storeLost(): void {
    for (const name of this.#instances.keys()) this.#forgotten.add(name);
  }

  powerLost(): void {
    for (const name of [...this.#instances.keys()]) this.#stop(name);
  }

  #stop(name: string): void {
    this.#forgotten.delete(name);
    if (this.#instances.delete(name)) this.#observer.stopped(name);
  }
}
