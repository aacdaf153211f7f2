import type { AlertFacts } from '@holdfast/alerts';
import { type MetricFamily, measuredStore } from '@holdfast/metrics';
import { ConfigurationFacts } from '@holdfast/model';
import type { AgentRunner, Store } from '@holdfast/ports';
import {
  type DaemonView,
  type HostWarning,
  hostWarningsIn,
  type LinkQuality,
  MAX_HOST_WARNINGS,
  type StatusWarning,
} from '@holdfast/protocol';
import { LinkMonitor, type LinkMonitorOptions } from './link-monitor.ts';
import { type Finding, type MeasurementOptions, Measurements } from './measurements.ts';
import {
  diskErrorWarning,
  earlyWarning,
  type Health,
  healthAgentWarning,
  healthOf,
  statusWarnings,
} from './warning-messages.ts';

/** Gossip topic of early warnings. They have the form of a node's faults, but 0.13.0 expects them here. */
export const WARNINGS_TOPIC = 'warnings';

export interface EarlyWarningOptions extends MeasurementOptions, LinkMonitorOptions {
  /** A function, because the cluster is created after the agent runner and store that this monitor wraps. */
  readonly seen: () => DaemonView;
  readonly publish: (topic: string, payload: unknown) => void;
  readonly raise: (facts: AlertFacts) => void;
}

const CHECK_INTERVAL_MS = 60_000;
const PEER_EXPIRY_MS = 3.5 * CHECK_INTERVAL_MS;
/** Number of checks after which a restarted daemon has rediscovered any existing problem. */
const WARM_UP_CHECKS = 10;
/** Health attribute for `node-health-strategy`. Set only if `early-warning-health` is enabled. */
const HEALTH = '#health-early-warning';
const OPTION = 'early-warning-health';

interface PeerWarnings {
  readonly warnings: readonly HostWarning[];
  readonly atMs: number;
}

