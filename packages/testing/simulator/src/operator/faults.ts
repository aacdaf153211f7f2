import { HEALTHY_FENCING } from '../world/fence-device.ts';
import { startNode, switchOff } from './commands.ts';
import type { FaultName } from './event-odds.ts';
import { type Script, waitFor } from './script.ts';
import type { Site } from './site.ts';

/** A fault that affects one node and heals by itself, except that a powered-off machine may stay off. */
type Fault = (site: Site, host: string) => Script;

function setLinks(site: Site, side: readonly string[], cut: boolean): void {
  const { world } = site;
  world.observeQuorum();
  for (const from of side) {
    for (const to of site.hosts.filter((host) => !side.includes(host))) {
      world.network.setCut(from, to, 0, cut);
      world.network.setCut(to, from, 0, cut);
    }
  }
  world.observeQuorum();
  site.observe();
}

function* cut(site: Site, host: string, lastsMs = site.random.pick([1500, 6000, 12_000, 25_000])): Script {
  const others = site.hosts.filter((each) => each !== host);
  const side = site.hosts.length > 3 && site.random.chance(0.5) ? [host, site.random.pick(others)] : [host];
  setLinks(site, side, true);
  yield lastsMs;
  setLinks(site, side, false);
}

/** Cuts a node off until it has been fenced. With unequal timing, takes a node with the longest lease. */
function* longCut(site: Site, exposed: string): Script {
  const detectionMs = (host: string) => site.world.timings.get(host)?.detectionTimeoutMs ?? 0;
  const host = site.hosts.reduce(
    (one, other) => (detectionMs(other) > detectionMs(one) ? other : one),
    exposed,
  );
  const { confirmations } = site.world.checkers;
  const before = confirmations.confirmations;
  setLinks(site, [host], true);
  yield* waitFor(() => confirmations.confirmations > before, 12 * site.slowestDetectionMs);
  yield 2000;
  setLinks(site, [host], false);
}

/** Separates all nodes, and kills one daemon, which restarts without quorum. */
function* restartWithoutQuorum(site: Site, host: string): Script {
  for (const each of site.hosts) setLinks(site, [each], true);
  yield site.random.pick([0, 2500]);
  yield* crash(site, host);
  yield 20_000;
  for (const each of site.hosts) setLinks(site, [each], false);
}

/** Restarts the network switch, so that all nodes lose contact for a few seconds. */
function* switchRestart(site: Site): Script {
  for (const host of site.hosts) setLinks(site, [host], true);
  yield site.random.pick([2200, 2500, 3000, 8000]);
  for (const host of site.hosts) setLinks(site, [host], false);
}

function* powerLoss(site: Site, host: string): Script {
  switchOff(site, host, 'power loss');
  yield site.random.integer(2000, 12_000);
  if (site.random.chance(0.5)) startNode(site, host);
}

function* crash(site: Site, host: string): Script {
  if (site.isUp(host)) site.noteFailure(host);
  site.world.host(host).terminateDaemon('killed', false);
  site.observe();
  yield site.random.pick([200, 2000, 8000]);
  site.world.startDaemon(host);
}

function* pause(site: Site, host: string): Script {
  const machine = site.world.host(host);
  if (!machine.node) return;
  site.noteFailure(host);
  site.world.observeQuorum();
  machine.pause();
  site.observe();
  yield site.random.pick([1500, 2500, 5000]);
  machine.resume();
}

function* blackout(site: Site): Script {
  for (const host of site.hosts) switchOff(site, host, 'the site loses power');
  yield 2000;
  for (const host of site.random.shuffled(site.hosts)) {
    if (site.random.chance(0.85)) startNode(site, host);
    yield site.random.integer(0, 2000);
  }
}

function* serviceCrash(site: Site, host: string): Script {
  const services = site.servicesOn(host).filter((service) => !service.startsWith('db'));
  if (services.length === 0) return;
  const service = site.random.pick(services);
  site.causes.services.add(service);
  if (service === 'store' && site.features.has('on-fail=fence')) site.noteFailure(host);
  site.world.services.get(host)?.crash(service);
  site.observe();
  yield 1000;
}

/** Fails both the fence device and a node, so that only an operator can confirm that the node is off. */
function* fencingOutage(site: Site, host: string): Script {
  site.causes.arbiterFailed = true;
  site.world.fencing.faults = { ...HEALTHY_FENCING, failure: 1 };
  if (site.random.chance(0.5)) yield* cut(site, host);
  else switchOff(site, host, 'power loss');
  yield 2000;
}

/** Stalls the object store during a tie, so that it then handles both nodes' requests concurrently. */
function* storeStall(site: Site, host: string): Script {
  site.causes.arbiterFailed = true;
  const store = site.world.objects;
  if (!store) return;
  store.stalledUntilMs = site.nowMs + site.random.integer(3000, 7000);
  if (site.features.has('non-atomic store')) store.isAtomic = false;
  yield* cut(site, host, 20_000);
}

/** Lets one node win a tie, deletes the witness object, then boots the loser while it cannot reach the winner. */
function* objectDeletion(site: Site, host: string): Script {
  switchOff(site, host, 'power loss');
  setLinks(site, [host], true);
  yield* waitFor(() => site.hosts.some((each) => site.hasAuthority(each)), 5000, 2500);
  yield site.random.integer(3000, 10_000);
  site.world.note('fault: a lifecycle rule deletes the witness objects');
  site.world.objects?.deleteAll();
  startNode(site, host);
  yield 35_000;
  setLinks(site, [host], false);
}

export const FAULTS = {
  'link cut': cut,
  'long cut': longCut,
  'restart without quorum': restartWithoutQuorum,
  'switch restart': switchRestart,
  'power loss': powerLoss,
  'daemon crash': crash,
  'daemon pause': pause,
  blackout,
  'service crash': serviceCrash,
  'fencing outage': fencingOutage,
  'store stall': storeStall,
  'object deletion': objectDeletion,
} as const satisfies Record<FaultName, Fault>;
