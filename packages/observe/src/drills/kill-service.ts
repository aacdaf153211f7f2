import { readdir, readFile, readlink } from 'node:fs/promises';
import type { AlertRunner } from '@holdfast/ports';

const KILL_MS = 10_000;

/** The resource whose processes are to end. */
export interface Victim {
  readonly resource: string;
  /** `ocf:heartbeat:nginx`, `systemd:nginx` */
  readonly agent: string;
  /** Control socket of this daemon, by which its services are told from those of others on the same machine. */
  readonly socket: string;
}

/**
 * Kills what a resource runs on this machine at once, as a crash would. Processes are known by the environment that
 * their agent gave them; those of a systemd unit by the unit. Returns how many there were.
 */
export async function killService(victim: Victim, runner: AlertRunner): Promise<number> {
  const unit = unitOf(victim);
  if (unit !== undefined) {
    const args = ['kill', '--signal=KILL', unit];
    const problem = await runner.run({ file: 'systemctl', args, environment: {}, timeoutMs: KILL_MS });
    return problem === undefined ? 1 : 0;
  }
  const found = await processesOf(victim);
  for (const pid of found) {
    try {
      process.kill(pid, 'SIGKILL');
    } catch {
      // It had ended by itself.
    }
  }
  return found.length;
}

/** Number of processes that `killService` would end; of a systemd unit 1. */
export async function countProcesses(victim: Victim): Promise<number> {
  return unitOf(victim) === undefined ? (await processesOf(victim)).length : 1;
}

function unitOf({ agent }: Victim): string | undefined {
  const unit = /^(?:systemd|service):(.+)$/.exec(agent)?.[1];
  return unit === undefined || /\.[a-z]+$/.test(unit) ? unit : `${unit}.service`;
}

async function processesOf({ resource, socket }: Victim): Promise<number[]> {
  const parents = new Map<number, number>();
  const marked: number[] = [];
  const ownFiles = await readlink('/proc/self/ns/mnt');
  for (const name of await readdir('/proc')) {
    const pid = Number(name);
    if (!Number.isInteger(pid)) continue;
    try {
      const stat = await readFile(`/proc/${pid}/stat`, 'latin1');
      const [state, parent] = stat.slice(stat.lastIndexOf(')') + 2).split(' ', 2);
      parents.set(pid, Number(parent));
      // The environment of one in uninterruptible sleep cannot be read without waiting for it.
      if (state === 'D' || state === 'Z') continue;
      const environment = (await readFile(`/proc/${pid}/environ`, 'latin1')).split('\0');
      const value = (key: string) =>
        environment.find((each) => each.startsWith(`${key}=`))?.slice(key.length + 1);
      // Our own agent for services gives them a name that says no more than that.
      const name = value('OCF_RESOURCE_INSTANCE') ?? value('HOLDFAST_RESOURCE');
      if (name?.replace(/:\d+$/, '') !== resource) continue;
      // The same path may be another file there.
      if (value('HOLDFAST_SOCKET') === socket && (await readlink(`/proc/${pid}/ns/mnt`)) === ownFiles)
        marked.push(pid);
    } catch {
      // It has ended meanwhile.
    }
  }
  return marked.filter((pid) => !isOperation(pid, parents));
}

/** Agents at work are children of the daemon's spawner; what they leave running is not. */
function isOperation(pid: number, parents: ReadonlyMap<number, number>): boolean {
  for (let each = parents.get(pid); each !== undefined && each > 1; each = parents.get(each))
    if (each === process.pid) return true;
  return false;
}
