import { BalancerListener, viewOfServices } from '@holdfast/health-checks';
import { MetricsListener } from '@holdfast/metrics';
import type { Logger } from '@holdfast/ports';
import type { LocalConfiguration } from '../configuration/local-configuration.ts';
import type { StatePaths } from '../configuration/state-directory.ts';
import { createDashboardListener } from '../dashboard/dashboard-listener.ts';
import type { DaemonMetrics } from './daemon-metrics.ts';
import type { NodeRuntime } from './node-runtime.ts';

export interface ListenersOptions {
  readonly configuration: LocalConfiguration;
  readonly paths: StatePaths;
  readonly metrics: DaemonMetrics;
  /** Returns the running node, or undefined while the daemon is not in a cluster. */
  readonly runtime: () => NodeRuntime | undefined;
  readonly logger: Logger;
}

/** The optional network listeners for metrics, load balancer health checks and the dashboard. */
export class Listeners {
  readonly #all: readonly { start(): void; stop(): Promise<void> | void }[];

  constructor({ configuration, paths, metrics, runtime, logger }: ListenersOptions) {
    const dashboard = createDashboardListener(configuration, paths.certificate, logger);
    const { name } = configuration;
    const text = () => metrics.text(runtime());
    const view = async () => viewOfServices(runtime()?.seen);
    this.#all = [
      ...(configuration.metrics
        ? [new MetricsListener({ ...configuration.metrics, name, text, logger })]
        : []),
      ...(configuration.balancers
        ? [new BalancerListener({ ...configuration.balancers, view, logger })]
        : []),
      ...(dashboard ? [dashboard] : []),
    ];
  }

  start(): void {
    for (const each of this.#all) each.start();
  }

  async stop(): Promise<void> {
    await Promise.all(this.#all.map((each) => each.stop()));
  }
}
