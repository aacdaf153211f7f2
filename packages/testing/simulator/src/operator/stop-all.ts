import type { Configuration } from '@holdfast/model';
import type { ClusterNode } from '@holdfast/node';
import type { LogRecord } from '@holdfast/ports';
import { HEALTHY_FENCING } from '../world/fence-device.ts';
import { ORIGIN, pickOperatorNode, sendRequest, startNode, stopDaemon } from './commands.ts';
import type { Episode } from './episode.ts';
import { type Script, spawn, waitFor } from './script.ts';
import type { Site } from './site.ts';

const POLL_MS = 300;
const TIMEOUT_MS = 60_000;
/** How long the cluster is watched after its stop was reported. */
const WATCH_MS = 5000;

/** Runs `cluster stop --all` on a host, and checks the cluster if the command succeeds. */
function* runCommand(site: Site, host: string): Script {
  const { world } = site;
  const { generation } = world.host(host);
  let check: Script | undefined;
  const listener = (from: string, record: LogRecord) => {
    if (from === host && site.verdicts.hasClusterStopped(record))
      check = checkStopped(site, host, site.configuration(), daemonsOf(site));
  };
  world.logListeners.add(listener);
  const response = yield* sendRequest(site, { kind: 'stopAll', origin: ORIGIN }, host);
  if (response?.ok) yield* waitFor(() => world.host(host).generation !== generation, TIMEOUT_MS);
  world.logListeners.delete(listener);
  if (check) yield* check;
}

function daemonsOf({ hosts, world }: Site): ClusterNode[] {
  return hosts.flatMap((host) => world.host(host).node ?? []);
}

/** L7: once the cluster is reported as stopped, no managed service runs until a daemon is started. */
function* checkStopped(
  site: Site,
  host: string,
  configuration: Configuration | undefined,
  remaining: readonly ClusterNode[],
): Script {
  const { world } = site;
  world.note(`operator on ${host}: the cluster has stopped`);
  for (let waitedMs = 0; waitedMs < WATCH_MS; waitedMs += POLL_MS) {
    if (daemonsOf(site).some((each) => !remaining.includes(each))) return;
    for (const each of site.hosts) {
      const running = site.managedServicesOn(each, configuration);
      const text = `${each} ${waitedMs > 0 ? 'starts' : 'runs'} ${running.join()} after ${host} reported that the cluster has stopped`;
      world.checkers.expect(running.length === 0, 'L7-cluster-stop', text);
    }
    yield POLL_MS;
  }
}

/** Runs `cluster stop --all` and starts the cluster again. The daemon of `latecomer` is started during the stop. */
export function* stopAll(site: Site, episode: Episode, latecomer?: string): Script {
  site.world.note('operator: cluster stop --all');
  site.causes.affectsAll = true;
  const leader = site.leader();
  const slowMs = site.random.pick([300, 9000, 9000]);
  for (const host of site.hosts)
    site.stopMs.set(host, host === leader && site.random.chance(0.7) ? 30 : slowMs);
  const command = spawn(site.world.queue, runCommand(site, pickOperatorNode(site) ?? site.hosts[0]!));
  yield site.random.integer(0, 1500);
  if (latecomer !== undefined) startNode(site, latecomer);
  yield* episode.faultPoint(leader ?? site.random.pick(site.hosts));
  yield* waitFor(command.isDone, 2 * TIMEOUT_MS);
  site.stopMs.clear();
  yield 1000;
  for (const host of site.random.shuffled(site.hosts)) {
    startNode(site, host);
    yield site.random.integer(0, 1500);
  }
}

/** Stops the cluster while one node is absent: lost and impossible to fence, or stopped and about to return. */
export function* stopAllWithAbsentNode(site: Site, episode: Episode): Script {
  const { world } = site;
  const host = site.random.pick(site.hosts);
  const isLost = site.hosts.length > 2 && site.random.chance(0.6);
  if (isLost) {
    site.noteFailure(host);
    site.causes.arbiterFailed = true;
    world.fencing.faults = { ...HEALTHY_FENCING, failure: 1 };
    world.host(host).terminateDaemon('killed', false);
    site.observe();
  } else yield* stopDaemon(site, host);
  yield 2500;
  yield* stopAll(site, episode, isLost ? undefined : host);
}
