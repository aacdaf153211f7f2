import { CrmCluster, FENCING, service } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

const MONITOR = 'op monitor interval=2s';
const DB = service('db', MONITOR);
const SERVICE = 'Dummy /srv/db';

/** Returns a cluster in which `db` ran on n3 and was then deleted. */
function afterDeletion(properties = 'stop-removed-resources=false', replacement?: string): CrmCluster {
  const world = new CrmCluster(`${FENCING}\nproperty ${properties}`);
  world.byParameter = true;
  world.load(`${DB}\nlocation db-n3 db 100: n3`);
  world.onActive = () => expect(world.where(SERVICE)).toHaveLength(1);
  world.takeOperations();
  world.edit((draft) => draft.delete(['db-n3', 'db']));
  if (replacement) world.load(replacement);
  return world;
}

test('option stop-removed-resources takes effect: a deleted service runs until the option is true', () => {
  expect(afterDeletion('stop-removed-resources=true').where(SERVICE)).toEqual([]);
  const world = afterDeletion();
  expect(world.where(SERVICE)).toEqual(['n3']);
  expect(world.resource('db')).toMatchObject({ removed: true, managed: false, nodes: ['n3'] });
  expect(world.resource('db')?.reason).toContain('stop-removed-resources');
  expect(world.status().transition?.state).toBe('idle');
  world.load('property stop-removed-resources=true');
  expect(world.where(SERVICE)).toEqual([]);
  expect(world.ownershipRecords()).toEqual([]);
});

describe('a deleted service that keeps running', () => {
  const RENAMED = `primitive other ocf:test:Dummy params at=/srv/db ${MONITOR}\nlocation o other inf: n1`;

  test('is adopted when it is configured again, also after restarts from a snapshot', () => {
    const world = afterDeletion('stop-orphan-resources=false');
    world.restartFromSnapshot(['n1', 'n2', 'n3']);
    expect(world.resource('db')).toMatchObject({ removed: true, nodes: ['n3'] });
    world.load(`${DB}\nlocation db-n3 db 100: n3`);
    expect(world.takeOperations().filter((each) => each.endsWith(' db'))).toEqual([]);
    expect(world.resource('db')).toMatchObject({ managed: true, nodes: ['n3'] });
  });

  test('blocks the same service under another name until the option is true', () => {
    const world = afterDeletion(undefined, RENAMED);
    expect(world.takeOperations()).toEqual([]);
    expect(world.resource('other')?.reason).toBe('it may still be active on n3 as db');
    world.load('property stop-removed-resources=true');
    expect(world.where(SERVICE)).toEqual(['n1']);
  });

  test('no longer blocks its new name once it was stopped by hand', () => {
    const world = afterDeletion(undefined, RENAMED);
    world.host('n3').active.delete(SERVICE);
    world.run(6000);
    expect(world.where(SERVICE)).toEqual(['n1']);
  });

  test('survives the shutdown of its node, and is not started elsewhere if it is configured again', () => {
    const world = afterDeletion();
    world.stopDaemon('n3');
    world.load(DB);
    expect(world.where(SERVICE)).toEqual(['n3']);
  });

  test('survives a loss of quorum, and starts elsewhere only after its node was fenced', () => {
    const world = afterDeletion('stop-removed-resources=false no-quorum-policy=stop');
    world.fenceWorks = false;
    world.isolate('n3');
    world.run(10_000);
    world.load(DB);
    expect(world.where(SERVICE)).toEqual(['n3']);
    world.fenceWorks = true;
    world.run(70_000, () => world.where(SERVICE).some((node) => node !== 'n3'));
    expect(world.where(SERVICE)).toEqual([expect.not.stringMatching('n3')]);
  });
});

test('option cancel-removed-actions takes effect: a deleted monitor keeps running if it is false', () => {
  const monitorsAfterDeletion = (cancels: boolean) => {
    const world = new CrmCluster(`${FENCING}\nproperty cancel-removed-actions=${cancels}\n${DB}`);
    world.load(service('db'));
    let count = 0;
    world.onRun = () => count++;
    world.run(10_000);
    return count;
  };
  expect([monitorsAfterDeletion(true), monitorsAfterDeletion(false)]).toEqual([0, 5]);
});
