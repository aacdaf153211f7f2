// @module-tag system

import { assessResource } from '@holdfast/health';
import { CrmCluster, FENCING, service } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

/** The wall clock of an in-memory cluster at its start. */
const EPOCH_MS = 1_900_000_000_000;
const ON_N3 = 'location db-n3 db 100: n3';

/** Returns a cluster with these resources, and the times of the agent calls by key, such as `monitor db`. */
function clusterWith(text: string) {
  const world = new CrmCluster(FENCING);
  const calls = new Map<string, number[]>();
  world.onRun = (_, { operation, resource, intervalMs }) => {
    const key = `${operation === 'monitor' && intervalMs === 0 ? 'probe' : operation} ${resource}`;
    calls.set(key, [...(calls.get(key) ?? []), world.nowMs]);
  };
  const loadedMs = world.nowMs;
  world.load(text);
  /** The seconds from the load to each call. */
  const seconds = (key: string) => (calls.get(key) ?? []).map((atMs) => Math.floor((atMs - loadedMs) / 1000));
  return { world, seconds };
}

describe('a delayed monitor', () => {
  const DELAYED = `${service('db', 'op monitor interval=5s start-delay=20s')}\n${ON_N3}`;

  test('op start-delay takes effect: the first monitor waits, and nothing waits for it', () => {
    const { world, seconds } = clusterWith(
      `${DELAYED}\n${service('web', 'op monitor interval=5s')}\norder o Mandatory: db web`,
    );
    expect(world.status().transition?.state).toBe('idle');
    expect(assessResource(world.resource('db')!, world.status()).state).toBe('running');
    world.load('property other=1', 26_000);
    expect(seconds('monitor db')).toEqual([20, 25]);
    expect(seconds('monitor web').slice(0, 2)).toEqual([0, 5]);
  });

  test('is not brought forward by the exit of a process, and finds the failure when its delay ends', () => {
    const { world, seconds } = clusterWith(DELAYED);
    world.host('n3').active.delete('db');
    world.feed(world.host('n3'), { kind: 'processEnded', resource: 'db' });
    world.run(25_000);
    expect(seconds('monitor db')).toEqual([20]);
    expect(seconds('start db')).toEqual([0, 20]);
  });

  test.each([
    'property maintenance-mode=true',
    service('db', 'meta target-role=Stopped op monitor interval=5s start-delay=20s'),
    service('db'),
  ])('is cancelled by: %s', (change) => {
    const { world, seconds } = clusterWith(DELAYED);
    world.load(change, 30_000);
    expect(seconds('monitor db')).toEqual([]);
  });

  test('waits again after a restarted daemon has found the resource running', () => {
    const { world, seconds } = clusterWith(DELAYED);
    world.kill('n3', false);
    world.boot('n3');
    world.run(25_000);
    expect(seconds('start db')).toEqual([0]);
    expect(seconds('monitor db')).toHaveLength(1);
    expect(seconds('monitor db')[0]).toBeGreaterThan(20);
  });

  test('op interval-origin takes effect: the monitors keep to the multiples of the interval', () => {
    const world = new CrmCluster(FENCING);
    const offsets = new Map<string, number[]>();
    world.slow.set('n3 monitor db', 2000);
    world.onRun = (_, { resource, intervalMs }) => {
      const second = Math.floor(((EPOCH_MS + world.nowMs) % 60_000) / 1000);
      if (intervalMs > 0) offsets.set(resource, [...(offsets.get(resource) ?? []), second]);
    };
    const origin = 'op monitor interval=60s interval-origin="2020-01-01 00:00:30Z"';
    world.load(`${service('db', origin)}\n${ON_N3}\n${service('web', 'op monitor interval=60s')}`, 180_000);
    const [first = 0, ...others] = offsets.get('db') ?? [];
    // The delay is computed before the probe, which takes two seconds.
    expect(Math.abs(first - 32)).toBeLessThanOrEqual(1);
    expect(others).toEqual([first, first]);
    expect(offsets.get('web')?.[0]).toBeGreaterThan(40);
  });
});

describe('a delayed start', () => {
  const DELAYED = `${service('db', 'op start start-delay=90s timeout=5s')}\n${ON_N3}`;

  test('op start-delay takes effect: a start waits longer than its timeout, without an action slot', () => {
    const { world, seconds } = clusterWith(
      `property node-action-limit=1 cluster-delay=1s\n${DELAYED}\n${service('web')}\nlocation w web 100: n3`,
    );
    expect(seconds('start web')).toEqual([0]);
    expect(world.resource('db')).toMatchObject({
      role: 'Stopped',
      reason: 'waits for its start-delay on n3',
    });
    world.run(95_000);
    expect(seconds('start db')).toEqual([90]);
    expect(world.status().failures).toEqual([]);
  });

  test('is not postponed by other changes, and does not hold them up', () => {
    const { world, seconds } = clusterWith(DELAYED);
    for (let count = 0; count < 10; count++) world.load(service(`s${count}`), 10_000);
    expect(seconds('start db')).toEqual([90]);
    expect(seconds('start s1')).toEqual([11]);
  });

  test('is cancelled by maintenance', () => {
    const { world, seconds } = clusterWith(DELAYED);
    world.load('property maintenance-mode=true', 100_000);
    expect(seconds('start db')).toEqual([]);
  });

  test.each(['n3', 'the leader'])('happens once if %s is paused meanwhile', (whom) => {
    const { world, seconds } = clusterWith(DELAYED);
    const name = whom === 'n3' ? whom : world.leader()!.name;
    world.fenceMs = { power: 100_000, answer: 0 };
    world.load('property fencing-timeout=200s');
    world.pause(name);
    world.run(95_000);
    world.resume(name);
    world.run(120_000);
    expect(seconds('start db')).toHaveLength(1);
    expect(world.where('db')).toHaveLength(1);
  });

  test('takes its delay from op_defaults, as do the probes', () => {
    const { world, seconds } = clusterWith(`op_defaults start-delay=10s\n${service('db')}`);
    world.run(25_000);
    expect([seconds('probe db'), seconds('start db')]).toEqual([[10, 10, 10], [20]]);
  });
});

describe('a delayed stop', () => {
  const STOP = 'op stop start-delay=100s';

  test('waits in a move, and the start waits for it', () => {
    const { world, seconds } = clusterWith(`${service('db', STOP)}\n${ON_N3}`);
    world.load('location away db -inf: n3', 105_000);
    expect([seconds('stop db'), seconds('start db')]).toEqual([[101], [0, 101]]);
  });

  test('does not wait when its node shuts down', () => {
    const { world } = clusterWith(`${service('db', STOP)}\n${ON_N3}`);
    world.load('location away db -inf: n3');
    world.stopDaemon('n3');
    expect(world.where('db')).toHaveLength(1);
  });

  test('does not wait when its node loses quorum', () => {
    const { world } = clusterWith(`property no-quorum-policy=stop\n${service('db', STOP)}\n${ON_N3}`);
    world.fenceWorks = false;
    world.isolate('n3');
    world.run(10_000);
    expect(world.where('db')).toEqual([]);
  });

  test('does not wait when its ticket is revoked', () => {
    const { world } = clusterWith(`${service('db', STOP)}\n${ON_N3}`);
    world.load('rsc_ticket needs site: db loss-policy=stop');
    expect(world.where('db')).toEqual([]);
  });
});
