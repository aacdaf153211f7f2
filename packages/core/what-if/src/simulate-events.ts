import { type ClusterInformation, HoldfastError } from '@holdfast/model';
import { type InjectedEvents, injectEvents, onNamedNode } from './events/inject-events.ts';
import { parseOperationSpec } from './events/operation-spec.ts';
import type { InjectedFailure } from './playback/execute-action.ts';
import { formatReport, type ReportOptions } from './report/simulation-report.ts';
import { formatReportXml } from './report/simulation-xml.ts';
import { simulate } from './simulate.ts';
import type { SimulateOptions, Simulation } from './simulation.ts';

/** The events to simulate on a cluster, and the options for the report. */
export interface SimulateEventsOptions extends Omit<ReportOptions, 'modifications'> {
  /** The simulated time, as a string. @default the input's `execution-date`, else the wall clock */
  readonly now?: string | undefined;
  readonly events: InjectedEvents;
  /** Operations that fail during playback: `RSC_TASK_INTERVALMS@NODE=RC`. */
  readonly failures: readonly string[];
  /** Decide as Pacemaker does, not as a Holdfast cluster does. @default false */
  readonly pacemakerCompatible?: boolean;
}

export interface SimulationOutcome {
  readonly simulation: Simulation;
  /** Returns the report as text in Pacemaker's layout. */
  readonly text: () => string;
  /** Returns the report as XML, which includes the command line. */
  readonly xml: (commandLine: string) => string;
  /** Events that could not be injected. */
  readonly errors: readonly string[];
}

/**
 * Injects events into the cluster's state, computes the transition and simulates its execution. `nowSeconds` is the
 * wall clock in epoch seconds. @throws HoldfastError USAGE if an entry of `failures` is not a valid operation spec
 */
export function simulateEvents(
  input: ClusterInformation,
  request: SimulateEventsOptions,
  nowSeconds: number,
): SimulationOutcome {
  const options: SimulateOptions = {
    now: request.now,
    fallbackSeconds: nowSeconds,
    failures: request.failures.map((each) => onNamedNode(readFailure(each), input.configuration)),
    pacemakerCompatible: request.pacemakerCompatible ?? false,
  };
  const before = simulate(input, options);
  const injected = injectEvents(input, request.events, before.nowSeconds);
  const { modifications } = injected;
  const changed = modifications.length > 0;
  const after = changed ? simulate(injected.information, options) : before;
  // The report begins with the cluster as it was before the events.
  const simulation = changed ? { ...after, current: before.current } : before;
  const report: ReportOptions = { ...request, modifications };
  return {
    simulation,
    errors: injected.errors,
    text: () => formatReport(simulation, options, report),
    xml: (commandLine) => formatReportXml(simulation, report, commandLine),
  };
}

function readFailure(text: string): InjectedFailure {
  const spec = parseOperationSpec(text);
  if (!spec)
    throw new HoldfastError('USAGE', {
      problem: `invalid operation "${text}": expected RSC_TASK_INTERVALMS@NODE=RC`,
    });
  return spec;
}
