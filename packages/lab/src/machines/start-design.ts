import type { Example } from '@holdfast/admin';
import { collectValues, fillExample, findMember, readMachines } from '@holdfast/admin';
import { clientOf } from '../dev-faults.ts';
import { loadConfiguration, removeConfiguration } from '../load-configuration.ts';
import { waitUntil } from '../wait-until.ts';
import { activeMachine, isSettled, statusOf } from './machine-status.ts';
import { type Trial, trialCall } from './read-trial.ts';
import { runPlaced } from './run-program.ts';
import { clientPlace, demandMachines, machinePlace } from './start-machines.ts';
import { POWER, PREPARE_MS, startTrialMachines, type TrialMachines } from './trial-machines.ts';

/** Default number of nodes for an example that does not specify one. */
const USUAL_MACHINES = 3;

/** An example that runs on containers, together with its `dev.sh` settings. */
export interface TriedDesign {
  readonly design: Example;
  readonly trial: Trial;
}

export interface DesignOptions extends TriedDesign {
  /** Directory that the containers share with this host. It is emptied first. */
  readonly directory: string;
  /** Root of the installation. */
  readonly root: string;
  readonly nodes?: number;
  readonly progress?: (line: string) => void;
  readonly signal?: AbortSignal;
}

/**
 * Boots containers and runs an example on them.
 * @throws HoldfastError NO_MACHINES, USAGE, TIMEOUT; nothing is left running in that case
 */
export async function startDesign(options: DesignOptions): Promise<TrialMachines> {
  const { design, trial } = options;
  demandMachines(trial.needs);
  const nodes = options.nodes ?? trial.machines ?? Math.min(USUAL_MACHINES, design.machines.most);
  readMachines(design, Array.from({ length: nodes }, (_, at) => `n${at + 1}`).join(' '));
  const { diskMib } = trial;
  const machines = await startTrialMachines({ ...options, clusterName: design.name, nodes, diskMib });
  try {
    await loadDesign(machines, options);
    return machines;
  } catch (error) {
    await machines.stop();
    throw error;
  }
}

type LoadOptions = TriedDesign & Pick<DesignOptions, 'progress' | 'signal'>;

/**
 * Runs an example's setup hooks and loads its configuration as `holdfast example` renders it, keeping the containers'
 * own fence device. Returns once the service runs.
 */
export async function loadDesign(machines: TrialMachines, options: LoadOptions): Promise<void> {
  const { design, trial, progress, signal } = options;
  const { record, directory, names, hello } = machines;
  const on = (name: string, command: readonly string[]): Promise<string> =>
    runPlaced([...machinePlace(record.machinesPid, directory, name), ...command], PREPARE_MS);
  await runPlaced([...clientPlace(record.machinesPid), ...trialCall(trial, 'around', ...hello)]);
  await Promise.all(names.map((name, at) => on(name, trialCall(trial, 'prepare', String(at + 1)))));
  progress?.(`holdfast example ${design.name} --for ${names.join(',')} --load`);
  const text = await textOf(options, names);
  await loadConfiguration(clientOf(record.members[0]!), text, design.name);
  const wait = { operation: `the start of ${trial.active}`, timeoutMs: PREPARE_MS, signal };
  const active = await waitUntil(wait, async () => activeMachine(await statusOf(record), trial));
  // Retry, because a database opens its port shortly after it starts.
  const begin = trialCall(trial, 'begin');
  await waitUntil({ ...wait, operation: 'its first data' }, () => on(active, begin));
}

/**
 * Removes an example from the cluster, even while a node is booting. Returns once all nodes are online and only the
 * fence device is left.
 */
export async function unloadDesign(machines: TrialMachines, options: LoadOptions): Promise<void> {
  const { record, names } = machines;
  const { design, signal } = options;
  const wait = { timeoutMs: PREPARE_MS, signal };
  const status = () => statusOf(record);
  const { answeredBy } = await waitUntil({ ...wait, operation: 'a leader' }, status);
  const client = clientOf(findMember(record, answeredBy));
  await removeConfiguration(client, await textOf(options, names), design.name);
  await waitUntil({ ...wait, operation: `the end of ${design.name}` }, async () => {
    const now = await status();
    return (isSettled(now, names.length) && now.resources.every(({ id }) => id === POWER)) || undefined;
  });
}

/** Renders the example's configuration without a fence device. */
async function textOf({ design, trial }: TriedDesign, names: readonly string[]): Promise<string> {
  const given = new Map([...trial.values, ['power', 'none']]);
  const values = await collectValues(design, { machines: names, given, tell: () => undefined });
  return fillExample(design, names, values);
}
