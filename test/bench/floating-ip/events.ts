import { join } from 'node:path';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { pause, until } from '../../harness/timing.ts';
import { CHECK_SECONDS, killWithChildren, NGINX_PID_FILE, type Pair } from './pairs.ts';

/** What one event cost, in milliseconds. */
export interface Cost {
  readonly outageMs: number;
  readonly twoHoldersMs: number;
  /** False if the outage or the overlap had not ended when the measurement gave up. */
  readonly isComplete: boolean;
}

interface Event {
  /** Brings about the state in which the event happens. It is not measured. */
  before?(pair: Pair, active: Machine, idle: Machine): Promise<void>;
  happen(pair: Pair, active: Machine, idle: Machine): Promise<unknown>;
  /** Whether the active node is off the client network afterwards, so that it does not count as a holder. */
  readonly removesActive?: true;
  /** Whether two holders may remain, because nothing is left that could remove the first one's address. */
  readonly mayKeepBoth?: true;
  readonly needsClusterLink?: true;
}

/** The networks in use. They are switched one after the other, and clients notice a change first. */
const NETWORKS = ['public', 'link0'] as const;
const REQUESTS_PER_SECOND = 100;
/** A longer time between two responses is an interruption. Shorter ones also occur on a busy host. */
const INTERRUPTION_MS = 100;
/** How long both products are left alone after a boot, and how long the service must be steady after an event. */
const QUIET_MS = 1500;
const GIVE_UP_MS = 20_000;

/** The time for which a fault lasts, and for which an event is watched at least. */
const watchMs = ({ setup }: Pair) => 3 * Math.max(setup.detectionMs ?? 0, CHECK_SECONDS * 1000);

export const EVENTS: Readonly<Record<string, Event>> = {
  'power-loss': { happen: (pair, active) => pair.powerOff(active), removesActive: true },
  hang: { happen: (pair, active) => pair.hang(active), removesActive: true },
  'killed-daemon': { happen: (pair, active) => pair.killDaemon(active), mayKeepBoth: true },
  'killed-nginx': { happen: (_, active) => killWithChildren(active, NGINX_PID_FILE) },
  'carrier-loss': {
    happen: (pair, active) => pair.network.run('ip', 'link', 'set', `${active.name}-public`, 'down'),
    removesActive: true,
  },
  'cut-link': {
    async happen(pair, active) {
      await pair.cut(active);
      await pause(watchMs(pair));
      await pair.heal(active);
    },
    needsClusterLink: true,
  },
  partition: { happen: (pair, active) => pair.cut(active, NETWORKS), removesActive: true },
  'partition-end': {
    async before(pair, active) {
      await pair.cut(active, NETWORKS);
      await pause(watchMs(pair) + Math.random() * 1000);
    },
    happen: (pair, active) => pair.heal(active, NETWORKS),
  },
  'boot-alone': {
    async before(pair) {
      for (const node of pair.machines) await pair.powerOff(node);
    },
    happen: (pair, _, idle) => pair.bootTogether([idle]),
  },
};

/** Reboots both nodes, so that no event inherits the failures of another, and measures one event. */
export async function measureEvent(pair: Pair, event: Event): Promise<Cost> {
  const [active, idle] = pair.machines as [Machine, Machine];
  const { holders } = pair.watcher;
  for (const node of pair.machines) await pair.powerOff(node);
  pair.usesClusterLink = event.needsClusterLink === true;
  await pair.bootTogether(pair.machines);
  await until('nginx on both nodes and the virtual IP on the first', 60_000, async () => {
    await pair.settled();
    for (const node of pair.machines) await node.exec('test', '-s', NGINX_PID_FILE);
    return holders.size === 1 && holders.has(active);
  });
  const responses: number[] = [];
  const program = join(import.meta.dirname, '../balancing/asking-client.ts');
  const args = [program, `http://${VIRTUAL_IP}/`, String(REQUESTS_PER_SECOND)];
  const client = pair.network.followClient(process.execPath, args, (line) => {
    const [startMs, durationMs, result] = line.split(' ');
    if (result === 'ok') responses.push(Number(startMs) + Number(durationMs));
  });
  try {
    // The event falls at a random point between two heartbeats and between two checks.
    await pause(QUIET_MS + Math.random() * CHECK_SECONDS * 1000);
    await until('a response', 10_000, () => responses.length > 0);
    await event.before?.(pair, active, idle);
    return await watchEvent(pair, event, responses);
  } finally {
    client.kill('SIGKILL');
  }
}

async function watchEvent(pair: Pair, event: Event, responses: readonly number[]): Promise<Cost> {
  const [active, idle] = pair.machines as [Machine, Machine];
  const { holders, events } = pair.watcher;
  const initial = new Set(holders);
  const eventMs = Date.now();
  await event.happen(pair, active, idle);
  // A boot counts from the start of the daemons.
  const beganMs = Math.max(eventMs, pair.launchedMs);
  await pause(Math.max(QUIET_MS, beganMs + watchMs(pair) - Date.now()));
  const isOver = () =>
    gapsBetween(responses, Date.now() - QUIET_MS, Date.now()).every((gapMs) => gapMs < 3 * INTERRUPTION_MS) &&
    Boolean(holders.size < 2 || event.removesActive || event.mayKeepBoth);
  const giveUpMs = Date.now() + GIVE_UP_MS;
  while (!isOver() && Date.now() < giveUpMs) await pause(100);
  const isComplete = isOver();
  const endedMs = Date.now();
  // Waits for the client's report of the last responses.
  await pause(INTERRUPTION_MS);
  const gaps = gapsBetween(responses, beganMs, endedMs);
  const interruptedMs = gaps
    .filter((gapMs) => gapMs > INTERRUPTION_MS)
    .reduce((sum, gapMs) => sum + gapMs, 0);
  let twoHoldersMs = 0;
  let previousMs = beganMs;
  for (const { atMs, node, kind } of events.filter(({ atMs }) => atMs >= eventMs && atMs <= endedMs)) {
    if (initial.size === 2) twoHoldersMs += atMs - previousMs;
    initial[kind === 'address-added' ? 'add' : 'delete'](node);
    previousMs = atMs;
  }
  if (initial.size === 2)
    twoHoldersMs += (event.mayKeepBoth ? beganMs + watchMs(pair) : endedMs) - previousMs;
  return {
    outageMs: Math.max(interruptedMs, ...gaps),
    twoHoldersMs: event.removesActive ? 0 : Math.max(0, twoHoldersMs),
    isComplete,
  };
}

/** Returns the lengths of the intervals into which the responses divide a period. */
function gapsBetween(responses: readonly number[], fromMs: number, toMs: number): number[] {
  const times = [...responses.filter((atMs) => atMs > fromMs && atMs < toMs).sort((a, b) => a - b), toMs];
  return times.map((atMs, at) => atMs - (times[at - 1] ?? fromMs));
}
