import { logOutages } from '@holdfast/alerts';
import {
  AgentMeter,
  type ClusterView,
  Counter,
  DowntimeMeter,
  FailoverMeter,
  Histogram,
  haClusterExporterMetrics,
  holdfastMetrics,
  linkMetrics,
  type MetricFamily,
  measuredStore,
  type Sample,
  writeMetrics,
} from '@holdfast/metrics';
import { ConfigurationFacts } from '@holdfast/model';
import type { LinkState, Logger, LogRecord, Store } from '@holdfast/ports';
import type { AuditRecord, DaemonView, StatusReport, TypedEvent } from '@holdfast/protocol';
import type { LocalConfiguration } from '../configuration/local-configuration.ts';

/** The parts of a running node from which metrics are computed. */
export interface MeasuredNode {
  readonly seen: DaemonView;
  readonly audits: readonly AuditRecord[];
  readonly timing: { readonly detectionTimeoutMs: number };
  readonly network: { links(): readonly LinkState[] };
  /** The node's early-warning metrics. */
  readonly early: { families(): readonly MetricFamily[] };
  readonly observers: { completeStatus(status: StatusReport): StatusReport };
}

/** Write latency buckets in seconds, from a disk with a protected write cache to a failing one. */
const WRITE_BOUNDS = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 5];
/** The audit actions that are configuration changes. */
const CHANGES: ReadonlySet<string> = new Set(['configure', 'attribute']);

/** Collects metrics from the start of the daemon, and renders them in the Prometheus text format. */
export class DaemonMetrics {
  readonly agents = new AgentMeter();
  /** The number of events that this node was to deliver as alerts, by alert and result. */
  readonly alerts = new Counter();
  readonly #configuration: LocalConfiguration;
  readonly #version: string;
  readonly #failovers = new FailoverMeter();
  readonly #downtime = new DowntimeMeter();
  readonly #writes = new Histogram(WRITE_BOUNDS);
  readonly #leaders = new Counter();
  #expiredLeases = 0;
  #facts: { readonly of: unknown; readonly facts: ConfigurationFacts } | undefined;

  constructor(options: { readonly configuration: LocalConfiguration; readonly version: string }) {
    this.#configuration = options.configuration;
    this.#version = options.version;
  }

  take(event: TypedEvent): void {
    this.#failovers.onEvent(event);
    if (event.event === 'leader-changed' && event.fields.leader !== null) this.#leaders.add({});
  }

  onRecord({ event, fields }: LogRecord): void {
    if (event === 'lifecycle' && fields.to === 'lostQuorum') this.#expiredLeases++;
  }

  /** Updates the downtime metrics from a new status. The leader records the outages that it ends in the history. */
  countDowntime(report: StatusReport, seen: DaemonView, logger: Logger): void {
    const outages = this.#downtime.observe(report, performance.now(), seen.timeMs());
    if (report.answeredBy === seen.self) logOutages(logger, outages);
  }

  /** Wraps a store so that its write latency is measured. */
  ofStore(store: Store): Store {
    return measuredStore(store, (tookMs) => this.#writes.observe({}, tookMs / 1000));
  }

  /** Renders all metrics. `runtime` is undefined if this host is not in a cluster. */
  async text(runtime: MeasuredNode | undefined): Promise<string> {
    const answer = await runtime?.seen.request({ kind: 'status' });
    const families: MetricFamily[] = [];
    if (runtime && answer?.ok) {
      const view = this.#viewOf(runtime, runtime.observers.completeStatus(answer.value as StatusReport));
      families.push(...haClusterExporterMetrics(view), ...holdfastMetrics(view), ...runtime.early.families());
      families.push(...linkMetrics(view.status.linkQuality ?? []));
    }
    return writeMetrics([...families, ...this.#ownCounts()]);
  }

  #viewOf(runtime: MeasuredNode, status: StatusReport): ClusterView {
    const { seen, audits } = runtime;
    const { configuration } = seen.configuration();
    if (this.#facts?.of !== configuration)
      this.#facts = { of: configuration, facts: new ConfigurationFacts(configuration, this.#facts?.facts) };
    return {
      cluster: seen,
      facts: this.#facts.facts,
      status,
      links: runtime.network.links(),
      addresses: this.#configuration.links.map(({ advertise }) => advertise),
      detectionTimeoutMs: runtime.timing.detectionTimeoutMs,
      changedAtMs: audits.findLast(({ action }) => CHANGES.has(action))?.atMs,
    };
  }

  #ownCounts(): MetricFamily[] {
    const one = (value: number): Sample[] => [{ labels: {}, value }];
    const { user, system } = process.cpuUsage();
    return [
      {
        name: 'holdfast_build_info',
        type: 'gauge',
        help: 'Version of this daemon; always 1',
        samples: [{ labels: { version: this.#version }, value: 1 }],
      },
      {
        name: 'holdfast_resource_down_seconds_total',
        type: 'counter',
        help: 'Downtime of a resource since this daemon started, as reported by the leader',
        samples: this.#downtime.samples(performance.now()),
      },
      ...this.#failovers.families(),
      ...this.agents.families(),
      {
        name: 'holdfast_store_write_duration_seconds',
        type: 'histogram',
        help: 'Latency of durable writes to the store on this node',
        samples: this.#writes.samples(),
      },
      {
        name: 'holdfast_alerts_total',
        type: 'counter',
        help: 'Alert events that this node delivered or dropped as undeliverable',
        samples: this.alerts.samples(),
      },
      {
        name: 'holdfast_leader_changes_total',
        type: 'counter',
        help: 'Leader changes seen by this node',
        samples: this.#leaders.samples(),
      },
      {
        name: 'holdfast_leases_expired_total',
        type: 'counter',
        help: 'Times that this node lost its lease, without which it starts no resources',
        samples: one(this.#expiredLeases),
      },
      {
        name: 'holdfast_process_cpu_seconds_total',
        type: 'counter',
        help: 'CPU time of this daemon, excluding agents',
        samples: one((user + system) / 1e6),
      },
      {
        name: 'holdfast_process_resident_memory_bytes',
        type: 'gauge',
        help: 'Resident memory of this daemon, excluding agents',
        samples: one(process.memoryUsage.rss()),
      },
    ];
  }
}
