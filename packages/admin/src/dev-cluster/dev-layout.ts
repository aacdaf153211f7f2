import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { HoldfastError } from '@holdfast/model';
import { startOf } from './marked-processes.ts';

/** One member of a development cluster on this machine. */
export interface DevMember {
  readonly name: string;
  /** `host:port` per link. */
  readonly addresses: readonly string[];
  readonly directory: string;
  readonly configFile: string;
  readonly socket: string;
  readonly logFile: string;
  readonly pidFile: string;
  /** Folder in which its agents keep their state. */
  readonly agentsDirectory: string;
  /** Says `off` while the machine is switched off; written by fence_dev. */
  readonly powerFile: string;
  /** Value of HOLDFAST_DEV_NODE of the daemon and of everything it starts. */
  readonly marker: string;
}

/** Facts that a second terminal has to know; kept in `DIR/cluster.json` while the cluster runs. */
export interface DevRecord {
  readonly supervisorPid: number;
  /** Start of that process, since its number may be given out again. */
  readonly supervisorStart?: string | undefined;
  readonly members: readonly DevMember[];
  /** Process in whose namespaces the members' machines are; absent where members are daemons of this host. */
  readonly machinesPid?: number;
}

/** The same of daemons with loopback addresses. */
export interface DevClusterRecord extends DevRecord {
  readonly clusterName: string;
  /** `host:port` of the example's endpoint. */
  readonly endpoint: string;
  /** `host:port` on which the example's service itself listens. */
  readonly service: string;
  /** The example's shared data. */
  readonly dataDirectory: string;
}

/** Folder below a working directory for a cluster of daemons, or of machines: one may be kept while the other runs. */
export function devDirectory(workingDirectory: string, kind: 'dev' | 'machines'): string {
  return join(workingDirectory, '.holdfast', kind);
}

/** Directory of the development cluster that runs in a working directory, or would. */
export function defaultDevDirectory(workingDirectory: string): string {
  const daemons = devDirectory(workingDirectory, 'dev');
  const machines = devDirectory(workingDirectory, 'machines');
  const runs = (directory: string): boolean => existsSync(join(directory, 'cluster.json'));
  return !runs(daemons) && runs(machines) ? machines : daemons;
}

/** @throws HoldfastError USAGE when a cluster runs there that another process has started */
export function refuseSecondCluster(directory: string): void {
  if (!existsSync(join(directory, 'cluster.json'))) return;
  const record = readDevRecord(directory);
  if (record.supervisorPid === process.pid || !isSupervised(record)) return;
  const problem = `a cluster runs in ${directory} already: end it (holdfast dev stop), or name another folder (--dir DIR)`;
  throw new HoldfastError('USAGE', { problem });
}

/** Entries of a cluster's directory. */
const ENTRY = /^(n\d+|data|example|disks|switchboard\.sock|hello\.mjs|(cluster|kept)\.json(\.new)?)$/;

/** Makes room for a new cluster. @throws HoldfastError USAGE when the directory has anything but a cluster of before */
export function clearDirectory(directory: string): void {
  let entries: string[] = [];
  try {
    entries = readdirSync(directory);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return;
    throw new HoldfastError('USAGE', { problem: `${directory} is no directory that can be read` });
  }
  const foreign =
    entries.find((name) => !ENTRY.test(name)) ?? (entries.includes('n1') ? undefined : entries[0]);
  if (foreign !== undefined) {
    const problem = `${directory} would be emptied, and ${foreign} in it is of no development cluster: name another one`;
    throw new HoldfastError('USAGE', { problem });
  }
  rmSync(directory, { recursive: true, force: true });
}

/** Linux limits the path of a Unix socket to 107 bytes. */
const SOCKET_PATH_LIMIT = 107;

export interface DevLayoutOptions {
  readonly directory: string;
  readonly nodes: number;
  /** Third octet of the members' loopback addresses, 127.0.N.x. */
  readonly subnet: number;
  readonly links?: number;
  /** First two octets of the addresses. @default 127.0 */
  readonly network?: string;
}

/** Names and paths of the members; touches nothing. */
export function layOutMembers(options: DevLayoutOptions): DevMember[] {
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

/** Writes a member's local configuration. */
export function writeMemberConfiguration(
  member: DevMember,
  settings: Readonly<Record<string, unknown>>,
): void {
  mkdirSync(member.directory, { recursive: true });
  const configuration = {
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

/** Replaces the record of the development cluster in `directory` atomically. */
export function writeDevRecord(directory: string, record: DevRecord): void {
  const path = join(directory, 'cluster.json');
  writeFileSync(`${path}.new`, JSON.stringify(record, null, 2));
  renameSync(`${path}.new`, path);
}

/** @throws HoldfastError NOT_CONNECTED when no development cluster was started in the directory */
export function readDevRecord(directory: string): DevRecord {
  const path = join(directory, 'cluster.json');
  if (!existsSync(path)) {
    const problem = 'no development cluster was started here: run npm start, or holdfast dev';
    throw new HoldfastError('NOT_CONNECTED', { socket: path, problem });
  }
  return JSON.parse(readFileSync(path, 'utf8')) as DevRecord;
}

/** True while the process runs that started the cluster. */
export function isSupervised({ supervisorPid, supervisorStart }: DevRecord): boolean {
  const start = startOf(supervisorPid);
  return start !== undefined && (supervisorStart ?? start) === start;
}

/** @throws HoldfastError NO_SUCH_OBJECT */
export function findMember(record: DevRecord, name: string): DevMember {
  const member = record.members.find((candidate) => candidate.name === name);
  if (!member) throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'node', id: name });
  return member;
}
