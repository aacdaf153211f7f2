// Accounts for the CPU time and memory of each node's processes in a control group.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { until } from '../../harness/timing.ts';

const CGROUP_V1 = '/sys/fs/cgroup/cpuacct';
const IS_V1 = existsSync(CGROUP_V1);

function groupOf({ name, options }: Machine): string {
  return join(IS_V1 ? CGROUP_V1 : '/sys/fs/cgroup', `${basename(dirname(options.directory))}-${name}`);
}

/** Creates the node's control group, and returns the command prefix that runs a program in it. */
export function accounted(node: Machine): string[] {
  mkdirSync(groupOf(node), { recursive: true });
  return ['sh', '-c', 'echo 0 > "$0/cgroup.procs" && exec "$@"', groupOf(node)];
}

export async function removeGroup(node: Machine): Promise<void> {
  await until('an empty control group', 10_000, () => {
    if (existsSync(groupOf(node))) rmdirSync(groupOf(node));
    return true;
  });
}

/** Returns the CPU time of all processes of a node so far, including agents. */
export function cpuMs(node: Machine): number {
  const read = (name: string) => readFileSync(join(groupOf(node), name), 'utf8');
  return IS_V1
    ? Number(read('cpuacct.usage')) / 1e6
    : Number(/usage_usec (\d+)/.exec(read('cpu.stat'))?.[1]) / 1e3;
}

/** Leaves out the daemon's own CPU time, which does not depend on the agent. */
export function agentsCpuMs(node: Machine): number {
  const daemons = pidsOf(node).filter((pid) => fileOf(pid, 'cmdline').includes('holdfastd'));
  const threads = daemons.flatMap((pid) => readdirSync(`/proc/${pid}/task`).map((id) => `${pid}/task/${id}`));
  return threads.reduce(
    (rest, thread) => rest - Number.parseInt(fileOf(thread, 'schedstat'), 10) / 1e6,
    cpuMs(node),
  );
}

/** Returns the memory of a node's processes that is not from files. It is much quicker to read than `memoryMib`. */
export function privateMib(node: Machine): number {
  const kib = pidsOf(node).map((pid) => Number(/^RssAnon:\s+(\d+)/m.exec(fileOf(pid, 'status'))?.[1] ?? 0));
  return kib.reduce((sum, each) => sum + each, 0) / 1024;
}

function pidsOf(node: Machine): string[] {
  return readFileSync(join(groupOf(node), 'cgroup.procs'), 'utf8').match(/\d+/g) ?? [];
}

function fileOf(pid: string, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8');
  } catch {
    // The process has exited.
    return '';
  }
}

/**
 * Returns the memory that a node needs on a host of its own: each page of a file counts once, in full. PSS would divide
 * those pages among the nodes.
 */
export function memoryMib(node: Machine): number {
  const mapping = /^[0-9a-f]+-[0-9a-f]+ \S+ (\S+) \S+ (\d+).*?^Rss: +(\d+)/gms;
  const filesKib = new Map<string, number>();
  let anonymousKib = 0;
  for (const [, offset, inode, kib] of pidsOf(node).flatMap((pid) => [
    ...fileOf(pid, 'smaps').matchAll(mapping),
  ])) {
    const key = `${inode} ${offset}`;
    if (inode === '0') anonymousKib += Number(kib);
    else filesKib.set(key, Math.max(filesKib.get(key) ?? 0, Number(kib)));
  }
  return [...filesKib.values()].reduce((sum, kib) => sum + kib, anonymousKib) / 1024;
}
