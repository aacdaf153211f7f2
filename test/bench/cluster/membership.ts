import { readFileSync } from 'node:fs';
import type { Machine } from '../../harness/namespaces/machine.ts';
import type { HoldfastCluster } from '../../harness/products/holdfast-cluster.ts';
import { COROSYNC_LOG } from '../../harness/products/pacemaker-cluster.ts';
import type { ProductCluster } from '../../harness/products/product-cluster.ts';

/** When the membership of a cluster changed. Times are epoch milliseconds, or undefined if it has not changed yet. */
export interface Membership {
  /** Returns the time at which the last of the daemons that were started together had loaded and was listening. */
  listeningMs(): number;
  /** Returns the time at which these nodes, which have just been started, were all members again. */
  joinedMs(nodes: readonly Machine[]): Promise<number | undefined>;
  lostMs(victim: Machine, sinceMs: number): number | undefined;
  losses(sinceMs: number): number;
}

export async function holdfastMembership(cluster: HoldfastCluster): Promise<Membership> {
  const online = async () => {
    const { nodes, leader } = await cluster.status();
    const members = nodes.filter(({ state }) => leader && state === 'online');
    return new Map(members.map(({ name, incarnation }) => [name, incarnation ?? 0]));
  };
  let known = await online();
  const voters = cluster.machines.slice(0, cluster.setup.holdfast?.voters);
  const losses = (sinceMs: number) => cluster.records('member-lost', sinceMs, voters);
  return {
    listeningMs: () => cluster.records('booted', cluster.launchedMs).at(-1)?.time ?? Number.NaN,
    // This polls the status, because an admission that is committed across a change of leader has no log record.
    async joinedMs(nodes) {
      const current = await online();
      if (!nodes.every(({ name }) => (current.get(name) ?? 0) > (known.get(name) ?? 0))) return undefined;
      known = new Map([...known, ...current]);
      return Date.now();
    },
    lostMs: (victim, sinceMs) => losses(sinceMs).find(({ node }) => node === victim.name)?.time,
    losses: (sinceMs) => losses(sinceMs).length,
  };
}

/** Returns the memberships that a node has installed. Corosync logs local times without a year. */
function installed(node: Machine, sinceMs: number): { atMs: number; size: number }[] {
  const log = readFileSync(`/proc/${node.pid}/root${COROSYNC_LOG}`, 'utf8');
  return [...log.matchAll(/^(\w+ +\d+) ([\d:.]+) .*\[QUORUM\] Members\[(\d+)\]/gm)]
    .map(([, day, time, size]) => ({
      atMs: Date.parse(`${day} ${new Date().getFullYear()} ${time}`),
      size: Number(size),
    }))
    .filter(({ atMs }) => atMs >= sinceMs);
}

export function corosyncMembership(cluster: ProductCluster): Membership {
  const count = cluster.machines.length;
  const completeMs = (size: number, sinceMs: number) => {
    const latest = [...cluster.running].map((node) => installed(node, sinceMs).at(-1));
    return latest.every((each) => each?.size === size)
      ? Math.max(...latest.map((each) => each?.atMs ?? 0))
      : undefined;
  };
  return {
    // A daemon installs a membership of its own as soon as it listens.
    listeningMs: () =>
      Math.max(...cluster.machines.map((node) => installed(node, cluster.launchedMs)[0]?.atMs ?? Number.NaN)),
    joinedMs: async () => completeMs(count, cluster.launchedMs),
    lostMs: (_, sinceMs) => completeMs(count - 1, sinceMs),
    losses(sinceMs) {
      // The scenario never restarts the second node, so its log is complete.
      const sizes = installed(cluster.machine('m2'), sinceMs).map(({ size }) => size);
      return sizes.reduce((sum, size, at) => sum + Math.max(0, (sizes[at - 1] ?? count) - size), 0);
    },
  };
}
