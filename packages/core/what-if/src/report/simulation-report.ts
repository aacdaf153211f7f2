import { formatUtc } from '@holdfast/model';
import { executionDate } from '../effective-time.ts';
import { formatModification, type Modification } from '../events/modification.ts';
import {
  formatBlockedCounts,
  formatClusterStatus,
  formatDecisions,
  MAINTENANCE_NOTICE,
} from '../output/index.ts';
import { formatHeading, formatItems } from '../output/status-line.ts';
import { type ExecutedAction, formatExecuted } from '../playback/execute-action.ts';
import type { SimulateOptions, Simulation } from '../simulation.ts';
import { placementLines } from './placement-text.ts';

export interface ReportOptions {
  /** Show the transition summary (`-R`). */
  readonly run: boolean;
  /** Also show the playback and the revised status (`-S`). */
  readonly simulate: boolean;
  readonly quiet: boolean;
  readonly scores: boolean;
  /** Show node capacities and resource utilization (`-U`). @default false */
  readonly utilization?: boolean;
  /** Show node attributes (`-A`). @default false */
  readonly attributes?: boolean;
  /** Show fail counts and failed operations (`-c`). @default false */
  readonly failCounts?: boolean;
  /** Use headings, bullets and indentation. @default true, except with scores or utilization, as in Pacemaker */
  readonly fancy?: boolean;
  /** What the input assumes because the current status is unknown. The text shows it instead of that status. */
  readonly assumption?: string | undefined;
  readonly modifications: readonly Modification[];
}

/** The lines printed for a graph that cannot be executed to completion. */
export const INVALID_TRANSITION = [
  'Transition failed: terminated',
  'An invalid transition was produced',
] as const;

/** Formats a simulation like the text output of Pacemaker's `crm_simulate`. */
export function formatReport(
  simulation: Simulation,
  options: SimulateOptions,
  report: ReportOptions,
): string {
  const placement = report.scores || report.utilization === true;
  const lines = placement ? placementLines(simulation.result, report) : [];
  if (report.quiet) return placement ? `${formatItems(lines, true)}\n` : '';
  const plain = !(report.fancy ?? !placement);
  const time = timeLines(simulation, options);
  const parts = statusParts(simulation, report, time, plain);
  if (placement) {
    const title = report.utilization
      ? report.scores
        ? 'Assignment Scores and Utilization Information'
        : 'Utilization Information'
      : 'Assignment Scores';
    parts.push('\n', formatHeading(title, plain), formatItems(lines, plain));
  }
  if (report.run || report.simulate) parts.push(...transitionParts(simulation, report, time, plain));
  return parts.join('');
}

function statusParts(simulation: Simulation, report: ReportOptions, time: string, plain: boolean): string[] {
  const { current } = simulation;
  const parts = [
    schemaLine(simulation),
    time,
    current.options.maintenanceMode ? `\n${MAINTENANCE_NOTICE}\n` : '',
  ];
  const counts = formatBlockedCounts(current);
  if (counts !== undefined) parts.push(`${counts}\n\n`);
  parts.push(
    report.assumption === undefined
      ? formatClusterStatus({ state: current, pending: true, plain }, 'Current cluster status', report)
      : `The current cluster status is unknown. The simulation assumes that ${report.assumption}.\n`,
  );
  if (report.modifications.length > 0) {
    const lines = formatItems(report.modifications.map(formatModification), plain);
    parts.push('\n', formatHeading('Performing Requested Modifications', plain), lines, time);
  }
  return parts;
}

function transitionParts(
  simulation: Simulation,
  report: ReportOptions,
  time: string,
  plain: boolean,
): string[] {
  const { result, playback, revised } = simulation;
  const parts = [`\n${formatDecisions(result.decisions, plain)}`];
  if (!report.simulate) return parts;
  const executed = playback.executed.map((action) => executedText(action, plain)).join('');
  parts.push('\n', formatHeading('Executing Cluster Transition', plain), executed);
  if (playback.outcome === 'incomplete') parts.push(...INVALID_TRANSITION.map((line) => `${line}\n`));
  parts.push(
    time,
    `\n${formatClusterStatus({ state: revised, pending: false, plain }, 'Revised Cluster Status', report)}`,
  );
  return parts;
}

function executedText(action: ExecutedAction, plain: boolean): string {
  const line = formatItems([formatExecuted(action)], plain);
  const { pretended } = action;
  if (pretended === undefined) return line;
  const injected = formatItems(pretended.modifications.map(formatModification), plain);
  return `${line}Pretending action ${pretended.actionId} failed with rc=${pretended.rcCode}\n${injected}`;
}

function timeLines({ input }: Simulation, options: SimulateOptions): string {
  if (options.now !== undefined) return `Setting effective cluster time: ${options.now}\n`;
  const date = executionDate(input);
  return date === undefined ? '' : `Using the original execution date of: ${formatUtc(date)}\n`;
}

function schemaLine({ input }: Simulation): string {
  if (input.header['validate-with'] !== 'none') return '';
  return (
    'Schema validation of configuration is disabled ' +
    '(support for validate-with set to "none" is deprecated and will be removed in a future release)\n'
  );
}
