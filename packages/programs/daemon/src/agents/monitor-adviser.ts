import { parseAgentMetadata } from '@holdfast/formats';
import { type MonitorAdvice, type MonitorTiming, unmonitoredPrimitives } from '@holdfast/model';
import { type DaemonView, MONITOR_ADVICE_ATTRIBUTE } from '@holdfast/protocol';
import type { Observer } from '../lifecycle/observer.ts';

/** The interval at which agents are read again, because one may have been installed or repaired. */
const REFRESH_MS = 30_000;
/** For a unit, an init script, and an agent that recommends nothing. */
const USUAL: MonitorTiming = { intervalMs: 10_000, timeoutMs: 60_000 };

export interface MonitorAdviserOptions {
  readonly seen: Pick<DaemonView, 'self' | 'configuration' | 'attributesOf' | 'request'>;
  /** Returns the metadata of an installed agent. */
  readonly metadataOf: (agent: string) => Promise<string | null | undefined>;
  readonly onError: (error: unknown) => void;
}

/** Publishes the monitors that agents recommend for the resources that lack one. The leader may not have the agents. */
export class MonitorAdviser implements Observer {
  readonly #options: MonitorAdviserOptions;
  #timer: NodeJS.Timeout | undefined;
  #isPublishing = false;
  /** The resources of the last publication, and its value. */
  #published:
    | { readonly resources: unknown; readonly templates: unknown; readonly value?: string }
    | undefined;

  constructor(options: MonitorAdviserOptions) {
    this.#options = options;
  }

  start(): void {
    this.#timer = setInterval(() => this.#update(), REFRESH_MS).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  onStatus(): void {
    const { seen } = this.#options;
    const { resources, templates } = seen.configuration().configuration;
    const last = this.#published;
    if (last?.resources !== resources || last.templates !== templates || last.value !== this.#present())
      this.#update();
  }

  #present(): string | undefined {
    const { seen } = this.#options;
    return seen.attributesOf(seen.self)[MONITOR_ADVICE_ATTRIBUTE];
  }

  #update(): void {
    if (this.#isPublishing) return;
    this.#isPublishing = true;
    void this.#publish()
      .catch(this.#options.onError)
      .finally(() => {
        this.#isPublishing = false;
      });
  }

  async #publish(): Promise<void> {
    const { seen, metadataOf } = this.#options;
    const { configuration } = seen.configuration();
    const agents = new Set(
      unmonitoredPrimitives(configuration)
        .values()
        .map(({ agent }) => agent),
    );
    const advice: Record<string, MonitorAdvice> = {};
    for (const agent of [...agents].sort()) {
      const metadata = agent.startsWith('ocf:') ? await metadataOf(agent) : null;
      if (metadata !== undefined) advice[agent] = adviceIn(metadata);
    }
    const value = Object.keys(advice).length === 0 ? undefined : JSON.stringify(advice);
    const { resources, templates } = configuration;
    this.#published = { resources, templates, ...(value && { value }) };
    if (value === this.#present()) return;
    const attribute = { node: seen.self, name: MONITOR_ADVICE_ATTRIBUTE, value: value ?? null };
    await seen.request({ kind: 'attribute', ...attribute, lifetime: 'reboot', origin: 'holdfastd' });
  }
}

/** Takes the ordinary monitor of each role. A deeper one is for those who ask for it. */
function adviceIn(metadata: string | null): MonitorAdvice {
  const read = metadata === null ? undefined : parseAgentMetadata(metadata);
  const monitors = (read?.ok ? read.metadata.actions : []).filter(
    ({ name, depth = '0', role }) => name === 'monitor' && depth === '0' && role !== 'Stopped',
  );
  const running = monitors.find(({ role }) => role !== 'Promoted');
  const promoted = monitors.find(({ role }) => role === 'Promoted') ?? running;
  const timing = (action: typeof running): MonitorTiming => ({
    intervalMs: action?.intervalMs || USUAL.intervalMs,
    // Agents recommend a minimum, which some need in full, and a monitor that nobody asked for must not fail by that.
    timeoutMs: Math.max(action?.timeoutMs ?? 0, USUAL.timeoutMs),
  });
  return { running: timing(running), promoted: timing(promoted) };
}
