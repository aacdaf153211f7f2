import { setImmediate } from 'node:timers/promises';

/** Labels in the order in which they are written. */
export type Labels = Readonly<Record<string, string>>;

/** One line of the text. */
export interface Sample {
  readonly labels: Labels;
  readonly value: number;
  /** Of histograms: which of their series it belongs to. */
  readonly suffix?: '_bucket' | '_sum' | '_count';
}

/** All lines of one name. Without samples it is left out. */
export interface MetricFamily {
  readonly name: string;
  readonly type: 'gauge' | 'counter' | 'histogram';
  /** One sentence, without a full stop. */
  readonly help: string;
  readonly samples: Iterable<Sample>;
}

/** Content type of the text, Prometheus' text format 0.0.4. */
export const METRICS_CONTENT_TYPE = 'text/plain; version=0.0.4; charset=utf-8';

/** After so much work others get their turn: a cluster with thousands of copies has a megabyte to say. Milliseconds. */
const SLICE_MS = 4;
/** Looking at the clock for each line would cost more than the line. */
const LINES_PER_LOOK = 64;

/** Writes the text, in slices between which the event loop goes on. */
export async function writeMetrics(families: Iterable<MetricFamily>): Promise<string> {
  let text = '';
  let lines = 0;
  let beganMs = performance.now();
  for (const { name, type, help, samples } of families) {
    let head = `# HELP ${name} ${escapeHelp(help)}\n# TYPE ${name} ${type}\n`;
    for (const { labels, value, suffix = '' } of samples) {
      text += `${head}${name}${suffix}${formatLabels(labels)} ${formatValue(value)}\n`;
      head = '';
      if (++lines % LINES_PER_LOOK > 0 || performance.now() - beganMs < SLICE_MS) continue;
      await setImmediate();
      beganMs = performance.now();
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
