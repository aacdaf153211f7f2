import { rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  clearDirectory,
  type DevRecord,
  layOutNodes,
  processStartTime,
  refuseSecondCluster,
  writeDevRecord,
  writeInitialDefaults,
  writeNodeConfiguration,
} from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import { clientOf } from '../dev-faults.ts';
import { formCluster, waitForDaemons } from '../form-cluster.ts';
import { loadConfiguration } from '../load-configuration.ts';
import { waitUntil } from '../wait-until.ts';
import { machineImage, neededDirectories, writeHello } from './machine-image.ts';
import { statusOf } from './machine-status.ts';
import { runArgv } from './run-program.ts';
import { powerSocketOf } from './serve-containers.ts';
import { containerPrefix, startContainers } from './start-containers.ts';

/** Timeout of a setup step in a container, which may include initializing a database. */
export const PREPARE_MS = 120_000;

export interface ContainerClusterOptions {
  /** Directory that the containers share with this host. It is emptied first. */
  readonly directory: string;
  /** Root of the installation. */
  readonly root: string;
  readonly clusterName: string;
  readonly nodes: number;
  /** Size of the shared disk in MiB, or 0 for none. */
  readonly diskMib: number;
  readonly progress?: (line: string) => void;
  readonly signal?: AbortSignal;
}

/** Id of the fence device, which is the only resource until an example is loaded. */
export const FENCE_DEVICE_ID = 'power';

/** A cluster of containers on this host, with fencing configured and no services yet. */
export interface ContainerCluster {
  readonly record: DevRecord & { readonly machinesPid: number };
  readonly directory: string;
  readonly names: readonly string[];
  /** The command line of the demo web server. Its arguments are a port and a name. */
  readonly hello: readonly string[];
  /** Stops the containers and deletes their files. */
  stop(): Promise<void>;
}

/**
 * Boots containers and forms a cluster from them with the usual init and join steps.
 * @throws HoldfastError NO_MACHINES, USAGE, TIMEOUT; nothing is left running in that case
 */
export async function startContainerCluster(options: ContainerClusterOptions): Promise<ContainerCluster> {
  const { directory, root, signal, diskMib, progress = () => undefined } = options;
  const members = layOutNodes({
    directory,
    nodes: options.nodes,
    subnet: 0,
    links: 2,
    network: '10.77',
  });
  const names = members.map(({ name }) => name);
  refuseSecondCluster(directory);
  clearDirectory(directory);
  for (const member of members) {
    if (dirname(member.socket) !== member.directory)
      throw new HoldfastError('USAGE', { problem: `the path ${directory} is too long for Unix sockets` });
    writeNodeConfiguration(member, {
      stateDir: '/var/lib/holdfast',
      logFile: member.logFile,
      agentDirs: [join(root, 'resource-agents/dist/ocf')],
      fenceAgentDirs: [join(root, 'resource-agents/dist/fence')],
    });
  }
  const hello = writeHello(directory);
  const image = { directory, root, names, hello };
  progress(`Booting ${names.join(', ')} as systemd containers on this host.`);
  const plan = { directory, names, folders: neededDirectories(image), image: machineImage(image), diskMib };
  const program = join(root, 'packages/cli/dist/bundle/holdfast-dev.mjs');
  const remove = (): void => rmSync(directory, { recursive: true, force: true });
  const machines = await startContainers(program, plan, signal).catch((error) => {
    remove();
    throw error;
  });
  const stop = async (): Promise<void> => {
    await machines.stop().finally(remove);
  };
  const record = {
    supervisorPid: process.pid,
    supervisorStart: processStartTime(process.pid),
    members,
    machinesPid: machines.pid,
  };
  try {
    writeDevRecord(directory, record);
    await waitForDaemons(record, signal);
    await formCluster({ ...record, clusterName: options.clusterName }, { progress, signal });
    const [first] = members;
    if (first) await writeInitialDefaults(clientOf(first));
    if (first)
      await loadConfiguration(clientOf(first), fenceDeviceStatement(directory, names), 'fence device');
    if (names.length === 2) await fenceEachNode(record, options);
    return { record, directory, names, hello, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

function fenceDeviceStatement(directory: string, names: readonly string[]): string {
  return (
    `primitive ${FENCE_DEVICE_ID} stonith:fence_dev params directory="${directory}" switchboard="${powerSocketOf(directory)}" ` +
    `pcmk_host_list="${names.join(' ')}" op monitor interval=60s timeout=20s`
  );
}

/** Fences each of two nodes once, as docs/two-machines.md requires, so the cluster learns the fencing time. */
async function fenceEachNode(
  record: ContainerCluster['record'],
  { directory, signal, progress }: ContainerClusterOptions,
): Promise<void> {
  const [first = '', second = ''] = record.members.map(({ name }) => name);
  for (const [from, target] of [
    [first, second],
    [second, first],
  ] as const) {
    progress?.(`${from}: holdfast node fence ${target}`);
    /** Waits until all nodes are online and the target's incarnation exceeds `after`. Returns that incarnation. */
    const waitForIncarnation = (after: number) =>
      waitUntil({ operation: `the rejoin of ${target}`, timeoutMs: PREPARE_MS, signal }, async () => {
        const { nodes } = await statusOf(record);
        const incarnation = nodes.find(({ name }) => name === target)?.incarnation ?? 0;
        return nodes.every(({ state }) => state === 'online') && incarnation > after
          ? incarnation
          : undefined;
      });
    const before = await waitForIncarnation(0);
    const command = ['holdfast', 'node', 'fence', target, '--yes'];
    const prefix = containerPrefix(record.machinesPid, directory, from);
    // The response is lost if the node being reset was to send it, so an error counts only if no reboot follows.
    const response = runArgv([...prefix, ...command], PREPARE_MS);
    const problem = await response.then(() => undefined).catch((error: unknown) => error);
    await waitForIncarnation(before).catch((error) => {
      throw problem ?? error;
    });
  }
}
