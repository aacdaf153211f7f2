/** @holdfast/metrics: see README.md. */

export { AgentMeter } from './agent-meter.ts';
export type { ClusterView } from './cluster-view.ts';
export { Counter } from './counter.ts';
export { DowntimeMeter } from './downtime-meter.ts';
export { FailoverMeter } from './failover-meter.ts';
export { haClusterExporterMetrics } from './ha-cluster-exporter-metrics.ts';
export { Histogram } from './histogram.ts';
export { holdfastMetrics } from './holdfast-metrics.ts';
export { linkMetrics } from './link-metrics.ts';
export { measuredStore } from './measured-store.ts';
export { type MetricFamily, type Sample, writeMetrics } from './metric-family.ts';
export { MetricsListener } from './metrics-listener.ts';
