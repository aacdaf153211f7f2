import { cpSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import {
  clearDirectory,
  type DevClusterRecord,
  type DevNode,
  layOutNodes,
  processStartTime,
  refuseSecondCluster,
  writeDevRecord,
  writeInitialDefaults,
  writeNodeConfiguration,
} from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import { clientOf } from './dev-faults.ts';
import { DevSupervisor, killNodes } from './dev-supervisor.ts';
import { formCluster, STEP_MS, waitForDaemons } from './form-cluster.ts';
import { freePort, reserveSubnet } from './free-address.ts';
import { loadConfiguration } from './load-configuration.ts';
import {
  digestOf,
  readSavedCluster,
  requireFreeAddresses,
  type SavedCluster,
  saveCluster,
} from './saved-cluster.ts';
import { waitUntil } from './wait-until.ts';

export interface DevClusterOptions {
  /** Directory for all of the cluster's files. A previous cluster in it is deleted unless `resume` is set. */
  readonly directory: string;
  /** Whether to resume the cluster that was stopped in the directory, keeping its state. @default false */
  readonly resume?: boolean;
  /** @default 3 */
  readonly nodes?: number;
  /** Number of cluster links between the nodes. @default 1 */
  readonly links?: number;
  /** Directory that contains `cluster.crm`. If absent, the configuration is empty. */
  readonly example?: string;
  /** Root of the installation, which contains the bundles, agents and examples. */
  readonly root: string;
  readonly httpPort?: number;
  /** Extra settings for each node's local configuration, or a function that returns them. */
  readonly settings?: NodeSettings | ((member: DevNode) => NodeSettings);
  readonly restartDelayMs?: number;
  /** Receives one line of progress per step. */
  readonly progress?: (line: string) => void;
  readonly signal?: AbortSignal;
}

type NodeSettings = Readonly<Record<string, unknown>>;

/** A running development cluster: real daemons on loopback addresses, without root. */
export interface DevCluster {
  readonly record: DevClusterRecord;
  readonly supervisor: DevSupervisor;
  /** Non-null if a stopped cluster was resumed. `isExampleOld` is true if the example has changed since. */
  readonly resumed: { readonly isExampleOld: boolean } | null;
  /** Stops all services and daemons. */
  stop(): Promise<void>;
}

const CLUSTER_NAME = 'first-cluster';
const PORT = 7420;
/** Maximum number of nodes. Each uses at least 70 MiB of the host's memory. */
export const MAX_NODES = 50;
/** Services that do not stop within this time are killed, which is acceptable in a development cluster. */
const GRACEFUL_STOP_MS = 4_000;

/**
 * Boots a cluster as in production: starts every daemon, bootstraps the first node, joins the others with one token
 * each, and then loads the example.
 * @throws HoldfastError TIMEOUT, or the error of the failed step; nothing is left running in that case
 */
export async function startDevCluster(options: DevClusterOptions): Promise<DevCluster> {
  const directory = resolve(options.directory);
  refuseSecondCluster(directory);
  killNodes(layOutNodes({ directory, nodes: MAX_NODES, subnet: 0 }));
  const saved = options.resume ? readSavedCluster(directory) : undefined;
  const { record, release } = saved
    ? { record: await prepareResume(saved, options) }
    : await layOut(directory, options);
  for (const member of record.members) prepareMember(member, options);
  writeDevRecord(directory, record);
  const exampleDigest = digestOf(options.example ? readExample(options.example) : '');
  const supervisor = new DevSupervisor({
    members: record.members,
    launch: (member) => ({
      // Start the daemon through its launcher, as the systemd unit does.
      command: join(options.root, 'packages/daemon/dist/bundle/holdfastd'),
      args: ['--config', member.configFile],
    }),
    restartDelayMs: options.restartDelayMs,
  });
  const stop = async (): Promise<void> => {
    supervisor.stopRestarting();
    if (await stopGracefully(record)) await supervisor.waitForAllExited(GRACEFUL_STOP_MS);
    await supervisor.stopAll(1_000);
    release?.();
    rmSync(join(directory, 'cluster.json'), { force: true });
  };
  try {
    supervisor.startAll();
    await waitForDaemons(record, options.signal);
    if (saved) await waitForAllOnline(record, options);
    else {
      await formCluster(record, options);
      if (options.example) await configureExample(record, options.example);
      saveCluster({ directory, record, exampleDigest });
    }
  } catch (error) {
    await stop();
    throw error;
  }
  const resumed = saved ? { isExampleOld: saved.exampleDigest !== exampleDigest } : null;
  return { record, supervisor, resumed, stop };
}

/** Clears the directory and lays out a new cluster. @throws HoldfastError USAGE if it contains other files */
async function layOut(
  directory: string,
  options: DevClusterOptions,
): Promise<{ record: DevClusterRecord; release: () => void }> {
  const { nodes = 3, links = 1 } = options;
  clearDirectory(directory);
  const { subnet, release } = await reserveSubnet(directory, { nodes, links, port: PORT });
  const members = layOutNodes({ directory, nodes, subnet, links });
  const httpPort = await freePort(options.httpPort ?? 8080);
  const service = `127.0.0.1:${await freePort(httpPort + 1)}`;
  const dataDirectory = join(directory, 'data');
  mkdirSync(dataDirectory, { recursive: true });
  const record = {
    clusterName: CLUSTER_NAME,
    ...supervisor(),
    members,
    endpoint: `127.0.0.1:${httpPort}`,
    service,
    dataDirectory,
  };
  return { record, release };
}

/** Prepares to resume a stopped cluster, with every node powered on. @throws HoldfastError USAGE, NOT_CONNECTED */
async function prepareResume(
  { record }: SavedCluster,
  { nodes }: DevClusterOptions,
): Promise<DevClusterRecord> {
  const count = record.members.length;
  if (nodes !== undefined && nodes !== count) {
    const problem =
      `the saved cluster has ${count} ${count === 1 ? 'node' : 'nodes'}, not ${nodes}: ` +
      'use --fresh to create a new one';
    throw new HoldfastError('USAGE', { problem });
  }
  await requireFreeAddresses(record);
  for (const { powerFile } of record.members) rmSync(powerFile, { force: true });
  return { ...record, ...supervisor() };
}

function supervisor(): Pick<DevClusterRecord, 'supervisorPid' | 'supervisorStart'> {
  return { supervisorPid: process.pid, supervisorStart: processStartTime(process.pid) };
}

/** Requests a clean shutdown, like `holdfast cluster stop --all`. Returns false if no node accepts it. */
async function stopGracefully(record: DevClusterRecord): Promise<boolean> {
  for (const member of record.members) {
    try {
      await clientOf(member).stopAll({ timeoutMs: 5_000 });
      return true;
    } catch {
      // Try the next node.
    }
  }
  return false;
}

function prepareMember(member: DevNode, options: DevClusterOptions): void {
  mkdirSync(dirname(member.socket), { recursive: true });
  const { root } = options;
  writeNodeConfiguration(member, {
    agentDirs: [join(root, 'resource-agents/dist/ocf')],
    fenceAgentDirs: [join(root, 'resource-agents/dist/fence'), '/usr/sbin'],
    stopTimeoutMs: 10_000,
    ...(typeof options.settings === 'function' ? options.settings(member) : options.settings),
  });
}

/** Waits until all current members are online. Polls each node in turn, since any may have been removed. */
async function waitForAllOnline({ members }: DevClusterRecord, { signal }: DevClusterOptions): Promise<void> {
  let turn = 0;
  await waitUntil({ timeoutMs: STEP_MS, signal, operation: 'the rejoin of all nodes' }, async () => {
    const { quorate, nodes } = await clientOf(members[turn++ % members.length]!).status();
    return (quorate && nodes.every(({ state }) => state === 'online')) || undefined;
  });
}

async function configureExample(record: DevClusterRecord, from: string): Promise<void> {
  const example = placeExample(from, record);
  const text = fillTemplate(readExample(example), {
    example: resolve(example),
    data: record.dataDirectory,
    endpoint: record.endpoint,
    service: record.service,
    node: process.execPath,
    cluster: dirname(record.dataDirectory),
    members: record.members.map(({ name }) => name).join(' '),
    marker: record.members[0]?.marker.replace(/[^/]+$/, '%n') ?? '%n',
  });
  const member = record.members[0];
  if (!member) return;
  // Write the same defaults as `cluster init`. Without them, killing a node would also move the others' services.
  await writeInitialDefaults(clientOf(member));
  await loadConfiguration(clientOf(member), text, join(example, 'cluster.crm'));
}

/** Copies the example out of `node_modules` if needed, because Node does not run TypeScript from there. */
function placeExample(example: string, { dataDirectory }: DevClusterRecord): string {
  if (!resolve(example).includes('/node_modules/')) return example;
  const copy = join(dirname(dataDirectory), 'example');
  cpSync(example, copy, { recursive: true });
  return copy;
}

function readExample(directory: string): string {
  return readFileSync(join(directory, 'cluster.crm'), 'utf8');
}

/** Substitutes the `{name}` placeholders in an example, except in the comments that document them. */
export function fillTemplate(text: string, values: Readonly<Record<string, string>>): string {
  return text
    .split('\n')
    .map((line) =>
      line.startsWith('#')
        ? line
        : line.replace(/\{([a-z-]+)\}/g, (whole, name: string) => quotable(values[name] ?? whole)),
    )
    .join('\n');
}

/** Examples put a path between the quotes of a shell, and those between the quotes of crm. @throws HoldfastError */
function quotable(value: string): string {
  if (!/['"\\]/.test(value)) return value;
  throw new HoldfastError('USAGE', {
    problem: `a development cluster cannot use the path ${value}: choose one without quotes and backslashes`,
  });
}
