import { problemsOf, type StatusReport } from '@holdfast/client';
import { visibleData } from '@holdfast/model';
import { formatBrief, formatHeadline } from './format-brief.ts';
import { formatByNode } from './format-by-node.ts';
import { formatStatus } from './format-status.ts';
import { paint, wantsColour } from './paint.ts';
import { simpleLine } from './simple-line.ts';

/** Amount and order in which a status is shown. */
export interface StatusView {
  /** Everything, not only what is not as it should be. @default false */
  readonly all?: boolean;
  /** Everything in this order. */
  readonly by?: 'node' | 'resource' | undefined;
  /** One line. @default false */
  readonly simple?: boolean;
}

/** Width where the output is no terminal: it fits everywhere. */
const PLAIN_WIDTH = 60;
/** Longer lines are hard to read. */
const MOST_WIDTH = 100;

/** A status as lines for standard output. */
export function showStatus(report: StatusReport, { all, by, simple }: StatusView): string[] {
  // Words of agents and people must not reach a terminal as they are; the colours between are ours.
  const status = visibleData(report);
  if (simple) return [simpleLine(status)];
  const width = Math.max(40, Math.min(process.stdout.columns ?? PLAIN_WIDTH, MOST_WIDTH));
  const format = { paint: paint(wantsColour(process.stdout, process.env)), nowMs: Date.now(), width };
  if (!all && by === undefined) return formatBrief(status, format);
  const headline = formatHeadline(status, problemsOf(status), format);
  if (by === 'node') return [...headline, '', ...formatByNode(status, format.paint, width)];
  return [...headline, '', ...formatStatus(status, format)];
}
