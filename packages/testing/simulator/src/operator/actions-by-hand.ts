import { commandTarget, preferNode, setResourceMaintenance, setResourceValue } from '@holdfast/formats';
import { OCF, resourceIdOf } from '@holdfast/model';
import type { AgentRun } from '@holdfast/ports';
import { DATABASE } from '../workload/extras.ts';
import { serviceOf } from '../world/service-name.ts';
import { allowStopOf, edit, idOf, sendRequest } from './commands.ts';
import { primitiveIds } from './configured-services.ts';
import { type Script, spawn, waitFor } from './script.ts';
import type { Site } from './site.ts';
import { TICKET_SERVICE } from './site-design.ts';

const ACTIONS = ['reload', 'reload', 'reload', 'setup', 'start', 'stop', 'promote', 'demote'] as const;
const TRANSITION_STEPS = /^(start|stop|promote|demote|migrate_to|migrate_from|reload-agent)$/;
/** Rounds of actions before the episode, so that it finds what they leave behind. */
const PRELUDE_ROUNDS = 4;
const TIMEOUT_MS = 10_000;
/** Each stop by hand causes a transition, which attracts further actions. */
const MAX_AIMED = 40;

/**
 * Runs an episode while a second operator acts on single instances, as `resource reload`, the `db` commands and
 * `crm_resource --force-start` do. Half of the actions come at random times, and the others in the middle of a step of
 * a transition. The operator also changes a reloadable parameter of the database, and moves its primary.
 */
export function* withActionsByHand(site: Site, episode: Script): Script {
  const { world, random } = site;
  const running: { readonly isDone: () => boolean }[] = [];
  let aimed = 0;
  let isOver = false;
  site.onAgentRun = (host, { operation, resource, isWatched }: AgentRun) => {
    if (isWatched || !TRANSITION_STEPS.test(operation) || !random.chance(0.3) || aimed++ >= MAX_AIMED) return;
    const target = random.chance(0.7) ? host : random.pick(site.hosts);
    running.push(spawn(world.queue, act(site, target, resource, random.pick([0, 5, 30, 200]))));
  };
  const promotionCode = random.pick([OCF.ok, OCF.degraded]);
  for (const services of world.services.values()) services.promotionCode = promotionCode;
  function* atRandom(): Script {
    while (!isOver) {
      const isOfDatabase = site.features.has('promotable') && random.chance(0.6);
      running.push(spawn(world.queue, isOfDatabase ? changeDatabase(site) : actAnywhere(site)));
      yield random.integer(100, 2000);
    }
  }
  spawn(world.queue, atRandom());
  for (let round = 0; round < PRELUDE_ROUNDS; round++) {
    yield random.integer(2000, 6000);
    if (site.features.has('promotable')) yield* pauseMonitors(site);
  }
  yield* episode;
  isOver = true;
  site.onAgentRun = undefined;
  for (const { isDone } of running) yield* waitFor(isDone, 6 * TIMEOUT_MS);
}

function* actAnywhere(site: Site): Script {
  const host = site.random.pick(site.hosts);
  const configuration = site.configurationOf(host);
  const ids = configuration ? primitiveIds(configuration) : [];
  if (ids.length === 0) return;
  const id = site.random.pick(ids);
  yield* act(site, host, serviceOf(id) === 'worker' ? `${id}:${site.random.integer(0, 1)}` : id, 0);
}

function* act(site: Site, host: string, id: string, delayMs: number): Script {
  const action = site.random.pick(ACTIONS);
  const service = serviceOf(resourceIdOf(id));
  if (!primitiveIds(site.plain).includes(service)) return;
  if ((action === 'promote' || action === 'demote') && service !== DATABASE) return;
  // A start by hand ignores tickets, as it does all constraints.
  if (action === 'start' && service === TICKET_SERVICE) return;
  yield delayMs;
  if (action !== 'reload' && action !== 'setup') allowStopOf(site, service);
  site.world.note(`operator: ${action} ${id} on ${host} by hand`);
  const type = service === DATABASE ? 'Stateful' : 'Dummy';
  const resource = { id, class: 'ocf', provider: 'pacemaker', type };
  const attributes = { state: service };
  yield* sendRequest(
    site,
    { kind: 'resourceAction', action, resource, attributes, timeoutMs: TIMEOUT_MS },
    host,
  );
}

function* changeDatabase(site: Site): Script {
  const { random } = site;
  allowStopOf(site, DATABASE);
  const level = String(random.integer(1, 1_000_000));
  const node = random.chance(0.5) ? random.pick(site.hosts) : undefined;
  const description = node ? `move the primary to ${node}` : `set the level of the database to ${level}`;
  yield* edit(site, description, (draft) => {
    const id = idOf(draft, DATABASE);
    if (id === undefined) return;
    if (node) preferNode(draft, commandTarget(draft, id), { node, role: 'Promoted' });
    else setResourceValue(draft, id, 'params', 'level', level);
  });
}

/** Puts the database in maintenance for a moment. Without its monitors, the roles rest on the other records. */
function* pauseMonitors(site: Site): Script {
  for (const isOn of [true, false]) {
    yield* edit(site, `maintenance of the database ${isOn ? 'on' : 'off'}`, (draft) => {
      const id = idOf(draft, DATABASE);
      if (id !== undefined) setResourceMaintenance(draft, id, isOn);
    });
    yield site.random.integer(500, 3000);
  }
}
