import { readConfiguration } from '@holdfast/formats';
import { bootCluster, InMemoryWorld } from '@holdfast/in-memory-cluster';
import { changeToJson, diffConfigurations } from '@holdfast/model';
import type { ApiRequest } from '@holdfast/protocol';
import { expect, test } from 'vitest';

const PARTS = {
  web: 'primitive web ocf:test:Dummy',
  idle: 'primitive idle ocf:test:Dummy meta target-role=Stopped',
  power: 'primitive power stonith:fence_test meta provides=power params ipport=1',
  alert: 'alert admins /bin/true',
  option: 'property deletion-protection=true',
};

/** Returns a protected cluster's answers, and the change that replaces some of its statements. */
function protectedCluster(replaced: Partial<typeof PARTS>) {
  const read = (parts: typeof PARTS) => readConfiguration(Object.values(parts).join('\n'));
  const world = new InMemoryWorld();
  bootCluster(world, ['n1', 'n2']);
  world.configure('n1', read(PARTS));
  world.run(3000);
  const send = (request: ApiRequest) => {
    const id = world.request('n2', request);
    world.run(2000, () => world.answers.has(id));
    const answer = world.answers.get(id);
    return answer?.ok ? 'ok' : answer?.error.code;
  };
  return { send, change: changeToJson(diffConfigurations(read(PARTS), read({ ...PARTS, ...replaced }))) };
}

test.each([
  { web: '' },
  { power: '' },
  { alert: '' },
  { option: '' },
  { web: '', option: 'property deletion-protection=false' },
])('the leader requires consent for %j', (replaced) => {
  const { send, change } = protectedCluster(replaced);
  expect(send({ kind: 'change', change, origin: 'test' })).toBe('CONFIG_PROTECTED');
  expect(send({ kind: 'change', change, origin: 'test', allowDeletion: true })).toBe('ok');
});

test.each([
  { idle: '' },
  { web: `${PARTS.web}\ngroup site web` },
  { power: PARTS.power.replace('power', 'ipmi'), alert: 'alert others /bin/true' },
  { option: 'property deletion-protection=false' },
])('the leader requires no consent for %j', (replaced) => {
  const { send, change } = protectedCluster(replaced);
  expect(send({ kind: 'change', change, origin: 'test' })).toBe('ok');
});

test('a change that is sent in parts is protected too', () => {
  const { send, change } = protectedCluster({ web: '' });
  expect(send({ kind: 'stage', id: 'a', part: 0, ...(change as { operations: unknown[] }) })).toBe('ok');
  const whole = { kind: 'changeStaged', id: 'a', parts: 1, origin: 'test' } as const;
  expect([send(whole), send({ ...whole, allowDeletion: true })]).toEqual(['CONFIG_PROTECTED', 'ok']);
});
