import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  type DevNode,
  type DevRecord,
  findMember,
  listMarkedProcesses,
  signalProcess,
  waitForStatus,
} from '@holdfast/admin';
import { ControlClient } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';

const RESTART_TIMEOUT_MS = 30_000;

/** Kills a node's daemon with SIGKILL to simulate a crash. Its resources keep running until it is fenced. */
export function killNode(record: DevRecord, name: string): void {
  signalDaemon(findMember(record, name), 'SIGKILL');
}

/** Freezes a node's daemon with SIGSTOP to simulate an overloaded or swapping host. */
export function pauseNode(record: DevRecord, name: string): void {
  signalDaemon(findMember(record, name), 'SIGSTOP');
}

export function resumeNode(record: DevRecord, name: string): void {
  signalDaemon(findMember(record, name), 'SIGCONT');
}

/** Partitions a node by making its daemon drop all frames in both directions. Does not need root. */
export async function cutNode(record: DevRecord, name: string): Promise<void> {
  const member = findMember(record, name);
  const others = record.members.map((other) => other.name).filter((other) => other !== name);
  await clientOf(member).development({ dropPeers: others });
}

/** Heals a partition made by `cutNode`. */
export async function healNode(record: DevRecord, name: string): Promise<void> {
  await clientOf(findMember(record, name)).development({ dropPeers: [] });
}

/** Heals a partition once the daemon runs. A partitioned node is soon fenced, and restarts partitioned. */
export async function healWhenRunning(
  record: DevRecord,
  name: string,
  log: (line: string) => void,
): Promise<void> {
  await waitForStatus(clientOf(findMember(record, name)), () => true, {
    operation: `the restart of ${name}`,
    timeoutMs: RESTART_TIMEOUT_MS,
    problem: () => 'its daemon does not respond',
    onUnreachable: () => log(`waiting for ${name} to restart`),
  });
  await healNode(record, name);
}

/** Kills a resource's processes on all nodes to simulate a crash. Returns the number killed. */
export function failResource(record: DevRecord, resource: string): number {
  const marked = listMarkedProcesses(record.members.map((member) => member.marker));
  const victims = new Set(marked.filter((found) => found.resource === resource).map((found) => found.pid));
  for (const member of record.members) for (const pid of recordedPids(member, resource)) victims.add(pid);
  const killed = [...victims].filter((pid) => signalProcess(pid, 'SIGKILL')).length;
  if (killed === 0) {
    throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'running process of resource', id: resource });
  }
  return killed;
}

/** Reads a resource's PIDs from the first line of the bundled agents' AGENT-RESOURCE.pid files. */
function recordedPids(member: DevNode, resource: string): number[] {
  if (!existsSync(member.agentsDirectory)) return [];
  return readdirSync(member.agentsDirectory)
    .filter((name) => name.endsWith(`-${resource}.pid`))
    .map((name) => Number.parseInt(readFileSync(join(member.agentsDirectory, name), 'utf8'), 10))
    .filter((pid) => pid > 1);
}

export function clientOf(member: DevNode): ControlClient {
  return new ControlClient({ socketPath: member.socket, origin: 'holdfast dev' });
}

function signalDaemon(member: DevNode, signal: NodeJS.Signals): void {
  const problem = 'the daemon is not running';
  let pid: number;
  try {
    pid = Number(readFileSync(member.pidFile, 'utf8'));
  } catch {
    throw new HoldfastError('NOT_CONNECTED', { socket: member.socket, problem });
  }
  if (!signalProcess(pid, signal))
    throw new HoldfastError('NOT_CONNECTED', { socket: member.socket, problem });
}
