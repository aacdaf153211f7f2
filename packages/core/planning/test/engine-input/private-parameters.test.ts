import { CrmCluster, FENCING, NODES, service } from '@holdfast/in-memory-cluster';
import { computeTransition, parameterDigest } from '@holdfast/policy-engine';
import { expect, test } from 'vitest';
import { writeInput } from '../../../../monitoring/history/src/pack-input.ts';

const METADATA = `<resource-agent name="Dummy"><parameters>
<parameter name="at"><content type="string"/></parameter>
<parameter name="password" private="1"><content type="string"/></parameter>
</parameters><actions/></resource-agent>`;
const RESTART = ['n3 stop db', 'n3 start db'];

function db(password: string): string {
  return service('db', `password=${password} op monitor interval=5s`);
}

/** Returns a cluster that runs `db` with the password `old`. */
function cluster(): CrmCluster {
  const world = new CrmCluster(FENCING);
  world.metadata = METADATA;
  world.load(`${db('old')}\nlocation db-n3 db 100: n3`);
  world.takeOperations();
  return world;
}

/** Restarts the daemons with the records of a release that ignored changes of private parameters. */
function upgrade(world: CrmCluster): void {
  world.restartFromSnapshot(NODES, (name) => {
    const { records } = world.host(name);
    for (const [key, value] of records)
      records.set(
        key,
        JSON.parse(JSON.stringify(value), (field, each) => (field === 'privateCounts' ? undefined : each)),
      );
  });
}

function operationsOfDb(world: CrmCluster): string[] {
  return world.takeOperations().filter((each) => each.endsWith(' db'));
}

test('a changed private parameter restarts the resource once', () => {
  const world = cluster();
  world.load(db('new'), 10_000);
  expect(operationsOfDb(world)).toEqual(RESTART);
  expect(world.status().warnings.join()).not.toContain('private');
});

test('an upgrade does not restart a resource whose private parameter changed before, but warns', () => {
  const world = cluster();
  world.load(`${db('new')}\nproperty maintenance-mode=true`);
  upgrade(world);
  world.load('property maintenance-mode=false');
  expect(operationsOfDb(world)).toEqual([]);
  expect(world.status().warnings.join()).toContain('run: holdfast resource restart db');
});

test('a private parameter that changes after an upgrade restarts a resource that was started before it', () => {
  const world = cluster();
  upgrade(world);
  expect(operationsOfDb(world)).toEqual([]);
  world.load(db('new'));
  expect(operationsOfDb(world)).toEqual(RESTART);
});

test('a stored input has no digest of a secret, and its replay restarts only for a visible change', () => {
  const world = cluster();
  const { policy } = world;
  const texts: string[] = [];
  world.policy = (input) => {
    const steps = writeInput(input);
    for (let step = steps.next(); ; step = steps.next()) {
      if (!step.done) continue;
      texts.push(step.value);
      return policy(input);
    }
  };
  const verbsAfter = (change: string) => {
    texts.length = 0;
    world.load(change);
    return computeTransition(JSON.parse(texts[0] ?? '')).decisions.map(({ verb }) => verb);
  };
  expect(verbsAfter('property other=1')).toEqual([]);
  const digest = parameterDigest(new Map(Object.entries({ at: '/srv/db', password: 'old' })));
  expect(texts[0]).not.toContain(digest);
  expect(verbsAfter(db('old').replace('/srv/db', '/srv/new'))).toEqual(['Restart']);
  world.load(
    'primitive web ocf:test:Dummy params at=/srv/web\ngroup site web params token=tulip\nclone sites site',
  );
  expect(verbsAfter('property other=2')).toEqual([]);
});
