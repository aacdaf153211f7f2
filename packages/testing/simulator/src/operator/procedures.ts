import {
  type ConfigurationDraft,
  clearMoves,
  commandTarget,
  preferNode,
  setManaged,
  setNodeSwitch,
  setResourceMaintenance,
} from '@holdfast/formats';
import type { RemoveMemberAnswer } from '@holdfast/protocol';
import { DATABASE } from '../workload/extras.ts';
import { renamedId, serviceOf } from '../world/service-name.ts';
import {
  allowStopOf,
  edit,
  forceSnapshot,
  idOf,
  load,
  ORIGIN,
  recordEvacuation,
  rejoin,
  sendRequest,
  setTicket,
  signalStop,
  startAndWait,
  startNode,
  stopDaemon,
  switchOff,
} from './commands.ts';
import { primitiveIds, servicesOfPrimitive } from './configured-services.ts';
import { drain } from './drain.ts';
import type { Episode, Procedure } from './episode.ts';
import type { ProcedureName } from './event-odds.ts';
import { MIGRATION_FAULTS } from './migration-faults.ts';
import { redefine } from './redefine.ts';
import { type Script, waitFor } from './script.ts';
import type { Site } from './site.ts';
import { drawTiming, FOREIGN_MACHINE, TICKET, TICKET_SERVICE } from './site-design.ts';
import { stopAll, stopAllWithAbsentNode } from './stop-all.ts';

/** A service, and a node that runs it or its promoted instance. */
interface Placement {
  readonly service: string;
  readonly host: string;
}

function drawPlacement(site: Site, except: readonly string[] = []): Placement {
  const configuration = site.configuration();
  const services = configuration ? primitiveIds(configuration).map(serviceOf) : [];
  // Favour the database, because the promoted role has the most failure modes.
  const weighted = services
    .filter((each) => !except.includes(each))
    .flatMap((each) => (each === DATABASE ? [each, each, each] : each));
  const service = weighted.length > 0 ? site.random.pick(weighted) : 'store';
  const hosts = site.hostsRunning(servicesOfPrimitive(service).at(-1) ?? service);
  return { service, host: site.random.pick(hosts.length > 0 ? hosts : site.hosts) };
}

function* editService(
  site: Site,
  description: string,
  service: string,
  change: (draft: ConfigurationDraft, id: string) => void,
): Script {
  yield* edit(site, `${description} ${service}`, (draft) => {
    const id = idOf(draft, service);
    if (id !== undefined) change(draft, id);
  });
}

function* rename(site: Site, episode: Episode, { service, host } = drawPlacement(site)): Script {
  allowStopOf(site, service);
  // Sometimes the owner is already lost.
  if (site.random.chance(0.4)) {
    yield* episode.faultPoint(host);
    yield 2000;
  }
  const version = site.random.integer(1, 1_000_000);
  yield* editService(site, 'rename', service, (draft, id) => {
    draft.rename(id, renamedId(id, version));
    if (site.random.chance(0.7)) redefine(draft, renamedId(id, version), site.plain, site.random);
  });
  yield* episode.faultPoint(host);
}

function* remove(site: Site, episode: Episode, { service, host } = drawPlacement(site)): Script {
  allowStopOf(site, service);
  yield* editService(site, 'delete', service, (draft, id) =>
    draft.delete([...new Set([commandTarget(draft, id), id])]),
  );
  yield* episode.faultPoint(host);
}

function* restore(site: Site, episode: Episode): Script {
  yield* episode.restore(site.random.pick(episode.versions));
  yield* episode.faultPoint(site.random.pick(site.hosts));
}

function* restartDaemons(site: Site, episode: Episode, hosts = site.random.shuffled(site.hosts)): Script {
  if (site.random.chance(0.7)) yield* forceSnapshot(site);
  for (const host of hosts) {
    yield* stopDaemon(site, host);
    yield site.random.integer(100, 1000);
    if (site.features.has('unequal timing')) site.world.timings.set(host, drawTiming(site.random));
    startNode(site, host);
    yield* episode.faultPoint(host);
    yield* startAndWait(site, host);
  }
}

