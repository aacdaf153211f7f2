import { countServices, headlineOf, problemsOf } from '@holdfast/health';
import {
  clusterWith,
  configure,
  forecastLoss,
  type InMemoryWorld,
  joinNonVoter,
  POWER,
  serviceOn,
} from '@holdfast/in-memory-cluster';
import type { StatusReport } from '@holdfast/protocol';
import { expect, test } from 'vitest';

function statusOf(world: InMemoryWorld, name = world.leader()?.name ?? ''): StatusReport {
  const status = world.host(name).node?.status();
  if (!status) throw new Error(`${name} has no status`);
  return status;
}

/** Reads the leader's status every half second. */
function sampled(world: InMemoryWorld, times: number, read: (status: StatusReport) => string): string[] {
  return Array.from({ length: times }, () => {
    world.run(500);
    return read(statusOf(world));
  });
}

test('a blocked resource is unknown, and the status names the node on which it last ran', () => {
  const world = clusterWith(3, POWER, serviceOn('db', 'n3'));
  world.fenceWorks = false;
  world.kill('n3', false);
  world.run(20_000);
  expect(world.where('db')).toEqual(['n3']);
  const status = statusOf(world);
  expect(headlineOf(status)).toBe(
    'The state of 1 of 1 resource is unknown: db. It may still be running on n3.',
  );
  expect(problemsOf(status).find(({ subjects }) => subjects.includes('db'))?.cause).toBe(
    'it may still be running on n3, which is lost and has not been fenced',
  );
});

const deviceFor = (id: string, nodes: string, meta = '') =>
  `primitive ${id} stonith:fence_dummy params pcmk_host_list="${nodes}" ${meta}`;
const DISABLED = 'meta target-role=Stopped';

test('a disabled fence device is called that, with the command that enables it', () => {
  const world = clusterWith(3, deviceFor('power', 'n1 n2 n3', DISABLED), serviceOn('db', 'n3'));
  expect(problemsOf(statusOf(world)).find(({ code }) => code === 'NO_FENCING')).toMatchObject({
    text: 'The fence device power is disabled: exclusive resources are not recovered from a lost node.',
    help: 'holdfast resource start power',
  });
});

test('a fencing that finds no device names the disabled one', () => {
  const devices = [deviceFor('rest', 'n1 n2'), deviceFor('third', 'n3', DISABLED)];
  const world = clusterWith(3, ...devices, serviceOn('db', 'n3'));
  world.kill('n3', false);
  world.run(20_000);
  expect(problemsOf(statusOf(world))[0]?.cause).toContain(
    'the fence device third is disabled (to enable: holdfast resource start third)',
  );
});

test('a peer that has not been heard since an outage of all nodes is not online', () => {
  const world = clusterWith(3, POWER, serviceOn('db', 'n1'));
  for (const name of ['n1', 'n2', 'n3']) world.kill(name, true);
  for (const name of ['n1', 'n2']) world.boot(name);
  world.run(8000);
  for (const name of ['n1', 'n2'])
    expect(statusOf(world, name).nodes.map(({ state }) => state)).toEqual(['online', 'online', 'unknown']);
});

test('a node that has booted first advises starting the others, and no forced recovery', () => {
  const world = clusterWith(3, POWER);
  for (const name of ['n1', 'n2', 'n3']) world.kill(name, true);
  world.boot('n1');
  world.run(15_000);
  const [problem] = problemsOf(statusOf(world, 'n1'));
  expect(problem).toMatchObject({ advice: 'Start n2 and n3, or repair the links to them.' });
  expect(problem).not.toHaveProperty('remedy');
});

test('the promise of a failover is qualified until another node has checked the fence device', () => {
  const world = clusterWith(3);
  world.forecaster = forecastLoss;
  world.deviceCheckMs = 1500;
  configure(world, POWER, 'location power-home power 100: n1', serviceOn('db', 'n1'));
  const headlines = sampled(world, 40, headlineOf);
  expect(headlines.find((each) => /is running.*can survive/.test(each))).toContain(
    'Not checked yet: whether n1 can be fenced.',
  );
  expect(headlines.at(-1)).toMatch(/any 1 of 3 nodes\.$/);
});

test('a start that follows a failed one does not look like an ordinary start', () => {
  const world = clusterWith(3, POWER);
  world.late.add('n1 start db');
  for (const name of ['n2', 'n3']) world.slow.set(`${name} start db`, 5000);
  configure(world, serviceOn('db', 'n1'));
  const texts = sampled(world, 40, (status) =>
    problemsOf(status)
      .map(({ text }) => text)
      .join(),
  );
  expect([...new Set(texts)].join('; ')).toMatch(/is starting on n[23] after a failed start on n1/);
});

test('an instance that has exited in maintenance is not counted as running', () => {
  const status = statusOf(clusterWith(1, serviceOn('db', 'n1')));
  const resources = status.resources.map((each) => ({ ...each, maintenance: true, exitedOn: ['n1'] }));
  expect([status, { ...status, resources }].map((each) => countServices(each).copies)).toEqual([1, 0]);
});

test('no longest failover is stated while only a node itself reaches its fence device', () => {
  const world = clusterWith(3);
  world.fenceReach = new Set(['n1']);
  configure(world, POWER, 'location power-home power 100: n1');
  expect(world.run(60_000, () => statusOf(world).fencing.unreached?.length === 2)).toBe(true);
  expect(statusOf(world).timing).not.toHaveProperty('longestFailover');
});

test('three nodes with one voter are not reported as sound', () => {
  const world = clusterWith(1, POWER);
  for (const name of ['n2', 'n3']) joinNonVoter(world, name, ['n1']);
  world.run(5000);
  expect(problemsOf(statusOf(world))).toMatchObject([{ code: 'QUORUM_AT_RISK', level: 'warning' }]);
});

test.each([false, true])(
  'without quorum, the status names where a resource last ran (restarted: %s)',
  (restarts) => {
    const world = clusterWith(3, POWER, serviceOn('db', 'n3'), serviceOn('web', 'n1'));
    world.fenceWorks = false;
    world.kill('n3', false);
    world.run(20_000);
    world.kill('n2', false);
    if (restarts) {
      world.kill('n1', false);
      world.boot('n1');
    }
    world.run(10_000);
    const { quorate, resources } = statusOf(world, 'n1');
    const mayRunOn = (id: string) => resources.find((each) => each.id === id)?.mayRunOn ?? [];
    expect([quorate, mayRunOn('db')]).toEqual([false, ['n3']]);
    expect(mayRunOn('web').filter((node) => node !== 'n1')).toEqual([]);
  },
);

test('a fence device is no problem after its daemon has restarted in maintenance', () => {
  const world = clusterWith(3, POWER, serviceOn('db', 'n3'));
  configure(world, 'property maintenance-mode=true');
  world.run(2000);
  const device = () => statusOf(world).resources.find(({ agent }) => agent.startsWith('stonith:'));
  const [host = ''] = device()?.nodes ?? [];
  world.kill(host, false);
  world.boot(host);
  world.run(20_000);
  expect(device()?.role).toBe('Stopped');
  expect(problemsOf(statusOf(world)).map(({ code }) => code)).toEqual(['CLUSTER_MAINTENANCE']);
});
