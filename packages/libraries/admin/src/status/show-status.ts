import { problemsOf, type StatusReport } from '@holdfast/client';
import { escapeControlCharactersDeep } from '@holdfast/text';
import { formatBrief, formatHeadline } from './format-brief.ts';
import { formatByNode } from './format-by-node.ts';
import { formatStatus } from './format-status.ts';
import { oneLineStatus } from './one-line-status.ts';
import { withSortedNodes } from './sort-nodes.ts';
import { paint, wantsColour } from './terminal-colours.ts';

/** The level of detail and the grouping of the status output. */
export interface StatusView {
  /** Whether to show everything instead of only the problems. @default false */
  readonly all?: boolean;
  /** Shows everything, grouped by node or by resource. */
  readonly by?: 'node' | 'resource' | undefined;
  /** Whether to print a single line. @default false */
  readonly simple?: boolean;
}

/** Line width when the output is not a terminal; narrow enough to fit anywhere. */
const PLAIN_WIDTH = 60;
/** Upper limit on the line width, because longer lines are hard to read. */
const MAX_WIDTH = 100;

/** Formats a status report for standard output. */
export function showStatus(report: StatusReport, { all, by, simple }: StatusView): string[] {
  // Escape control characters in text from agents and users before adding colour codes.
  const status = withSortedNodes(escapeControlCharactersDeep(report));
  if (simple) return [oneLineStatus(status)];
  const width = Math.max(40, Math.min(process.stdout.columns ?? PLAIN_WIDTH, MAX_WIDTH));
  const format = { paint: paint(wantsColour(process.stdout, process.env)), nowMs: Date.now(), width };
  if (!all && by === undefined) return formatBrief(status, format);
  const headline = formatHeadline(status, problemsOf(status), format);
  if (by === 'node') return [...headline, '', ...formatByNode(status, format.paint, width)];
  return [...headline, '', ...formatStatus(status, format)];
}
