import { readFile, readlink } from 'node:fs/promises';
import { listPids, parseProcessStat } from '@holdfast/linux';
import { resourceIdOf } from '@holdfast/model';
import type { ProcessRunner } from '@holdfast/ports';

const KILL_MS = 10_000;

/** The resource whose processes are to be killed. */
export interface Victim {
  readonly resource: string;
  /** Agent name, such as `ocf:heartbeat:nginx` or `systemd:nginx`. */
  readonly agent: string;
  /** This daemon's control socket, which distinguishes its services from other daemons' on the host. */
  readonly socket: string;
}

/**
 * Kills a resource's local processes with SIGKILL to simulate a crash, and returns their number. Processes are
 * identified by the environment inherited from their agent, or by their systemd unit.
 */
export async function killService(victim: Victim, runner: ProcessRunner): Promise<number> {
  const unit = unitOf(victim);
  if (unit !== undefined) {
    const args = ['kill', '--signal=KILL', '--', unit, ...(await partsOf(unit, runner))];
    const { code } = await runner.run({ file: 'systemctl', args, environment: {}, timeoutMs: KILL_MS });
    return code === 0 ? 1 : 0;
  }
  const found = await processesOf(victim);
  for (const pid of found) {
    try {
      process.kill(pid, 'SIGKILL');
    } catch {
      // The process has already exited.
    }
  }
  return found.length;
}

/** Returns the number of processes that `killService` would kill. A systemd unit counts as 1. */
export async function countProcesses(victim: Victim): Promise<number> {
  return unitOf(victim) === undefined ? (await processesOf(victim)).length : 1;
}

function unitOf({ agent }: Victim): string | undefined {
  const unit = /^(?:systemd|service):(.+)$/.exec(agent)?.[1];
  return unit === undefined || /\.[a-z]+$/.test(unit) ? unit : `${unit}.service`;
}

/** Returns the parts of a unit that has no process of its own, such as postgresql@15-main for postgresql. */
async function partsOf(unit: string, runner: ProcessRunner): Promise<string[]> {
  const args = ['show', '--property=Type,ConsistsOf', '--', unit];
  const { stdout: shown } = await runner.run({
    file: 'systemctl',
    args,
    environment: {},
    timeoutMs: KILL_MS,
  });
  const hasParts = /^Type=oneshot$/m.test(shown) || unit.endsWith('.target');
  return (hasParts && /^ConsistsOf=(.+)$/m.exec(shown)?.[1]?.split(' ')) || [];
}

async function processesOf({ resource, socket }: Victim): Promise<number[]> {
  const parents = new Map<number, number>();
  const marked: number[] = [];
  const ownFiles = await readlink('/proc/self/ns/mnt');
  for (const pid of listPids()) {
    try {
      const stat = parseProcessStat(await readFile(`/proc/${pid}/stat`, 'latin1'));
      if (stat === undefined) continue;
      parents.set(pid, stat.parentPid);
      // Reading the environment of a process in uninterruptible sleep would block.
      if (stat.state === 'D') continue;
      const environment = (await readFile(`/proc/${pid}/environ`, 'latin1')).split('\0');
      const value = (key: string) =>
        environment.find((each) => each.startsWith(`${key}=`))?.slice(key.length + 1);
      // Holdfast's own service agent sets `HOLDFAST_RESOURCE` instead of the OCF variable.
      const name = value('OCF_RESOURCE_INSTANCE') ?? value('HOLDFAST_RESOURCE');
      if (name === undefined || resourceIdOf(name) !== resource) continue;
      // In another mount namespace the same socket path may belong to another daemon.
      if (value('HOLDFAST_SOCKET') === socket && (await readlink(`/proc/${pid}/ns/mnt`)) === ownFiles)
        marked.push(pid);
    } catch {
      // The process has exited meanwhile.
    }
  }
  return marked.filter((pid) => !isOperation(pid, parents));
}

/** Whether the process descends from the daemon. A running agent does; a service that it started does not. */
function isOperation(pid: number, parents: ReadonlyMap<number, number>): boolean {
  for (let each = parents.get(pid); each !== undefined && each > 1; each = parents.get(each))
    if (each === process.pid) return true;
  return false;
}
