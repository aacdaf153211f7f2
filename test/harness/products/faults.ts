// Faults that should cost a cluster nothing, and the trial that applies one and reports what it cost.
import { randomBytes, randomInt } from 'node:crypto';
import { viewSince } from '../clients/client-view.ts';
import type { Machine } from '../namespaces/machine.ts';
import { freeze } from '../rack/freeze.ts';
import { CLIENT_ADDRESS, type Switch } from '../rack/switch.ts';
import { pause, until } from '../timing.ts';
import type { HoldfastCluster } from './holdfast-cluster.ts';
import type { ResourceCluster, Setup } from './product-cluster.ts';

const DEFAULTS = { vip: 'IPaddr2', dummies: 0, fencing: true } as const;
const DEVICE = { deviceAddress: CLIENT_ADDRESS };

/** The clusters that are compared. All have their product's shipped timing. */
export const SETUPS = {
  holdfast: {
    '3 nodes': { ...DEFAULTS, nodes: 3, holdfast: DEVICE },
    '2 nodes': { ...DEFAULTS, nodes: 2, holdfast: DEVICE },
    '3 nodes, watchdogs only': { ...DEFAULTS, nodes: 3, fencing: false, holdfast: { watchdogs: true } },
    '2 nodes, also watchdogs': { ...DEFAULTS, nodes: 2, holdfast: { ...DEVICE, watchdogs: true } },
  },
  // The load of the shared host must not throttle a node.
  pacemaker: {
    '3 nodes': { ...DEFAULTS, nodes: 3, unthrottled: true },
    '2 nodes': { ...DEFAULTS, nodes: 2, unthrottled: true },
  },
} satisfies Record<string, Record<string, Setup>>;

/** The node that a fault hits. An active node has the virtual IP. */
export type Target = 'active leader' | 'active follower' | 'idle leader';

export interface Fault {
  readonly durationMs: number;
  /** @default all */
  readonly targets?: readonly Target[];
  /** @default 2 */
  readonly minNodes?: number;
  /** The target cannot reply to clients while the fault lasts. */
  readonly freezes?: boolean;
  /** The outcome depends on the exact duration. */
  readonly isTimed?: boolean;
  /** A product may adapt to the fault, so that only a new cluster meets it again. */
  readonly isRemembered?: boolean;
  /** Returns the function that ends the fault. `peer` is the leader, or a follower if the leader is the target. */
  begin(cluster: ResourceCluster, node: Machine, peer: Machine): Promise<() => Promise<unknown>>;
}

/**
 * Makes the switch drop the frames that match any of these nftables expressions. Unlike a change of its ports, this
 * does not wait for the kernel's network lock, which other clusters can hold for seconds.
 */
export async function drop(
  { network }: { network: Switch },
  ...matches: string[]
): Promise<(options?: { mayDropNothing: boolean }) => Promise<void>> {
  const rules = matches.map((match) => `${match} counter drop;`).join(' ');
  const chains = ['forward', 'input'].map(
    (hook) => `chain ${hook} { type filter hook ${hook} priority 0; ${rules} };`,
  );
  await network.run('nft', `table bridge fault { ${chains.join(' ')} }`);
  return async (options) => {
    const counters = await network.run('nft', 'list table bridge fault');
    await network.run('nft', 'delete table bridge fault');
    if (!options?.mayDropNothing && !/packets [1-9]/.test(counters))
      throw new Error('the fault has dropped nothing');
  };
}

const bothWays = (match: string) => [`iifname ${match}`, `oifname ${match}`];
const port = ({ name }: Machine) => `"${name}-link0"`;
const anyPort = ({ machines }: ResourceCluster) => `iifname { ${machines.map(port).join(', ')} }`;

/** Whether a host still is in the boot that it was in when this was called. */
function sameBoot(node: Machine): () => boolean {
  const { pid } = node;
  return () => node.poweredOn && node.pid === pid;
}

function paused(durationMs: number): Fault {
  return {
    durationMs,
    isTimed: true,
    freezes: true,
    async begin(cluster, node) {
      const isUp = sameBoot(node);
      freeze(node.pid);
      const end = await drop(cluster, ...bothWays(`"${node.name}-*"`));
      return () => end().finally(() => isUp() && freeze(node.pid, 'SIGCONT'));
    },
  };
}

function cut(durationMs: number): Fault {
  return { durationMs, isTimed: true, begin: (cluster, node) => drop(cluster, ...bothWays(port(node))) };
}

/** Admits every new flow, but no TCP packet of an unknown one. A new zone has an empty table of connections. */
export function strictFirewall(zone: number): string {
  const chains = [
    ...['prerouting', 'output'].map((hook) => `hook ${hook} priority raw; ct zone set ${zone}`),
    ...['input', 'output'].map((hook) => `hook ${hook} priority 0; ct state invalid drop`),
  ].map((chain, at) => `chain c${at} { type filter ${chain}; };`);
  return `sysctl -w net.netfilter.nf_conntrack_tcp_loose=0 && nft 'table ip wall { ${chains.join(' ')} }'`;
}

const ACTIVE = { targets: ['active leader', 'active follower'] } as const;

