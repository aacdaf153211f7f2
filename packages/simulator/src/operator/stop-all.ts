import type { StatusReport } from '@holdfast/protocol';
import { ORIGIN, pickOperatorNode, sendRequest, startNode, stopDaemon } from './commands.ts';
import type { Episode } from './episode.ts';
import { type Script, spawn, waitFor } from './script.ts';
import type { Site } from './site.ts';

const POLL_MS = 300;
const TIMEOUT_MS = 45_000;
/** How long the cluster is watched after its stop was reported. */
const WATCH_MS = 5000;

/** Waits as `cluster stop --all` does. After a reported success, nothing may run until a daemon is started. */
function* awaitShutdown(site: Site, host: string): Script {
  const { world } = site;
  const { generation } = world.host(host);
  const statuses: StatusReport[] = [];
  let configuration = site.configuration();
  for (let waitedMs = 0; world.host(host).generation === generation; waitedMs += POLL_MS) {
    if (waitedMs > TIMEOUT_MS) return;
    const status = site.statusOf(host);
    if (status) statuses.push(status);
    configuration = site.configuration();
    yield POLL_MS;
  }
  // The command dies with its host.
  if (!world.isOn(host) || site.isUp(host) || !site.verdicts.hasClusterStopped(statuses)) return;
  world.note(`operator on ${host}: the cluster has stopped`);
  const daemons = () => site.hosts.flatMap((each) => world.host(each).node ?? []);
  const remaining = daemons();
  for (let waitedMs = 0; waitedMs < WATCH_MS; waitedMs += POLL_MS) {
    if (daemons().some((each) => !remaining.includes(each))) return;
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
  const via = pickOperatorNode(site);
  const response = yield* sendRequest(site, { kind: 'stopAll', origin: ORIGIN }, via);
  const command =
    response?.ok && via !== undefined ? spawn(site.world.queue, awaitShutdown(site, via)) : undefined;
  yield site.random.integer(0, 1500);
  if (latecomer !== undefined) startNode(site, latecomer);
  yield* episode.faultPoint(leader ?? site.random.pick(site.hosts));
  if (command) yield* waitFor(command.isDone, 2 * TIMEOUT_MS);
  site.stopMs.clear();
  yield 1000;
  for (const host of site.random.shuffled(site.hosts)) {
    startNode(site, host);
    yield site.random.integer(0, 1500);
  }
}

/** Stops the cluster while one node is absent: lost to the episode's fault, or else stopped and about to return. */
export function* stopAllWithAbsentNode(site: Site, episode: Episode): Script {
  const host = site.random.pick(site.hosts);
  const isLost = episode.hasFault && site.random.chance(0.6);
  yield* isLost ? episode.faultPoint(host) : stopDaemon(site, host);
  yield 2500;
  yield* stopAll(site, episode, isLost ? undefined : host);
}
