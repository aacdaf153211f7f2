/** @holdfast/early-warning: see README.md. */

export { EarlyWarningMonitor, WARNINGS_TOPIC } from './early-warning-monitor.ts';
export { THRESHOLDS, type MeasuredKind } from './thresholds.ts';
export { Trend, median } from './trend.ts';
