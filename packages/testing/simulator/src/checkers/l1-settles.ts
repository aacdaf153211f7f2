import { FLOATING } from '../workload/available-resources.ts';
import { PROMOTED_DATABASE } from '../workload/extras.ts';
import type { World } from '../world/world.ts';

/** The longest monitor interval plus the agent's run time, in milliseconds. */
const MONITORED_WITHIN_MS = 45_000;

/** L1: two minutes after the last fault and cleanup, there is one leader, and every resource runs once, monitored. */
export function checkSettled(world: World): void {
  const views = [...world.hosts.values()].map((host) => host.node?.inspect());
  const leaders = views.filter((view) => view?.role === 'leader');
  if (leaders.length !== 1) {
    world.checkers.report('L1-settles', `${leaders.length} leaders after two quiet minutes`);
    return;
  }
  const voters = [...world.design.roles.values()].filter(({ voter }) => voter).length;
  for (const host of world.hosts.values()) {
    const view = host.node?.inspect();
    const problem = !view
      ? 'has no daemon'
      : !view.authority
        ? 'has no authority'
        : view.voters.length !== voters
          ? `knows ${view.voters.length} voters of ${voters}`
          : undefined;
    if (problem) world.checkers.report('L1-settles', `${host.name} ${problem} after two quiet minutes`);
  }
  for (const [name, services] of world.services) {
    const hidden = services.hiddenResources();
    if (hidden.length === 0) continue;
    const text = `${name} still runs ${hidden.join()}, which an agent had said was stopped, though it was probed since`;
    world.checkers.report('L1-settles', text);
  }
  const once = world.extras.database ? [PROMOTED_DATABASE] : [];
  for (const resource of [...world.design.exclusive, ...once, ...(world.design.available ? FLOATING : [])]) {
    const hosts = world.checkers.exclusive.hostsOf(resource);
    if (hosts.length !== 1) {
      world.checkers.report(
        'L1-settles',
        `${resource} runs on ${hosts.length} hosts after two quiet minutes`,
      );
    }
    if (resource !== PROMOTED_DATABASE) for (const host of hosts) checkMonitored(world, host, resource);
  }
}

/** Checks that a running resource has had a recurring monitor recently on its host. */
export function checkMonitored({ services, queue, checkers }: World, host: string, resource: string): void {
  const sinceMs = queue.nowMs - (services.get(host)?.monitoredAtMs.get(resource) ?? 0);
  if (sinceMs <= MONITORED_WITHIN_MS) return;
  const text = `${resource} runs on ${host}, and nothing has watched it for ${Math.round(sinceMs / 1000)} s`;
  checkers.report('L1-settles', text);
}