export const FAULTS = {
  'Pause, 1 s': { ...paused(1000), ...ACTIVE },
  'Pause, 2 s': { ...paused(2000), ...ACTIVE },
  'Pause, 5 s': paused(5000),
  'Cut, 1 s': { ...cut(1000), ...ACTIVE },
  'Cut, 2 s': { ...cut(2000), ...ACTIVE },
  'Cut, 5 s': cut(5000),
  'Whole network cut, 5 s': {
    durationMs: 5000,
    isTimed: true,
    ...ACTIVE,
    begin: (cluster) => drop(cluster, anyPort(cluster)),
  },
  'Daemon killed and restarted': {
    // RestartSec of holdfastd.service and of pacemaker.service, which requires corosync.service.
    durationMs: 1000,
    async begin(cluster, node) {
      const isUp = sameBoot(node);
      await cluster.killDaemon(node);
      // Pacemaker's start waits for Corosync, and fails if the host is fenced meanwhile.
      return async () => isUp() && cluster.launch(node).catch(() => undefined);
    },
  },
  'Firewall loses its state': {
    durationMs: 15_000,
    async begin(_, node) {
      const isUp = sameBoot(node);
      await node.script(strictFirewall(randomInt(1, 65_536)));
      return async () => isUp() && node.exec('nft', 'delete table ip wall');
    },
  },
  'MTU black hole, 20 s': {
    isRemembered: true,
    durationMs: 20_000,
    async begin(cluster, node, peer) {
      const end = await drop(cluster, ...bothWays(`${port(node)} ip length > 1400`));
      // The change needs a large frame even if it is compressed, and need not succeed.
      cluster.write(peer, randomBytes(2000).toString('hex')).catch(() => undefined);
      return end;
    },
  },
  'Leader cut from one follower, 20 s': {
    durationMs: 20_000,
    minNodes: 3,
    ...ACTIVE,
    begin(cluster, node, peer) {
      const ends = `{ ${port(node)}, ${port(peer)} }`;
      return drop(cluster, `iifname ${ends} oifname ${ends}`);
    },
  },
} satisfies Record<string, Fault>;

export const LOSS = '20 % loss';
export const BAD_LINK = '20 % loss on one of two links';

/** Drops a fifth of the frames on the first link, in each direction between all nodes. */
export function loss(durationMs: number): Fault {
  return {
    durationMs,
    targets: ['active follower'],
    begin: (cluster) => drop(cluster, `${anyPort(cluster)} numgen random mod 100 < 20`),
  };
}

export function targetsOf(fault: Fault, { nodes }: Setup): readonly Target[] {
  if (nodes < (fault.minNodes ?? 2)) return [];
  return fault.targets ?? ['active leader', 'active follower', 'idle leader'];
}

/** Boots the hosts that are off, and waits until the cluster is idle with all nodes and the virtual IP. */
export async function recover(cluster: ResourceCluster, timeoutMs = 45_000): Promise<void> {
  const { machines, power, running, watcher } = cluster;
  await until('a whole cluster', timeoutMs, async () => {
    for (const node of machines) await cluster.boot(node);
    await cluster.settled(2000);
    return power.pending === 0 && running.size === machines.length && watcher.holders.size === 1;
  });
}

/** What a fault has cost. */
export interface Cost {
  /** The hosts that the fence device or a watchdog has reset. */
  readonly resets: readonly string[];
  /** The virtual IP was stopped or moved, or did not reply for a second while its host was not frozen. */
  readonly isInterrupted: boolean;
  /** The cluster did not become whole again. */
  readonly isStuck: boolean;
}

/** A silence that lasts this much longer than intended is not the fault that was to be tried. */
const OVERRUN_MS = 400;

export const NO_COST: Cost = { resets: [], isInterrupted: false, isStuck: false };

/**
 * Applies a fault until its time is over or a host is reset. It then watches until `watchMs` after its beginning, and
 * for at least 3 s. The default outlasts Corosync's token and consensus timeouts, and Holdfast's watchdogs.
 */
export async function trial(
  cluster: ResourceCluster,
  fault: Fault,
  target: Target,
  watchMs = 12_000,
): Promise<Cost> {
  const active = await cluster.placeOn(target === 'active leader' ? 'leader' : 'follower');
  const leader = await cluster.settled();
  const node = target === 'idle leader' ? leader : active;
  const peer = [leader, active, ...cluster.machines].find((each) => each !== node) as Machine;
  const observer = cluster.observer ?? cluster.observe();
  await until('a reply from the virtual IP', 30_000, () => observer.presentSilenceMs() < 200);
  // The fault begins at a random point between two heartbeats.
  await pause(Math.random() * 1000);
  const beganMs = Date.now();
  const resets = () =>
    cluster.power.executed.filter(({ atMs }) => atMs >= beganMs).map(({ machine }) => machine);
  const watchUntil = async (endMs: number) => {
    for (let leftMs = endMs - Date.now(); leftMs > 0 && resets().length === 0; leftMs = endMs - Date.now())
      await pause(Math.min(200, leftMs));
  };
  const end = await fault.begin(cluster, node, peer);
  await watchUntil(beganMs + fault.durationMs);
  await end();
  const lastedMs = Date.now() - beganMs;
  const servingMs = fault.freezes && node === active ? Date.now() : beganMs;
  await watchUntil(Math.max(beganMs + watchMs, Date.now() + 3000));
  const isStuck = await recover(cluster).then(
    () => false,
    () => true,
  );
  const hasMoved = cluster.watcher.events.some(({ atMs }) => atMs >= beganMs);
  const isInterrupted = hasMoved || viewSince(observer, servingMs).awayMs > 0;
  if (fault.isTimed && lastedMs > fault.durationMs + OVERRUN_MS && (isInterrupted || resets().length > 0))
    throw new Error(`the host was too busy to end the fault in time: it lasted ${lastedMs} ms`);
  return { resets: resets(), isInterrupted, isStuck };
}

/** Counts how often a node has logged the end of its lease. */
export function expiredLeases(cluster: HoldfastCluster, sinceMs: number): number {
  return cluster.records('lifecycle', sinceMs).filter(({ to }) => to === 'lostQuorum').length;
}