function* shutdown(site: Site, episode: Episode): Script {
  const { host } = drawPlacement(site);
  site.stopMs.set(host, site.random.pick([300, 3000, 8000, 8000]));
  signalStop(site, host);
  yield site.random.pick([0, 200, 700, 700, 1200]);
  yield* episode.faultPoint(host);
  yield* stopDaemon(site, host);
  site.stopMs.delete(host);
  if (site.random.chance(0.5)) yield* startAndWait(site, host);
}

/** Simulates work on a node whose daemon is stopped while its services keep running. */
function* workWithoutDaemon(site: Site, episode: Episode, placement: Placement, end: () => Script): Script {
  const { random } = site;
  const { host } = placement;
  yield* stopDaemon(site, host);
  yield* episode.faultPoint(host);
  yield random.pick([500, 4000]);
  const change = random.pick(['rename', 'rename', 'delete', 'delete', 'none'] as const);
  if (random.chance(change === 'delete' ? 0.85 : 0.15) && !site.isUp(host)) switchOff(site, host, 'repair');
  if (change !== 'none')
    yield* episode.perform(change, (change === 'rename' ? rename : remove)(site, episode, placement));
  if (random.chance(change === 'delete' ? 0.9 : 0.6)) {
    const others = site.hosts.filter((each) => each !== host);
    yield* episode.perform('rolling restart', restartDaemons(site, episode, others));
  }
  if (random.chance(0.5)) {
    yield* end();
    yield 2000;
  }
  // Sometimes leave the node down, so that the status must suggest what to do about its services.
  if (random.chance(change === 'delete' ? 0.05 : 0.2)) return;
  yield* startAndWait(site, host);
  if (change !== 'delete') return;
  yield* end();
  yield 1000;
  yield* episode.perform('rolling restart', restartDaemons(site, episode, [host]));
}

function maintenance(set: (site: Site, placement: Placement, on: boolean) => Script): Procedure {
  return function* (site, episode) {
    const placement = drawPlacement(site);
    const end = () => set(site, placement, false);
    yield* set(site, placement, true);
    yield 1000;
    if (site.random.chance(episode.hasFault ? 0.4 : 1))
      yield* workWithoutDaemon(site, episode, placement, end);
    yield* episode.awaitFault(placement.host);
    // Sometimes leave maintenance on, so that the operator must use the command that the status suggests.
    if (site.random.chance(0.6)) yield* end();
  };
}

function* standby(site: Site, episode: Episode): Script {
  const { host } = drawPlacement(site);
  recordEvacuation(site, host);
  yield* edit(site, `standby ${host}`, (draft) => setNodeSwitch(draft, host, 'standby', true));
  yield* episode.faultPoint(host);
  yield 2000;
}

function* move(
  site: Site,
  episode: Episode,
  { service, host } = drawPlacement(site, [DATABASE, 'worker', 'mount', 'share']),
): Script {
  const node = site.random.pick(site.hosts.filter((each) => each !== host));
  // The guest moves by live migration, which is no reason to stop it.
  if (service !== 'vm') allowStopOf(site, service);
  const top = (draft: ConfigurationDraft, id: string) => commandTarget(draft, id);
  yield* editService(site, `move to ${node}:`, service, (draft, id) =>
    preferNode(draft, top(draft, id), { node }),
  );
  if (service === 'vm') yield* waitFor(() => site.migration !== undefined, 1000);
  yield* episode.faultPoint(site.random.pick([host, host, node]));
  if (service === 'vm' && site.random.chance(0.4)) {
    // Change the request while the guest is being transferred.
    yield site.random.pick([500, 1900]);
    yield* editService(site, `move back to ${host}:`, service, (draft, id) =>
      preferNode(draft, id, { node: host }),
    );
  }
  yield 3000;
  yield* editService(site, 'clear', service, (draft, id) => clearMoves(draft, top(draft, id)));
}

