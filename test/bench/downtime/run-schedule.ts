// Takes one product through a schedule, and records what each event cost.
import { pause, until } from '../../harness/timing.ts';
import { applyEvent } from './events.ts';
import type { Host, Hosts } from './hosts.ts';
import { OutsideClient, REQUEST_LIMIT_MS } from './outside-client.ts';
import type { Product } from './products.ts';
import type { Event, ScheduledEvent } from './schedule.ts';

export interface Cost {
  readonly downtimeMs: number;
  /** The failed requests on new connections, and on those that are kept open. */
  readonly failedNew: number;
  readonly failedKept: number;
  readonly healthyResets: number;
  readonly twoHoldersMs: number;
  /** 1 if the cluster did not recover by itself. */
  readonly persons: number;
}

export interface Outcome extends Cost {
  readonly event: Event;
  readonly hosts: readonly string[];
  readonly beganAt: string;
  /** How long the fault or the operation really took. */
  readonly lastedMs: number;
}

/** A cluster has recovered once it has been whole, and has served with one holder, for this long. */
const STEADY_MS = 3000;
/** An event is watched for longer than a monitor interval, and than the time that any product takes to lose a node. */
const MIN_WATCH_MS = 12_000;
/** A person steps in if the cluster has not recovered this long after the end of a fault. */
const PATIENCE_MS = 60_000;
const SILENCE_SECONDS = [0.5, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10];

/** A product on its hosts, as a client sees it. */
class Installation {
  readonly hosts: Hosts;
  readonly product: Product;
  readonly client: OutsideClient;
  needsPerson = false;

  constructor(hosts: Hosts, product: Product, client: OutsideClient) {
    this.hosts = hosts;
    this.product = product;
    this.client = client;
  }

  readonly recovers = async (): Promise<boolean> => {
    const endMs = Date.now() + PATIENCE_MS;
    let sinceMs = Date.now();
    while (!this.needsPerson) {
      await pause(1000);
      // A cluster that does not answer has not been shown to have recovered.
      if (!(await this.#isSound().catch(() => false))) sinceMs = Date.now();
      if (Date.now() - sinceMs >= STEADY_MS) return true;
      this.needsPerson = sinceMs > endMs;
    }
    return false;
  };

  async servesWithin(limitMs: number): Promise<void> {
    const endMs = Date.now() + limitMs;
    await pause(STEADY_MS);
    // A client that was stalled has not shown that it is served. If it has exited, the measurement of the event fails.
    while (Date.now() < endMs && !(await this.#serves().catch(() => false))) await pause(500);
  }

  /** Does what a person would, from the mildest remedy to the most drastic. */
  async repair(): Promise<void> {
    const { hosts, product } = this;
    const remedies = [
      (host: Host) =>
        hosts.isUp(host)
          ? host.type(`${product.restart}; ${product.cleanUp}`).catch(String)
          : hosts.pressReset(host),
      (host: Host) => hosts.pressReset(host),
    ];
    for (const remedy of remedies) {
      this.needsPerson = false;
      await Promise.all(hosts.machines.map(remedy));
      if (await this.recovers()) return;
    }
    throw new Error('the cluster has not recovered after a reset of all hosts');
  }

  async #serves(): Promise<boolean> {
    const { client } = this;
    const toMs = Date.now() - REQUEST_LIMIT_MS;
    const fromMs = toMs - 1000;
    return client.downtimeMs(fromMs, toMs) + client.twoHoldersMs(fromMs, Date.now()) === 0;
  }

  async #isSound(): Promise<boolean> {
    const { hosts, product } = this;
    const areUp = hosts.machines.every((host) => hosts.isUp(host)) && hosts.areWatchdogsArmed;
    return areUp && (await this.#serves()) && product.isWhole(hosts);
  }
}

/** Returns the host that loses power or hangs in an event. A reset of any other hits a healthy node. */
function deadHostOf(event: Event, [target]: readonly Host[], idle: Host): Host | undefined {
  if (event.kind === 'double fault') return event.fault === 'power loss' ? target : idle;
  return ['power loss', 'hang', 'power loss with BMC', 'slow device'].includes(event.kind)
    ? target
    : undefined;
}

async function measure(site: Installation, { event, delayMs, choice }: ScheduledEvent): Promise<Outcome> {
  const { hosts, client } = site;
  const beganMs = Date.now();
  await pause(delayMs);
  const others = hosts.machines.filter(({ name }) => name !== client.holder);
  const idle = others[choice % others.length] as Host;
  const targets = {
    all: hosts.machines,
    active: [hosts.machine(client.holder ?? '')],
    idle: [idle],
  }[event.target];
  await applyEvent(site, event, targets, idle);
  const lastedMs = Date.now() - beganMs - delayMs;
  await pause(Math.max(0, beganMs + delayMs + MIN_WATCH_MS - STEADY_MS - Date.now()));
  await site.recovers();
  const endedMs = Date.now();
  await pause(REQUEST_LIMIT_MS + 100);
  const names = targets.map(({ name }) => name);
  const dead = deadHostOf(event, targets, idle);
  const resets = [
    ...hosts.power.executed.filter(({ machine }) => machine !== dead?.name),
    ...(event.kind === 'rolling reboot' ? [] : hosts.reboots),
  ];
  return {
    event,
    hosts: names,
    beganAt: new Date(beganMs + delayMs).toISOString(),
    lastedMs,
    downtimeMs: client.downtimeMs(beganMs, endedMs),
    failedNew: client.failedRequests('new', beganMs, endedMs),
    failedKept: client.failedRequests('kept', beganMs, endedMs),
    // A host that resets itself is usually fenced as well.
    healthyResets: new Set(resets.filter(({ atMs }) => atMs >= beganMs).map(({ machine }) => machine)).size,
    twoHoldersMs: client.twoHoldersMs(beganMs, endedMs),
    persons: Number(site.needsPerson),
  };
}

/** Returns the longest cut of the active host from its peers that has no effect, in seconds. */
async function toleratedSilence(site: Installation): Promise<number> {
  let tolerated = 0;
  for (const seconds of SILENCE_SECONDS) {
    const event = { kind: 'short cut', target: 'active', from: 'peers', seconds } as const;
    const cost = await measure(site, { event, delayMs: 0, choice: 0 });
    if (cost.downtimeMs + cost.healthyResets + cost.twoHoldersMs + cost.persons > 0) break;
    tolerated = seconds;
  }
  return tolerated;
}

/** Sets a product up on booted hosts, and reports each event. Returns the tolerated silence if `isWhole`. */
export async function runSchedule(
  hosts: Hosts,
  product: Product,
  { schedule, isWhole }: { schedule: readonly ScheduledEvent[]; isWhole: boolean },
  onOutcome: (outcome: Outcome) => void,
): Promise<number | undefined> {
  const client = await OutsideClient.start(hosts.network);
  try {
    await product.setUp(hosts);
    await until('the first start of the service', 180_000, () => product.isWhole(hosts));
    const site = new Installation(hosts, product, client);
    if (!(await site.recovers())) throw new Error('the service has not started');
    for (const scheduled of schedule) {
      onOutcome(await measure(site, scheduled));
      if (site.needsPerson) await site.repair();
    }
    return isWhole ? await toleratedSilence(site) : undefined;
  } finally {
    client.stop();
  }
}
