import { formatActionGraph, parseCib } from '@holdfast/formats';
import type { ClusterInformation } from '@holdfast/model';
import { unpackCluster } from '@holdfast/policy-engine';
import { effectiveTime } from './effective-time.ts';
import { formatDot, formatScores } from './output/index.ts';
import { playGraph } from './playback/play-graph.ts';
import { computeStableTransition } from './preview/stable-transition.ts';
import { formatReport } from './report/simulation-report.ts';
import type { SimulateOptions, Simulation } from './simulation.ts';

/** Computes a transition, simulates its execution and unpacks the resulting status. The function is pure. */
export function simulate(input: ClusterInformation, options: SimulateOptions = {}): Simulation {
  const nowSeconds = effectiveTime(input, options);
  const asked = { nowSeconds, pacemakerCompatible: options.pacemakerCompatible ?? false };
  const current = unpackCluster(input, asked);
  const result = computeStableTransition(input, asked);
  const playback = playGraph(result.graph, input, { nowSeconds, failures: options.failures ?? [] });
  const revised = unpackCluster(playback.information, asked);
  return { input, nowSeconds, current, result, playback, revised };
}

/** The outputs of a simulation in Pacemaker's formats. */
export interface SimulationTexts {
  readonly summary: string;
  readonly graph: string;
  readonly scores: string;
  readonly dot: string;
}

/** Formats all outputs of a simulation. The summary contains every section except the scores. */
export function formatSimulation(simulation: Simulation, options: SimulateOptions = {}): SimulationTexts {
  const { result } = simulation;
  const report = { run: true, simulate: true, quiet: false, scores: false, modifications: [] };
  return {
    summary: formatReport(simulation, options, report),
    graph: formatActionGraph(result.graph),
    scores: `\n${formatScores(result.scores)}`,
    dot: formatDot(result.graph),
  };
}

/** Parses a CIB, simulates it and formats the outputs. @throws HoldfastError if the document cannot be parsed */
export function simulateDocument(
  document: string | Uint8Array,
  options: SimulateOptions = {},
): SimulationTexts {
  return formatSimulation(simulate(parseCib(document), options), options);
}
