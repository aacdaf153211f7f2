import { bootCluster, fenceDevice, InMemoryWorld } from '@holdfast/in-memory-cluster';
import type { ApiRequest } from '@holdfast/protocol';
import { expect, test } from 'vitest';

/** Kills the leader and `more` followers, and returns the error with which a survivor answers the request. */
function errorAfterLoss(names: readonly string[], request: ApiRequest, { more = 0, afterMs = 0 } = {}) {
  const world = new InMemoryWorld();
  bootCluster(world, names);
  world.configure('n1', { resources: [fenceDevice()] });
  world.run(3000);
  const leader = world.leader()?.name ?? '';
  const [asked = '', ...others] = names.filter((name) => name !== leader);
  for (const name of [leader, ...others.slice(0, more)]) world.kill(name, true);
  world.run(afterMs);
  const id = world.request(asked, request);
  world.run(25_000, () => world.answers.has(id));
  const answer = world.answers.get(id);
  return answer?.ok === false ? [answer.error.code, answer.error.details.election] : answer;
}

const NAMES = ['n1', 'n2', 'n3'];

test.each<ApiRequest>([{ kind: 'preview' }, { kind: 'cleanup', origin: 'ann' }])(
  'a $kind request that was sent to a dead leader may be repeated',
  (request) => {
    expect(errorAfterLoss(NAMES, request)).toEqual(['NO_LEADER', 'pending']);
  },
);

test('a write that was sent to a dead leader has an unknown outcome', () => {
  const request = {
    kind: 'attribute',
    node: 'n1',
    name: 'a',
    value: '1',
    lifetime: 'forever',
    origin: 'ann',
  } as const;
  expect(errorAfterLoss(NAMES, request)).toEqual(['TIMEOUT', 'interrupted']);
});

test('no election is promised to the client of a minority', () => {
  expect(errorAfterLoss(NAMES, { kind: 'preview' }, { more: 1, afterMs: 3000 })).toEqual([
    'NO_LEADER',
    undefined,
  ]);
});

test.each([
  ['its turn to fence is still to come', [fenceDevice()], 'pending'],
  ['it has no fence device', [], undefined],
])('whether the survivor of two nodes promises an election: %s', (_, resources, election) => {
  const world = new InMemoryWorld();
  bootCluster(world, ['n1', 'n2']);
  world.configure('n1', { resources });
  world.request('n1', { kind: 'timing', toleranceMs: 30_000, origin: 'ann' });
  world.run(5000);
  world.isolate('n2');
  world.run(3000);
  const id = world.request('n1', { kind: 'configuration' });
  world.run(25_000, () => world.answers.has(id));
  const answer = world.answers.get(id);
  expect(answer?.ok === false && [answer.error.code, answer.error.details.election]).toEqual([
    'NO_LEADER',
    election,
  ]);
});
