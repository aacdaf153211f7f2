/** @holdfast/early-warning: see README.md. */

export { EarlyWarningMonitor, WARNINGS_TOPIC } from './early-warning-monitor.ts';
export { type MeasuredKind, THRESHOLDS } from './thresholds.ts';
export { median, Trend } from './trend.ts';
