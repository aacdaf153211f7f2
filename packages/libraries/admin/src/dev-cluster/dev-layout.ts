import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { HoldfastError } from '@holdfast/model';
import { replaceFileSync } from '@holdfast/store/files';
import { processStartTime } from './marked-processes.ts';

/** One node of a development cluster on this host. */
export interface DevNode {
  readonly name: string;
  /** `host:port` per link. */
  readonly addresses: readonly string[];
  readonly directory: string;
  readonly configFile: string;
  readonly socket: string;
  readonly logFile: string;
  readonly pidFile: string;
  /** Directory in which the node's agents keep their state. */
  readonly agentsDirectory: string;
  /** File that contains `off` while the node is powered off; written by fence_dev. */
  readonly powerFile: string;
  /** The value of HOLDFAST_DEV_NODE in the environment of the daemon and all its descendants. */
  readonly marker: string;
}

/** State that other processes need to find a running development cluster; stored in `DIR/cluster.json`. */
export interface DevRecord {
  readonly supervisorPid: number;
  /** Start time of the supervisor process, used to detect PID reuse. */
  readonly supervisorStart?: string | undefined;
  readonly members: readonly DevNode[];
  /** The process that owns the nodes' namespaces; absent if the nodes are plain daemons on this host. */
  readonly machinesPid?: number;
}

/** The record of a development cluster whose daemons listen on loopback addresses. */
export interface DevClusterRecord extends DevRecord {
  readonly clusterName: string;
  /** `host:port` of the example's endpoint. */
  readonly endpoint: string;
  /** `host:port` on which the example's service itself listens. */
  readonly service: string;
  /** Directory of the example's shared data. */
  readonly dataDirectory: string;
}

/** Returns the directory for one kind of development cluster. The kinds keep their state separately. */
export function devDirectory(workingDirectory: string, kind: 'dev' | 'machines'): string {
  return join(workingDirectory, '.holdfast', kind);
}

/** Returns the directory of the development cluster running in `workingDirectory`, or else the default one. */
export function defaultDevDirectory(workingDirectory: string): string {
  const daemons = devDirectory(workingDirectory, 'dev');
  const machines = devDirectory(workingDirectory, 'machines');
  const runs = (directory: string): boolean => existsSync(join(directory, 'cluster.json'));
  return !runs(daemons) && runs(machines) ? machines : daemons;
}

/** @throws HoldfastError USAGE if another process is already running a cluster in the directory */
export function refuseSecondCluster(directory: string): void {
  if (!existsSync(join(directory, 'cluster.json'))) return;
  const record = readDevRecord(directory);
  if (record.supervisorPid === process.pid || !isSupervised(record)) return;
  const problem =
    `a development cluster is already running in ${directory}: ` +
    'stop it (holdfast dev stop) or use another directory (--dir DIR)';
  throw new HoldfastError('USAGE', { problem });
}

/** Matches the names that a development cluster creates in its directory. */
const ENTRY = /^(n\d+|data|example|disks|switchboard\.sock|hello\.mjs|(cluster|kept)\.json(\.new)?)$/;

/** Deletes a previous cluster's directory. @throws HoldfastError USAGE if it contains any other files */
export function clearDirectory(directory: string): void {
  let entries: string[] = [];
  try {
    entries = readdirSync(directory);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return;
    throw new HoldfastError('USAGE', { problem: `${directory} is not a readable directory` });
  }
  const foreign =
    entries.find((name) => !ENTRY.test(name)) ?? (entries.includes('n1') ? undefined : entries[0]);
  if (foreign !== undefined) {
    const problem =
      `refusing to empty ${directory}: ${foreign} does not belong to a development cluster; ` +
      'use another directory';
    throw new HoldfastError('USAGE', { problem });
  }
  rmSync(directory, { recursive: true, force: true });
}

/** Linux limits the path of a Unix socket to 107 bytes. */
const SOCKET_PATH_LIMIT = 107;

export interface DevLayoutOptions {
  readonly directory: string;
  readonly nodes: number;
  /** Third octet of the nodes' loopback addresses, 127.0.N.x. */
  readonly subnet: number;
  readonly links?: number;
  /** First two octets of the addresses. @default 127.0 */
  readonly network?: string;
}

/** Computes the names, addresses and paths of the nodes without creating any files. */
export function layOutNodes(options: DevLayoutOptions): DevNode[] {
  const id = createHash('sha256').update(options.directory).digest('hex').slice(0, 8);
  return Array.from({ length: options.nodes }, (_, index) => {
    const name = `n${index + 1}`;
    const directory = join(options.directory, name);
    const near = join(directory, 'holdfast.sock');
    const fits = Buffer.byteLength(near) <= SOCKET_PATH_LIMIT;
    const socket = fits ? near : join(tmpdir(), `holdfast-${id}-${name}`, 'holdfast.sock');
    return {
      name,
      addresses: Array.from(
        { length: options.links ?? 1 },
        (_, link) => `${options.network ?? '127.0'}.${options.subnet + link}.${index + 1}:7420`,
      ),
      directory,
      configFile: join(directory, 'holdfast.json'),
      socket,
      logFile: join(directory, 'holdfastd.log'),
      agentsDirectory: join(directory, 'state', 'agents'),
      powerFile: join(directory, 'power'),
      pidFile: join(dirname(socket), 'holdfastd.pid'),
      marker: `${id}/${name}`,
    };
  });
}

/** Writes a node's settings, and keeps any others that the user has added. @throws HoldfastError USAGE */
export function writeNodeConfiguration(member: DevNode, settings: Readonly<Record<string, unknown>>): void {
  mkdirSync(member.directory, { recursive: true });
  const configuration = {
    ...existingSettings(member.configFile),
    name: member.name,
    stateDir: join(member.directory, 'state'),
    socket: member.socket,
    links: member.addresses.map((listen) => ({ listen })),
    logFile: member.logFile,
    development: { control: true, marker: member.marker },
    ...settings,
  };
  writeFileSync(member.configFile, `${JSON.stringify(configuration, null, 2)}\n`);
}

function existingSettings(path: string): object {
  if (!existsSync(path)) return {};
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as object;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw new HoldfastError('USAGE', { problem: `${path} is not valid JSON: correct or delete it` });
  }
}

/** Replaces the record of the development cluster in `directory` atomically. */
export function writeDevRecord(directory: string, record: DevRecord): void {
  replaceFileSync(join(directory, 'cluster.json'), JSON.stringify(record, null, 2));
}

/** @throws HoldfastError NOT_CONNECTED when no development cluster was started in the directory */
export function readDevRecord(directory: string): DevRecord {
  const path = join(directory, 'cluster.json');
  if (!existsSync(path))
    throw new HoldfastError('NOT_CONNECTED', {
      socket: path,
      problem: `no development cluster is running in ${directory}`,
      hint: 'change to the directory where you started it, pass --dir DIR, or start one with holdfast dev',
    });
  return JSON.parse(readFileSync(path, 'utf8')) as DevRecord;
}

/** Returns true if the process that started the cluster is still running. */
export function isSupervised({ supervisorPid, supervisorStart }: DevRecord): boolean {
  const start = processStartTime(supervisorPid);
  return start !== undefined && (supervisorStart ?? start) === start;
}

/** @throws HoldfastError NO_SUCH_OBJECT */
export function findMember(record: DevRecord, name: string): DevNode {
  const member = record.members.find((candidate) => candidate.name === name);
  if (!member) throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'node', id: name });
  return member;
}
