import { cpSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import {
  clearDirectory,
  type DevClusterRecord,
  type DevMember,
  layOutMembers,
  refuseSecondCluster,
  startOf,
  writeDevRecord,
  writeFirstDefaults,
  writeMemberConfiguration,
} from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import { clientOf } from './dev-faults.ts';
import { DevSupervisor, killMembers } from './dev-supervisor.ts';
import { answering, formCluster, STEP_MS } from './form-cluster.ts';
import { freePort, reserveSubnet } from './free-address.ts';
import { demandAddresses, digestOf, type KeptCluster, keepCluster, readKeptCluster } from './kept-cluster.ts';
import { loadConfiguration } from './load-configuration.ts';
import { waitUntil } from './wait-until.ts';

export interface DevClusterOptions {
  /** Folder for everything of the cluster; one of before is removed, unless `resume` takes it up. */
  readonly directory: string;
  /** Takes up the cluster that was stopped there, with all changes that were made to it. @default false */
  readonly resume?: boolean;
  /** @default 3 */
  readonly nodes?: number;
  /** Networks between the members. @default 1 */
  readonly links?: number;
  /** Folder with `cluster.crm`; absent: an empty configuration. */
  readonly example?: string;
  /** Root of the installation: where the bundles, agents and examples are. */
  readonly root: string;
  readonly httpPort?: number;
  /** Further settings of each member's local configuration, or what gives them. */
  readonly settings?: MemberSettings | ((member: DevMember) => MemberSettings);
  readonly restartDelayMs?: number;
  /** Told what is done, one line each. */
  readonly progress?: (line: string) => void;
  readonly signal?: AbortSignal;
}

/** Settings by name. */
type MemberSettings = Readonly<Record<string, unknown>>;

/** A running development cluster: real daemons on loopback addresses, without root. */
export interface DevCluster {
  readonly record: DevClusterRecord;
  readonly supervisor: DevSupervisor;
  /** It is that of before; `example`: the example's text has changed since, and is not what it runs. */
  readonly resumed: { readonly isExampleOld: boolean } | null;
  /** Ends everything. */
  stop(): Promise<void>;
}

const CLUSTER_NAME = 'first-cluster';
const PORT = 7420;
/** Most members: each takes its 70 MiB and more of the same machine. */
export const MOST_MEMBERS = 50;
/** Services that do not stop within this time are killed: it is a development cluster. */
const ORDERLY_STOP_MS = 4_000;

/**
 * Boots a cluster as in production: every machine starts its daemon, the first founds the cluster, the others join with
 * a token each, then the example is configured.
 * @throws HoldfastError TIMEOUT, or the error of the step that failed; nothing is left running then
 */
export async function startDevCluster(options: DevClusterOptions): Promise<DevCluster> {
  const directory = resolve(options.directory);
  refuseSecondCluster(directory);
  killMembers(layOutMembers({ directory, nodes: MOST_MEMBERS, subnet: 0 }));
  const kept = options.resume ? readKeptCluster(directory) : undefined;
  const { record, release } = kept
    ? { record: await takeUp(kept, options) }
    : await layOut(directory, options);
  for (const member of record.members) prepareMember(member, options);
  writeDevRecord(directory, record);
  const exampleDigest = digestOf(options.example ? readExample(options.example) : '');
  const supervisor = new DevSupervisor({
    members: record.members,
    launch: (member) => ({
      // The launcher, as the systemd unit does.
      command: join(options.root, 'packages/daemon/dist/bundle/holdfastd'),
      args: ['--config', member.configFile],
    }),
    ...(options.restartDelayMs === undefined ? {} : { restartDelayMs: options.restartDelayMs }),
  });
  const stop = async (): Promise<void> => {
    supervisor.stopRestarting();
    if (await stopOrderly(record)) await supervisor.allEnded(ORDERLY_STOP_MS);
    await supervisor.stopAll(1_000);
    release?.();
    rmSync(join(directory, 'cluster.json'), { force: true });
  };
  try {
    supervisor.startAll();
    await answering(record, options.signal);
    if (kept) await together(record, options);
    else {
      await formCluster(record, options);
      if (options.example) await configureExample(record, options.example);
      keepCluster({ directory, record, exampleDigest });
    }
  } catch (error) {
    await stop();
    throw error;
  }
  const resumed = kept ? { isExampleOld: kept.exampleDigest !== exampleDigest } : null;
  return { record, supervisor, resumed, stop };
}

/** Plans a new cluster in an empty directory. @throws HoldfastError USAGE when something else is there */
async function layOut(
  directory: string,
  options: DevClusterOptions,
): Promise<{ record: DevClusterRecord; release: () => void }> {
  const { nodes = 3, links = 1 } = options;
  clearDirectory(directory);
  const { subnet, release } = await reserveSubnet(directory, { nodes, links, port: PORT });
  const members = layOutMembers({ directory, nodes, subnet, links });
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

/** Plans the next life of a cluster: every machine is switched on. @throws HoldfastError USAGE, NOT_CONNECTED */
async function takeUp({ record }: KeptCluster, { nodes }: DevClusterOptions): Promise<DevClusterRecord> {
  const count = record.members.length;
  if (nodes !== undefined && nodes !== count) {
    const problem = `the cluster of before has ${count} members, not ${nodes}: a new one begins with --fresh`;
    throw new HoldfastError('USAGE', { problem });
  }
  await demandAddresses(record);
  for (const { powerFile } of record.members) rmSync(powerFile, { force: true });
  return { ...record, ...supervisor() };
}

function supervisor(): Pick<DevClusterRecord, 'supervisorPid' | 'supervisorStart'> {
  return { supervisorPid: process.pid, supervisorStart: startOf(process.pid) };
}

/** Stops the services and all members together, as `holdfast cluster stop --all` does, if the cluster can still do that. */
async function stopOrderly(record: DevClusterRecord): Promise<boolean> {
  for (const member of record.members) {
    try {
      await clientOf(member).stopAll({ timeoutMs: 5_000 });
      return true;
    } catch {
      // Another member may be able to.
    }
  }
  return false;
}

function prepareMember(member: DevMember, options: DevClusterOptions): void {
  mkdirSync(dirname(member.socket), { recursive: true });
  const { root } = options;
  writeMemberConfiguration(member, {
    agentDirs: [join(root, 'resource-agents/dist/ocf')],
    fenceAgentDirs: [join(root, 'resource-agents/dist/fence'), '/usr/sbin'],
    stopTimeoutMs: 10_000,
    ...(typeof options.settings === 'function' ? options.settings(member) : options.settings),
  });
}

/** Waits for all that are on the list still: members may have been removed, the first one too. */
async function together({ members }: DevClusterRecord, { signal }: DevClusterOptions): Promise<void> {
  let turn = 0;
  await waitUntil({ timeoutMs: STEP_MS, signal, operation: 'the return of every member' }, async () => {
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
  // As "cluster init" does: else killing one member would move services that run well on another.
  await writeFirstDefaults(clientOf(member));
  await loadConfiguration(clientOf(member), text, join(example, 'cluster.crm'));
}

/** Node runs no TypeScript below `node_modules`, where an installed package has its example. */
function placeExample(example: string, { dataDirectory }: DevClusterRecord): string {
  if (!resolve(example).includes('/node_modules/')) return example;
  const copy = join(dirname(dataDirectory), 'example');
  cpSync(example, copy, { recursive: true });
  return copy;
}

function readExample(folder: string): string {
  return readFileSync(join(folder, 'cluster.crm'), 'utf8');
}

/** Puts values for `{name}` in an example's configuration, except in its comments, which explain them. */
export function fillTemplate(text: string, values: Readonly<Record<string, string>>): string {
  return text
    .split('\n')
    .map((line) =>
      line.startsWith('#')
        ? line
        : line.replace(/\{([a-z-]+)\}/g, (whole, name: string) => values[name] ?? whole),
    )
    .join('\n');
}