function* migrate(site: Site, episode: Episode): Script {
  const [host] = site.hostsRunning('vm');
  site.migrationFault = site.random.pick(MIGRATION_FAULTS);
  site.world.note(`migration fault: ${site.migrationFault}`);
  if (host !== undefined) yield* move(site, episode, { service: 'vm', host });
  yield* waitFor(() => site.migration === undefined, 3000);
  site.migrationFault = 'none';
}

function* removeAndRejoin(site: Site, episode: Episode): Script {
  const { host: node } = drawPlacement(site);
  site.world.note(`operator: remove ${node}`);
  recordEvacuation(site, node);
  for (let attempt = 0; attempt < 20; attempt++) {
    const via = site.random.pick(site.hosts.filter((host) => host !== node));
    const response = yield* sendRequest(site, { kind: 'removeMember', node, origin: ORIGIN }, via);
    if (!response?.ok) return;
    if ((response.value as RemoveMemberAnswer).state === 'removed') {
      rejoin(site, node);
      yield* episode.faultPoint(via);
      return;
    }
    if (attempt === 0) yield* episode.faultPoint(node);
    yield 500;
  }
}

function pickTicketHost(site: Site): string {
  const hosts = site.hostsRunning(TICKET_SERVICE);
  return site.random.pick(hosts.length > 0 ? hosts : site.hosts);
}

function* revokeTicket(site: Site, episode: Episode): Script {
  const host = pickTicketHost(site);
  if (site.random.chance(0.6)) {
    yield* episode.faultPoint(host);
    yield 2000;
  }
  yield* setTicket(site, false);
  yield* episode.awaitFault(host);
}

/** Gives the ticket an expiry time, as booth does, and does not renew it. */
function* expireTicket(site: Site, episode: Episode): Script {
  const validMs = 6000;
  const host = pickTicketHost(site);
  site.world.note('operator: let the ticket expire');
  site.ticket = 'unknown';
  allowStopOf(site, TICKET_SERVICE);
  const change = { expires: String(Math.floor((site.world.host(host).wallMs() + validMs) / 1000)) };
  const expiresAtMs = site.nowMs + validMs;
  const response = yield* sendRequest(site, { kind: 'siteTicket', id: TICKET, change, origin: ORIGIN });
  yield 1500;
  const isKnownToAll = !site.causes.hasFaultyNode && site.hosts.every((each) => site.hasAuthority(each));
  if (response?.ok && isKnownToAll && site.ticket === 'unknown') site.ticketExpiresAtMs = expiresAtMs;
  yield* episode.faultPoint(host);
  yield validMs;
}

/** Stops every node in turn, and starts only some of them again. */
function* stopOneByOne(site: Site, episode: Episode): Script {
  for (const host of site.random.shuffled(site.hosts)) {
    signalStop(site, host);
    yield* episode.faultPoint(host);
    yield* stopDaemon(site, host);
    yield site.random.pick([0, 1000]);
  }
  const count = site.random.integer(1, site.hosts.length);
  for (const host of site.random.shuffled(site.hosts).slice(0, count)) startNode(site, host);
}

function* fenceNode(site: Site, episode: Episode): Script {
  const { host: node } = drawPlacement(site);
  site.world.note(`operator: fence ${node}`);
  site.causes.fenceRequests.add(node);
  site.noteFailure(node);
  yield* episode.faultPoint(site.random.pick(site.hosts));
  yield* sendRequest(site, { kind: 'fence', node, action: 'reboot', origin: ORIGIN });
}

