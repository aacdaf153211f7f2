import type { DrainAnswer, DrainRequest } from '@holdfast/protocol';
import { ORIGIN, recordEvacuation, sendRequest, startAndWait, stopDaemon } from './commands.ts';
import type { Episode } from './episode.ts';
import type { Script } from './script.ts';
import type { Site } from './site.ts';

const TIMEOUT_MS = 20_000;
const POLL_MS = 500;
const POLLS = 30;

/** Runs `node drain` around a restart of the daemon. A drain that is left unfinished fails, and must be cleared. */
export function* drain(site: Site, episode: Episode): Script {
  const { world } = site;
  const host = site.random.pick(site.hosts);
  const id = `drain-${site.nowMs}`;
  function* send(step: DrainRequest['step']): Script<DrainAnswer['state'] | undefined> {
    const request = { kind: 'drain', step, id, timeoutMs: TIMEOUT_MS, origin: ORIGIN } as const;
    const response = yield* sendRequest(site, request, host);
    return response?.ok ? (response.value as DrainAnswer).state : undefined;
  }
  function* repeat(step: DrainRequest['step'], wanted: DrainAnswer['state']): Script<boolean> {
    for (let poll = 0; poll < POLLS; poll++) {
      recordEvacuation(site, host);
      const state = yield* send(step);
      if (state === wanted || state === 'failed' || state === 'refused') return state === wanted;
      yield POLL_MS;
    }
    return false;
  }
  world.note(`operator: drain ${host}`);
  // These runs compute no forecasts, but a drain needs one. The leader asks again only after a change.
  const { computeForecast } = world;
  world.computeForecast ??= () => [];
  yield* sendRequest(site, {
    kind: 'attribute',
    node: host,
    name: 'patched',
    value: id,
    lifetime: 'forever',
    origin: ORIGIN,
  });
  const mayRun = yield* repeat('acquire', 'running');
  world.computeForecast = computeForecast;
  yield* episode.faultPoint(site.random.pick([host, site.leader() ?? host]));
  if (!mayRun) {
    yield* send('cancel');
    return;
  }
  yield* stopDaemon(site, host);
  yield* startAndWait(site, host);
  if (site.random.chance(0.2)) yield* send('failed');
  else yield* repeat('exited', 'completed');
}
