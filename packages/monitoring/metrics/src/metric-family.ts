import { setImmediate } from 'node:timers/promises';

/** Labels in the order in which they are written. */
export type Labels = Readonly<Record<string, string>>;

/** One sample line in the Prometheus text format. */
export interface Sample {
  readonly labels: Labels;
  readonly value: number;
  /** Suffix of the metric name, for the samples of a histogram. */
  readonly suffix?: '_bucket' | '_sum' | '_count';
}

/** All samples of one metric name. A family without samples is omitted from the output. */
export interface MetricFamily {
  readonly name: string;
  readonly type: 'gauge' | 'counter' | 'histogram';
  /** One sentence, without a full stop. */
  readonly help: string;
  readonly samples: Iterable<Sample>;
}

/** Content type of the Prometheus text format, version 0.0.4. */
export const METRICS_CONTENT_TYPE = 'text/plain; version=0.0.4; charset=utf-8';

/** Time slice after which formatting yields. Thousands of instances produce a megabyte of metrics. */
const SLICE_MS = 4;
/** Lines between clock reads, because reading the clock costs more than formatting a line. */
const LINES_PER_CLOCK_READ = 64;

/** Formats the metrics in the Prometheus text format, yielding to the event loop periodically. */
export async function writeMetrics(families: Iterable<MetricFamily>): Promise<string> {
  let text = '';
  let lines = 0;
  let sliceStartMs = performance.now();
  for (const { name, type, help, samples } of families) {
    let head = `# HELP ${name} ${escapeHelp(help)}\n# TYPE ${name} ${type}\n`;
    for (const { labels, value, suffix = '' } of samples) {
      text += `${head}${name}${suffix}${formatLabels(labels)} ${formatValue(value)}\n`;
      head = '';
      if (++lines % LINES_PER_CLOCK_READ > 0 || performance.now() - sliceStartMs < SLICE_MS) continue;
      await setImmediate();
      sliceStartMs = performance.now();
    }
  }
  return text;
}

function formatLabels(labels: Labels): string {
  let text = '';
  for (const name in labels) text += `${text === '' ? '{' : ','}${name}="${escapeValue(labels[name] ?? '')}"`;
  return text === '' ? '' : `${text}}`;
}

function escapeValue(text: string): string {
  if (!/[\\"\n]/.test(text)) return text;
  return text.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n');
}

function escapeHelp(text: string): string {
  return text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n');
}

function formatValue(value: number): string {
  if (value === Number.POSITIVE_INFINITY) return '+Inf';
  if (value === Number.NEGATIVE_INFINITY) return '-Inf';
  return String(value);
}