/** Deploys a release of the group's last member that cannot start anywhere, until after the first start retry. */
function* badDeployment(site: Site, episode: Episode): Script {
  const [host] = site.hostsRunning('app');
  if (host === undefined) return;
  site.world.note('operator: deploy a release of app that cannot start');
  site.unstartable.add('app');
  site.causes.services.add('app');
  site.world.services.get(host)?.crash('app');
  yield 6000;
  yield* episode.faultPoint(host);
  yield 14_000;
  site.unstartable.delete('app');
}

/** Makes a service fail so that its node must be fenced: by `on-fail=fence`, or because it cannot be stopped. */
function* fatalFailure(site: Site, episode: Episode): Script {
  const { world } = site;
  const [host] = site.hostsRunning('store');
  if (host === undefined) return;
  world.note(`store fails on ${host}, which must be fenced`);
  site.noteFailure(host);
  allowStopOf(site, 'store');
  if (site.features.has('on-fail=fence')) world.services.get(host)?.crash('store');
  else site.hung.set(host, 'store');
  const { boots } = world.host(host);
  if (site.random.chance(0.5)) yield* episode.faultPoint(host);
  const isRecovered = () => {
    if (world.host(host).boots > boots) return site.hostsRunning('store').length > 0;
    // An action by hand may restart the service before a monitor has seen the failure, which must then recur.
    if (site.features.has('on-fail=fence') && mustRecover()) world.services.get(host)?.crash('store');
    return false;
  };
  // One of two nodes without a working tiebreaker is not reset, because the other would lose quorum.
  const keepsQuorum = world.design.shape !== 'pair' && !site.features.has('non-atomic store');
  const mustRecover = () => episode.isUndisturbed && keepsQuorum;
  if (!(yield* waitFor(isRecovered, mustRecover() ? 120_000 : 20_000)) && mustRecover())
    world.checkers.report(
      'L1-settles',
      `${host} was not reset, or store was not recovered, after a fatal failure`,
    );
  site.hung.delete(host);
}

/** Configures a Pacemaker Remote node. The cluster may reject it, but must not fence that machine. */
function* addRemoteNode(site: Site, episode: Episode): Script {
  const text = `primitive ${FOREIGN_MACHINE} ocf:pacemaker:remote params server=192.0.2.1`;
  yield* edit(site, 'configure a remote node', load(text));
  yield* episode.faultPoint(site.random.pick(site.hosts));
  yield 1000;
  yield* edit(site, 'delete the remote node', (draft) => {
    if (draft.find(FOREIGN_MACHINE)) draft.delete([FOREIGN_MACHINE]);
  });
}

export const PROCEDURES = {
  'cluster maintenance': maintenance(function* (site, _placement, on) {
    yield* edit(site, `maintenance ${on ? 'on' : 'off'}`, load(`property maintenance-mode=${on}`));
  }),
  'node maintenance': maintenance(function* (site, { host }, on) {
    yield* edit(site, `node ${on ? 'maintenance' : 'ready'} ${host}`, (draft) =>
      setNodeSwitch(draft, host, 'maintenance', on),
    );
  }),
  'resource maintenance': maintenance((site, { service }, on) =>
    editService(site, `maintenance ${on ? 'on' : 'off'} for`, service, (draft, id) =>
      setResourceMaintenance(draft, id, on),
    ),
  ),
  unmanage: maintenance((site, { service }, on) =>
    editService(site, on ? 'unmanage' : 'manage', service, (draft, id) => setManaged(draft, id, !on)),
  ),
  shutdown,
  'rolling restart': restartDaemons,
  rename,
  delete: remove,
  restore,
  standby,
  move,
  'live migration': migrate,
  'remove and rejoin': removeAndRejoin,
  'ticket revocation': revokeTicket,
  'ticket expiry': expireTicket,
  'stop --all': stopAll,
  'stop --all, node absent': stopAllWithAbsentNode,
  'stop one by one': stopOneByOne,
  'node fence': fenceNode,
  'bad deployment': badDeployment,
  'fatal failure': fatalFailure,
  'remote node': addRemoteNode,
  drain,
} as const satisfies Record<ProcedureName, Procedure>;
