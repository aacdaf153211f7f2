import { collectValues, type Example, fillExample, findMember, readMachines } from '@holdfast/admin';
import { clientOf } from '../dev-faults.ts';
import { loadConfiguration, removeConfiguration } from '../load-configuration.ts';
import { waitUntil } from '../wait-until.ts';
import {
  type ContainerCluster,
  FENCE_DEVICE_ID,
  PREPARE_MS,
  startContainerCluster,
} from './container-cluster.ts';
import { type DevScenario, hookCommand } from './dev-scenario.ts';
import { activeMachine, isUp, statusOf } from './machine-status.ts';
import { runArgv } from './run-program.ts';
import { clientPrefix, containerPrefix, requireContainerSupport } from './start-containers.ts';

const DEFAULT_NODE_COUNT = 3;

/** An example that runs on containers, together with its `dev.sh` settings. */
export interface RunnableExample {
  readonly design: Example;
  readonly trial: DevScenario;
}

export interface ExampleRunOptions extends RunnableExample {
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
export async function startExample(options: ExampleRunOptions): Promise<ContainerCluster> {
  const { design, trial: scenario } = options;
  requireContainerSupport(scenario.needs);
  const nodes = options.nodes ?? scenario.machines ?? Math.min(DEFAULT_NODE_COUNT, design.machines.most);
  readMachines(design, Array.from({ length: nodes }, (_, at) => `n${at + 1}`).join(' '));
  const { diskMib } = scenario;
  const machines = await startContainerCluster({ ...options, clusterName: design.name, nodes, diskMib });
  try {
    await deployExample(machines, options);
    return machines;
  } catch (error) {
    await machines.stop();
    throw error;
  }
}

type LoadOptions = RunnableExample & Pick<ExampleRunOptions, 'progress' | 'signal'>;

/**
 * Runs an example's setup hooks and loads its configuration as `holdfast example` renders it, keeping the containers'
 * own fence device. Returns once the service runs.
 */
export async function deployExample(machines: ContainerCluster, options: LoadOptions): Promise<void> {
  const { design, trial: scenario, progress, signal } = options;
  const { record, directory, names, hello } = machines;
  const on = (name: string, command: readonly string[]): Promise<string> =>
    runArgv([...containerPrefix(record.machinesPid, directory, name), ...command], PREPARE_MS);
  await runArgv([...clientPrefix(record.machinesPid), ...hookCommand(scenario, 'around', ...hello)]);
  await Promise.all(names.map((name, at) => on(name, hookCommand(scenario, 'prepare', String(at + 1)))));
  progress?.(`holdfast example ${design.name} --nodes ${names.join(',')} --load`);
  const text = await renderExample(options, names);
  await loadConfiguration(clientOf(record.members[0]!), text, design.name);
  const wait = { operation: `the start of ${scenario.active}`, timeoutMs: PREPARE_MS, signal };
  const active = await waitUntil(wait, async () => activeMachine(await statusOf(record), scenario));
  // Retry, because a database opens its port shortly after it starts.
  const begin = hookCommand(scenario, 'begin');
  await waitUntil({ ...wait, operation: 'the setup of the initial data' }, () => on(active, begin));
}

/** Removes an example, even while a node is booting. Returns once all nodes are online and it is gone. */
export async function undeployExample(machines: ContainerCluster, options: LoadOptions): Promise<void> {
  const { record, names } = machines;
  const { design, signal } = options;
  const wait = { timeoutMs: PREPARE_MS, signal };
  const status = () => statusOf(record);
  const { answeredBy } = await waitUntil({ ...wait, operation: 'the election of a leader' }, status);
  const client = clientOf(findMember(record, answeredBy));
  await removeConfiguration(client, await renderExample(options, names), design.name);
  await waitUntil({ ...wait, operation: `the removal of ${design.name}` }, async () => {
    const now = await status();
    return (isUp(now, names.length) && now.resources.every(({ id }) => id === FENCE_DEVICE_ID)) || undefined;
  });
}

/** Renders the example's configuration without a fence device. */
async function renderExample(
  { design, trial: scenario }: RunnableExample,
  names: readonly string[],
): Promise<string> {
  const given = new Map([...scenario.values, ['power', 'none']]);
  const values = await collectValues(design, { machines: names, given, log: () => undefined });
  return fillExample(design, names, values);
}
