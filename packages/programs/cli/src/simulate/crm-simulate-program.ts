import { writeFileSync } from 'node:fs';
import { escapeForTerminal, readSimulationInput, writePrivateFile } from '@holdfast/admin';
import type { ControlClient } from '@holdfast/client';
import { formatCib } from '@holdfast/formats';
import { EXIT, HoldfastError } from '@holdfast/model';
import { CommandFailure } from '@holdfast/pacemaker-tools';
import type { SimulationOutcome } from '@holdfast/what-if';
import { type CrmSimulateCall, OutputFormatFailure, parseCrmSimulate } from './crm-simulate-arguments.ts';
import { formatProfile, profileDirectory } from './profile-directory.ts';
import { runSimulation } from './run-simulation.ts';

/**
 * Runs `crm_simulate`: parses the arguments, prints the result and sets the exit code. Scripts call it very often, so
 * it does not load the command framework.
 */
export async function runCrmSimulate(argv: readonly string[], version: () => string): Promise<void> {
  try {
    const call = parseCrmSimulate(argv);
    const nowSeconds = Math.floor(Date.now() / 1000);
    switch (call.kind) {
      case 'help':
        print(call.text);
        return;
      case 'version':
        print(`Holdfast ${version()}\n`);
        return;
      case 'profile':
        print(formatProfile(profileDirectory(call.path, call.repeat, nowSeconds)));
        return;
      case 'simulate':
        await simulate(argv, call, nowSeconds);
    }
  } catch (error) {
    reportError(error);
  }
}

async function simulate(
  argv: readonly string[],
  call: Extract<CrmSimulateCall, { kind: 'simulate' }>,
  nowSeconds: number,
): Promise<void> {
  const { request, form, outputPath, inPlace, verbose } = call;
  const { information } = await readSimulationInput(request.input, connect);
  const outcome = runSimulation(information, { ...request, pacemakerCompatible: true }, nowSeconds);
  if (inPlace && request.input.kind === 'file' && request.input.path !== '-')
    writePrivateFile(request.input.path, formatCib(outcome.simulation.playback.information), {
      keepsOwner: true,
    });
  const text = textOf(argv, form, outcome);
  if (outputPath === undefined) print(text);
  else writeFileSync(outputPath, text);
  if (verbose) for (const each of outcome.simulation.result.warnings) printError(`${each}\n`);
  for (const each of outcome.errors) printError(`${each}\n`);
  // Only a graph that cannot be completed is an error. Invalid events are merely reported.
  if (request.simulate && outcome.simulation.playback.outcome === 'incomplete') process.exitCode = EXIT.error;
}

/** Loads the client on demand, because simulating a file needs no connection. */
async function connect(): Promise<ControlClient> {
  const { createClient: connectHere } = await import('../command/create-client.ts');
  return connectHere();
}

function textOf(argv: readonly string[], form: 'text' | 'xml' | 'none', outcome: SimulationOutcome): string {
  if (form === 'none') return '';
  return form === 'text' ? outcome.text() : outcome.xml(['crm_simulate', ...argv].join(' '));
}

function print(text: string): void {
  process.stdout.write(escapeForTerminal(process.stdout, text));
}

function printError(text: string): void {
  process.stderr.write(escapeForTerminal(process.stderr, text));
}

function reportError(error: unknown): void {
  if (error instanceof CommandFailure) {
    process.exitCode = error.code;
    const prefix = error instanceof OutputFormatFailure ? '' : 'crm_simulate: ';
    printError(`${prefix}${error.message}\n`);
    return;
  }
  if (!(error instanceof HoldfastError)) throw error;
  process.exitCode = error.exitCode;
  printError(`crm_simulate: ${error.message}\n`);
}
