import { writeFileSync } from 'node:fs';
import { type SimulationRequest, writePrivateFile } from '@holdfast/admin';
import { formatActionGraph, formatCib } from '@holdfast/formats';
import { type ClusterInformation, HoldfastError } from '@holdfast/model';
import {
  formatAllActionsDot,
  formatDot,
  formatSvg,
  type Simulation,
  type SimulationOutcome,
  simulateEvents,
} from '@holdfast/what-if';

/** Runs a simulation and writes the requested files. `nowSeconds` is the current time. @throws HoldfastError */
export function runSimulation(
  input: ClusterInformation,
  request: SimulationRequest,
  nowSeconds: number,
): SimulationOutcome {
  const outcome = simulateEvents(input, request, nowSeconds);
  save(outcome.simulation, request);
  return outcome;
}

function save(simulation: Simulation, { save: files, allActions }: SimulationRequest): void {
  const { graph } = simulation.result;
  write(files.dot, () =>
    allActions ? formatAllActionsDot(graph, simulation.result.state) : formatDot(graph),
  );
  write(files.svg, () => formatSvg(graph));
  // Unlike the drawings, these have the parameters of the resources.
  if (files.graph !== undefined) writePrivateFile(files.graph, formatActionGraph(graph));
  if (files.input !== undefined) writePrivateFile(files.input, formatCib(simulation.input));
  if (files.output !== undefined) writePrivateFile(files.output, formatCib(simulation.playback.information));
}

function write(path: string | undefined, text: () => string): void {
  if (path === undefined) return;
  try {
    writeFileSync(path, text());
  } catch (error) {
    if (error instanceof HoldfastError) throw error;
    throw new HoldfastError('FILE_UNWRITABLE', {
      path,
      problem: String((error as NodeJS.ErrnoException).code),
    });
  }
}
