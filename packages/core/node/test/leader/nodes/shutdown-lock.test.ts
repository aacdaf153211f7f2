// @module-tag system

import { CrmCluster, FENCING, service } from '@holdfast/in-memory-cluster';
import { computePreview } from '@holdfast/what-if';
import { describe, expect, test } from 'vitest';
import {
  afterShutdown as imagineShutdown,
  withoutLocks,
} from '../../../../../libraries/admin/src/configuration/simulated-states.ts';

/** Returns a cluster whose group runs on n3, although it would start on n1 if it were free to. */
function running(properties = 'shutdown-lock=true'): CrmCluster {
  const world = new CrmCluster(
    [
      `${FENCING}\nproperty ${properties}\nrsc_defaults resource-stickiness=100`,
      `${service('db', 'op monitor interval=5s')}\n${service('web')}\ngroup site db web`,
      'location first site 50: n3',
    ].join('\n'),
  );
  world.load('location first site 50: n1');
  expect(world.where('web')).toEqual(['n3']);
  return world;
}

function afterShutdown(properties?: string): CrmCluster {
  const world = running(properties);
  world.stopDaemon('n3');
  return world;
}

test('option shutdown-lock takes effect: resources stay stopped until their node rejoins', () => {
  expect(afterShutdown('shutdown-lock=false').where('web')).toEqual(['n1']);
  const world = afterShutdown();
  world.run(60_000);
  expect([world.where('db'), world.where('web')]).toEqual([[], []]);
  expect(world.resource('db')?.reason).toBe(
    'shutdown-lock reserves it for n3, which was shut down; start n3, or run: holdfast resource refresh site n3',
  );
  world.boot('n3');
  world.run(6000);
  expect([world.where('db'), world.where('web')]).toEqual([['n3'], ['n3']]);
  world.load('location away site -inf: n3');
  expect(world.where('web')).toEqual(['n1']);
});

test('option shutdown-lock-limit takes effect: the resources move when it has passed', () => {
  const world = afterShutdown('shutdown-lock=true shutdown-lock-limit=30s');
  world.run(25_000);
  expect(world.where('web')).toEqual([]);
  world.run(8000);
  expect(world.where('web')).toEqual(['n1']);
});

describe('a shutdown lock', () => {
  test('is cleared by a refresh that names its node, and by no other', () => {
    const world = afterShutdown();
    world.submit({ kind: 'cleanup', origin: 'test', resource: 'site', refresh: true });
    world.submit({ kind: 'cleanup', origin: 'test', resource: 'site', node: 'n3' });
    world.run(2000);
    expect(world.where('db')).toEqual([]);
    world.submit({ kind: 'cleanup', origin: 'test', resource: 'site', node: 'n3', refresh: true });
    world.run(2000);
    expect(world.where('web')).toEqual(['n1']);
  });

  test('is shown by the previews of a shutdown and of a refresh', async () => {
    const world = running();
    const { policy } = world;
    const inputs: Parameters<typeof policy>[0][] = [];
    world.policy = (input) => {
      inputs.push(input);
      return policy(input);
    };
    world.load('property other=1');
    const now = inputs[0]!;
    const locked = await imagineShutdown(now, 'n3');
    expect(computePreview(now, locked).steps).toContainEqual(
      expect.objectContaining({
        kind: 'stop',
        subject: 'db',
        reason: expect.stringContaining('shutdown-lock'),
      }),
    );
    expect(computePreview(locked, withoutLocks(locked, 'site', 'n3')).steps).toContainEqual(
      expect.objectContaining({ kind: 'start', subject: 'db', to: 'n1' }),
    );
  });

  test('ends when the option is turned off', () => {
    const world = afterShutdown();
    world.load('property shutdown-lock=false');
    expect(world.where('web')).toEqual(['n1']);
  });

  test('survives a change of leader and restarts from a snapshot', () => {
    const world = afterShutdown();
    world.restartFromSnapshot(['n1', 'n2']);
    expect(world.where('db')).toEqual([]);
    expect(world.resource('db')?.reason).toContain('shutdown-lock');
  });

  test('ends if the node rejoins but cannot start the resource', () => {
    const world = afterShutdown();
    world.faults.set('n3 start db', 1);
    world.boot('n3');
    world.run(8000);
    expect(world.where('web')).toEqual(['n1']);
  });

  test('does not outlast a failure of the node during its shutdown', () => {
    const world = running();
    world.slow.set('n3 stop db', 5000);
    world.feed(world.host('n3'), { kind: 'shutdown', timeoutMs: 60_000 });
    world.run(2000);
    expect(world.where('web')).toEqual([]);
    world.kill('n3', true);
    world.run(10_000);
    expect(world.where('web')).toEqual(['n1']);
  });
});