/** Checks the local measurements once a minute, and gossips warnings about lossy links and approaching limits. */
export class EarlyWarningMonitor {
  readonly #options: EarlyWarningOptions;
  readonly #measurements: Measurements;
  readonly #links: LinkMonitor;
  readonly #peers = new Map<string, PeerWarnings>();
  #trends: readonly Finding[] = [];
  #findings: readonly Finding[] = [];
  #warnings: readonly HostWarning[] = [];
  #alerted = new Set<HostWarning['key']>();
  #checks = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: EarlyWarningOptions) {
    this.#options = options;
    this.#measurements = new Measurements(options);
    this.#links = new LinkMonitor(options);
  }

  start(): void {
    this.#timer = setInterval(() => void this.#check(Date.now()), CHECK_INTERVAL_MS);
    this.#links.start(() => this.#announce(Date.now()));
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#links.stop();
  }

  wrapAgentRunner(runner: AgentRunner): AgentRunner {
    const running = new Map<number, Parameters<AgentRunner['run']>[0]>();
    return {
      start: (onResult, onProcessEnded) =>
        runner.start((result) => {
          const run = running.get(result.runId);
          running.delete(result.runId);
          if (run && !result.notExecuted)
            queueMicrotask(() => this.#measurements.agent(run, result.execTimeMs));
          onResult(result);
        }, onProcessEnded),
      run: (run) => {
        if (run.intervalMs > 0) running.set(run.runId, run);
        runner.run(run);
      },
      cancel: (runId) => runner.cancel(runId),
      stop: () => runner.stop(),
    };
  }

  wrapStore(store: Store): Store {
    return measuredStore(store, (tookMs) => this.#measurements.write(tookMs));
  }

  late(byMs: number): void {
    this.#measurements.late(byMs);
  }

  onMessage(from: string, link: number, message: unknown, nowMs: number): void {
    this.#links.onMessage(from, link, message, nowMs);
  }

  linkQuality(): LinkQuality[] {
    return this.#links.quality();
  }

  onGossip(from: string, topic: string, payload: unknown): void {
    if (topic !== WARNINGS_TOPIC || !Array.isArray(payload)) return;
    this.#peers.set(from, {
      warnings: hostWarningsIn(from, payload, 'EARLY_WARNING'),
      atMs: performance.now(),
    });
  }

  /** The early warnings of this node and of every node that has reported recently. */
  warnings(): StatusWarning[] {
    const members = new Set(
      this.#options
        .seen()
        .nodes()
        .map(({ name }) => name),
    );
    const others = [...this.#peers].filter(
      ([name, { atMs }]) => members.has(name) && performance.now() - atMs < PEER_EXPIRY_MS,
    );
    return statusWarnings([...this.#warnings, ...others.flatMap(([, { warnings }]) => warnings)]);
  }

  families(): MetricFamily[] {
    const samples = (value: (finding: Finding) => number | undefined) =>
      this.#findings.flatMap((finding) => {
        const { kind, subject } = finding;
        const found = value(finding);
        return found === undefined ? [] : [{ labels: { kind, subject }, value: found }];
      });
    return [
      {
        name: 'holdfast_early_warning_ratio',
        type: 'gauge',
        help: 'Measurement on this node that is approaching its limit, as a fraction of the limit',
        samples: samples(({ outlook }) => outlook.ratio),
      },
      {
        name: 'holdfast_early_warning_left_seconds',
        type: 'gauge',
        help: 'Estimated time until a measurement reaches its limit, if it has a trend',
        samples: samples(({ outlook: { leftMs } }) => (leftMs === undefined ? undefined : leftMs / 1000)),
      },
    ];
  }

  async #check(atMs: number): Promise<void> {
    for (const [link, tookMs] of this.#links.roundTripsMs()) this.#measurements.roundTrip(link, tookMs);
    this.#trends = await this.#measurements.aggregate(atMs);
    this.#checks++;
    this.#announce(atMs);
    await this.#updateHealth();
  }

  /** Updates this node's warnings, publishes them, and raises an alert for each new one. */
  #announce(atMs: number): void {
    const { publish, raise } = this.#options;
    const seen = this.#options.seen();
    this.#findings = [...this.#links.findings(), ...this.#trends];
    const before = this.#warnings.length;
    const own = seen.attributesOf(seen.self);
    // Health agents such as ocf:pacemaker:HealthSMART report through `#health` attributes.
    const agentWarnings = Object.entries(own)
      .filter(
        ([name, value]) => name.startsWith('#health') && name !== HEALTH && /^(red|yellow)$/.test(value),
      )
      .map(([name, value]) => healthAgentWarning(seen.self, name, value));
    const found = this.#findings.map((finding) => earlyWarning(seen.self, finding));
    const { diskError } = this.#measurements;
    if (diskError !== undefined) found.unshift(diskErrorWarning(seen.self, diskError));
    this.#warnings = [...found, ...agentWarnings].slice(0, MAX_HOST_WARNINGS);
    if (this.#warnings.length > 0 || before > 0) publish(WARNINGS_TOPIC, this.#warnings);
    // Health attributes raise attribute alerts, so only the findings need an alert here.
    for (const { key, text } of found)
      if (!this.#alerted.has(key))
        raise({ kind: 'node', atMs, node: seen.self, fields: { desc: text }, text });
    this.#alerted = new Set(found.map(({ key }) => key));
  }

  /** Updates the health attribute, if enabled, so that `node-health-strategy` can move resources away. */
  async #updateHealth(): Promise<void> {
    const seen = this.#options.seen();
    const facts = new ConfigurationFacts(seen.configuration().configuration);
    const isEnabled = facts.value(OPTION);
    const value = isEnabled ? await this.#healthFor(facts.option('node-health-strategy')) : null;
    // The attribute lasts until reboot. A value set before the daemon restarted is not cleared during warm-up.
    if (value === (seen.attributesOf(seen.self)[HEALTH] ?? null)) return;
    if (isEnabled && value === null && this.#checks < WARM_UP_CHECKS) return;
    const about = { node: seen.self, name: HEALTH, value, lifetime: 'reboot' } as const;
    await seen.request({ kind: 'attribute', ...about, origin: 'early warning' });
  }

  /** Returns this node's health, softened if it would evict the last usable node. Disks often fill up together. */
  async #healthFor(strategy: string | undefined): Promise<Health> {
    const found = healthOf(this.#findings);
    const [mildest, evicts]: [Health, RegExp] =
      strategy === 'only-green' ? [null, /^(red|yellow)$/] : ['yellow', /^red$/];
    if (found === null || !evicts.test(found)) return found;
    const seen = this.#options.seen();
    const evictingAttributes = (name: string): string[] =>
      Object.entries(seen.attributesOf(name)).flatMap(([attribute, value]) =>
        attribute.startsWith('#health') && evicts.test(value) ? [attribute] : [],
      );
    const isPublished = evictingAttributes(seen.self).includes(HEALTH);
    const nodes = await seen.status().then(
      (status) => status.nodes,
      () => [],
    );
    const others = nodes.filter(
      ({ name, state, witness, standby, standbyOnFail, maintenance }) =>
        name !== seen.self && state === 'online' && !witness && !standby && !standbyOnFail && !maintenance,
    );
    // If several nodes turn unhealthy at once, the one with the lowest name withdraws its evicting health value.
    const hasFallback = others.some(({ name }) =>
      evictingAttributes(name).every((attribute) => isPublished && attribute === HEALTH && name < seen.self),
    );
    return hasFallback ? found : mildest;
  }
}
