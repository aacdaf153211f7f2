// @module-tag system

import { parseStatements } from '@holdfast/formats';
import { problemsOf } from '@holdfast/health';
import { CrmCluster, FENCING, forecastLoss, service } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

const guest = (id: string, meta = '') =>
  `${service(id, `meta allow-migrate=true resource-stickiness=50 ${meta} op monitor interval=1s`)}
location ${id}-home ${id} 10: n3`;
const MOVE = 'location place vm inf: n2';
const STANDBY = 'node n3 attributes standby=on\nlocation next vm 5: n2';
const MIGRATED = ['migrate_to@n3', 'migrate_from@n2', 'stop@n3'];

/** A cluster with a guest on n3 and the leader on n1, which records the operations of all guests. */
class Guests extends CrmCluster {
  readonly calls: string[] = [];

  constructor(text = guest('vm')) {
    super(`${FENCING}\n${text}`);
    this.onRun = (host, { operation, resource }) => {
      if (resource !== 'power' && !/monitor|meta-data/.test(operation))
        this.calls.push(`${operation}@${host}`);
    };
  }

  /** Makes `migrate_to` fail on n3, and leaves the guest active on the given nodes. */
  failWith(nodes: readonly string[]): void {
    const record = this.onRun;
    this.faults.set('n3 migrate_to vm', 1);
    this.onRun = (host, run) => {
      record(host, run);
      if (run.operation !== 'migrate_to' || host !== 'n3') return;
      this.host('n3').active.delete('vm');
      for (const node of nodes) this.host(node).active.add('vm');
    };
  }

  /** Leaves only the second step of each migration, as when that step is repeated. Returns the original engine. */
  skipMigrateTo(): Guests['policy'] {
    const { policy } = this;
    this.policy = (input) => {
      const answer = policy(input);
      const synapses = answer.graph.synapses.map((each) =>
        each.action.operation === 'migrate_to'
          ? { ...each, action: { ...each.action, kind: 'pseudo' as const, operation: 'running' } }
          : each,
      );
      return { ...answer, graph: { ...answer.graph, synapses } };
    };
    return policy;
  }

  cleanUp(): void {
    this.submit({ kind: 'cleanup', resource: 'vm', origin: 'test' });
    this.run(3000);
  }
}

/** Returns a cluster whose guest has stayed on n3, although `request` asks for n2. */
function refused(request: string, text?: string): Guests {
  const cluster = new Guests(text);
  cluster.failWith(['n3']);
  cluster.load(request, 5000);
  expect(cluster.calls).toEqual(['migrate_to@n3']);
  return cluster;
}

describe('a guest that runs only on its source after a failed migration', () => {
  test.each([MOVE, STANDBY])('stays until a cleanup, also under a new leader: %s', (request) => {
    const cluster = refused(request, guest('vm', 'migration-threshold=1'));
    cluster.kill('n1', false);
    cluster.boot('n1');
    cluster.run(20_000);
    expect(cluster.calls).toEqual(['migrate_to@n3']);
    expect(cluster.ownershipRecords()).toContain('vm@n3');
    expect(cluster.ownershipRecords()).not.toContain('vm@n2');
    const state = { nodes: ['n3'], failed: false, managed: true, liveMigration: { failedTarget: 'n2' } };
    expect(cluster.resource('vm')).toMatchObject(state);
    expect(cluster.status().failures).toMatchObject([{ node: 'n3', operation: 'migrate_to', rcCode: 1 }]);
    cluster.faults.clear();
    cluster.cleanUp();
    expect(cluster.calls.slice(1)).toEqual(MIGRATED);
    expect(cluster.status().failures).toEqual([]);
  });

  test('is left alone after a timeout, and its dependents too', () => {
    const cluster = new Guests(`${guest('vm')}\n${service('app')}\ncolocation with inf: app vm`);
    cluster.late.add('n3 migrate_to vm');
    cluster.load(MOVE, 5000);
    expect(cluster.calls.filter((call) => call.startsWith('migrate'))).toEqual(['migrate_to@n3']);
    expect([cluster.where('vm'), cluster.where('app')]).toEqual([['n3'], ['n3']]);
    expect(cluster.trail.filter((line) => line.endsWith('stop vm'))).toEqual([]);
  });

  test('is not restarted for a failure from which it had recovered before', () => {
    const cluster = new Guests();
    cluster.host('n3').active.delete('vm');
    cluster.run(3000);
    cluster.calls.length = 0;
    cluster.failWith(['n3']);
    cluster.load(MOVE, 5000);
    expect(cluster.calls).toEqual(['migrate_to@n3']);
  });

  test('keeps the storage that it needs on a node in standby', () => {
    const storage = `${service('disk')}\nclone disks disk meta interleave=true\norder first Mandatory: disks vm`;
    const cluster = new Guests(`${guest('vm')}\n${storage}\ncolocation on inf: vm disks`);
    cluster.failWith(['n3']);
    cluster.load(STANDBY, 5000);
    expect(cluster.calls).toEqual(['migrate_to@n3']);
  });

  test('gives the probe on the source the timeout of its monitor', () => {
    const cluster = new Guests(guest('vm').replace('interval=1s', 'interval=1s timeout=90s'));
    const timeouts: number[] = [];
    cluster.onRun = (host, { resource, operation, intervalMs, timeoutMs }) => {
      if (`${host} ${operation} ${resource} ${intervalMs}` === 'n3 monitor vm 0') timeouts.push(timeoutMs);
    };
    cluster.failWith(['n3']);
    cluster.load(MOVE, 5000);
    expect(timeouts).toEqual([90_000]);
  });

  test('fails the drain of its node at once, so that its dependents run again', () => {
    const cluster = new Guests(`${guest('vm')}\n${service('app')}\ncolocation with inf: app vm`);
    cluster.forecaster = forecastLoss;
    cluster.failWith(['n3']);
    let answer: unknown;
    for (let poll = 0; poll < 20; poll++) {
      const step = { step: 'acquire', id: 'one', timeoutMs: 600_000 } as const;
      const request = cluster.request('n3', { kind: 'drain', ...step, origin: 'test' });
      cluster.run(500);
      answer = cluster.answers.get(request);
    }
    expect(answer).toMatchObject({
      value: { state: 'failed', reason: expect.stringContaining('could not migrate') },
    });
    expect([cluster.where('vm'), cluster.where('app')]).toEqual([['n3'], ['n3']]);
  });

  test('is not listed with the advice of a cleanup while it is in maintenance', () => {
    const cluster = refused(MOVE);
    const advice = () => problemsOf(cluster.status()).map(({ help }) => help);
    expect(advice().join()).toContain('resource cleanup vm');
    cluster.maintenance(true);
    expect(advice().join()).not.toContain('resource cleanup vm');
  });

  test('is still monitored and recovered', () => {
    const cluster = refused(STANDBY);
    cluster.host('n3').active.delete('vm');
    cluster.run(3000);
    expect(cluster.calls.slice(1)).toEqual(['stop@n3', 'start@n2']);
  });

  test('can still be stopped', () => {
    const cluster = refused(MOVE);
    cluster.load(guest('vm', 'target-role=Stopped'));
    expect(cluster.calls.slice(1)).toEqual(['stop@n3']);
  });

  test('is migrated again on a new request', () => {
    const cluster = refused(MOVE);
    cluster.edit((draft) => draft.delete(['place']));
    expect(cluster.resource('vm')?.liveMigration?.failedTarget).toBeUndefined();
    cluster.load(MOVE, 10_000);
    expect(cluster.calls).toEqual(['migrate_to@n3', 'migrate_to@n3']);
  });

  test('is stopped and started elsewhere if its node shuts down', () => {
    const cluster = new Guests(`${guest('vm')}\nlocation next vm 5: n2`);
    cluster.failWith(['n3']);
    cluster.stopDaemon('n3');
    expect(cluster.calls).toEqual(['migrate_to@n3', 'stop@n3', 'start@n2']);
  });

  test('is migrated to another node once the lost target is fenced', () => {
    const cluster = new Guests();
    cluster.slow.set('n3 migrate_to vm', 60_000);
    cluster.load(STANDBY, 300);
    cluster.slow.clear();
    cluster.kill('n2', true);
    cluster.run(10_000);
    expect(cluster.calls).toEqual(['migrate_to@n3', 'migrate_to@n3', 'migrate_from@n1', 'stop@n3']);
  });
});

describe('after a failed migration', () => {
  test('a guest that runs only on the target stays there, and can migrate back', () => {
    const cluster = new Guests();
    cluster.failWith(['n2']);
    cluster.load(MOVE, 5000);
    expect(cluster.calls).toEqual(['migrate_to@n3']);
    expect(cluster.resource('vm')).toMatchObject({
      copies: [{ node: 'n2', role: 'Started', failed: false }],
    });
    cluster.cleanUp();
    expect(cluster.status().failures).toEqual([]);
    cluster.load('location place vm inf: n3', 3000);
    expect(cluster.calls.slice(1)).toEqual(['migrate_to@n2', 'migrate_from@n3', 'stop@n2']);
  });

  test('the same holds for a guest that had itself come by migration', () => {
    const cluster = new Guests();
    for (const node of ['n2', 'n3']) cluster.load(`location place vm inf: ${node}`);
    cluster.calls.length = 0;
    cluster.failWith(['n2']);
    cluster.load(MOVE, 5000);
    expect(cluster.calls).toEqual(['migrate_to@n3']);
    expect(cluster.ownershipRecords().filter((each) => each.startsWith('vm'))).toEqual(['vm@n2']);
    expect(cluster.status().failures).toHaveLength(1);
  });

  test('a source that shuts down waits for the probe on the target, also if it has once waited in vain', () => {
    const cluster = new Guests(`${guest('vm')}\nlocation next vm 5: n2`);
    cluster.failWith(['n2']);
    cluster.slow.set('n2 monitor vm', 25_000);
    cluster.feed(cluster.host('n3'), { kind: 'shutdown', timeoutMs: 60_000 });
    expect(cluster.run(24_000, () => cluster.host('n3').node === null)).toBe(true);
    cluster.slow.clear();
    cluster.boot('n3');
    cluster.run(30_000);
    cluster.cleanUp();
    cluster.load('location place vm inf: n3', 5000);
    cluster.load('location place vm 10: n3', 1000);
    expect(cluster.where('vm')).toEqual(['n3']);
    cluster.calls.length = 0;
    cluster.slow.set('n2 monitor vm', 3000);
    cluster.stopDaemon('n3');
    cluster.run(10_000);
    expect([cluster.calls, cluster.where('vm')]).toEqual([['migrate_to@n3'], ['n2']]);
  });

  test('a guest that has arrived is kept although migrate_from failed', () => {
    const cluster = new Guests();
    cluster.faults.set('n2 migrate_from vm', 1);
    cluster.load(MOVE, 5000);
    expect(cluster.calls).toEqual(MIGRATED);
  });

  test('a guest that is found on both nodes is stopped on both', () => {
    const cluster = new Guests();
    cluster.failWith(['n2', 'n3']);
    cluster.load(MOVE, 5000);
    expect(cluster.calls.slice(1, 3).sort()).toEqual(['stop@n2', 'stop@n3']);
    expect(cluster.calls.slice(3)).toEqual(['start@n2']);
    expect(cluster.resource('vm')?.liveMigration?.startedAtMs).toBeGreaterThan(0);
  });

  test.each(['n2', 'n3'])('a guest is stopped if the probe on %s fails', (node) => {
    const cluster = new Guests();
    cluster.failWith(['n3']);
    const record = cluster.onRun;
    cluster.onRun = (host, run) => {
      record(host, run);
      if (run.operation === 'migrate_to') cluster.late.add(`${node} monitor vm`);
    };
    cluster.load(MOVE, 5000);
    expect(cluster.calls).toEqual(expect.arrayContaining(['stop@n2', 'stop@n3']));
    expect(cluster.where('vm')).toEqual(['n2']);
  });

  test('its remains on the target are stopped if it stayed on the source and is stopped there by hand', () => {
    const cluster = new Guests();
    cluster.failWith(['n2', 'n3']);
    cluster.slow.set('n2 monitor vm', 5000);
    cluster.load(MOVE, 500);
    for (const name of ['n1', 'n2']) cluster.kill(name, false);
    cluster.slow.clear();
    const resource = { id: 'vm', class: 'ocf', provider: 'test', type: 'Dummy' };
    const attributes = { at: '/srv/vm' };
    cluster.request('n3', { kind: 'resourceAction', action: 'stop', resource, attributes, timeoutMs: 9000 });
    cluster.run(300);
    for (const name of ['n1', 'n2']) cluster.boot(name);
    cluster.run(20_000);
    expect(cluster.calls).toEqual(['migrate_to@n3', 'stop@n3', 'stop@n2', 'start@n2']);
  });

  test('a guest that is found nowhere is started', () => {
    const cluster = new Guests();
    cluster.failWith([]);
    cluster.load('location place vm inf: n2', 5000);
    expect(cluster.calls).toEqual(['migrate_to@n3', 'start@n2']);
  });
});

describe('a migration in progress is completed', () => {
  test.each([
    ['an unrelated change', 'property cluster-recheck-interval=5min', []],
    ['a move back', 'location place vm inf: n3', ['migrate_to@n2', 'migrate_from@n3', 'stop@n2']],
    ['the standby of its target', 'node n2 attributes standby=on', ['migrate_to@n2']],
  ])('after %s', (_what, change, later) => {
    const cluster = new Guests();
    cluster.slow.set('n3 migrate_to vm', 2000);
    cluster.load(MOVE, 300);
    cluster.load(change, 6000);
    expect(cluster.calls.slice(0, 2)).toEqual(MIGRATED.slice(0, 2));
    expect(cluster.calls).toEqual(expect.arrayContaining(later));
    expect(cluster.calls.filter((call) => call.startsWith('start'))).toEqual([]);
    expect(cluster.where('vm')).toHaveLength(1);
  });

  test('by a new leader, although the request was withdrawn and the clock of the target is ahead', () => {
    const cluster = new Guests();
    cluster.wallOffsets.set('n2', 3_600_000);
    cluster.submit({ kind: 'cleanup', resource: 'vm', refresh: true, origin: 'test' });
    cluster.run(1000);
    cluster.slow.set('n3 migrate_to vm', 5000);
    cluster.load(MOVE, 300);
    cluster.edit((draft) => draft.delete(['place']), 100);
    cluster.kill('n1', true);
    cluster.run(15_000);
    expect(cluster.calls).toEqual(MIGRATED);
  });

  test('by a new leader during the stop on the source, although the guest once failed there', () => {
    const cluster = new Guests();
    cluster.host('n3').active.delete('vm');
    cluster.run(3000);
    cluster.calls.length = 0;
    cluster.slow.set('n3 stop vm', 5000);
    cluster.load(MOVE, 300);
    expect(cluster.resource('vm')?.failed).toBe(false);
    cluster.kill('n1', true);
    cluster.run(15_000);
    expect(cluster.calls.filter((call) => call.endsWith('@n2'))).toEqual(['migrate_from@n2']);
  });

  test.each(['n2 migrate_from vm', 'n3 stop vm'])('by a leader that is elected during %s', (step) => {
    const cluster = new Guests();
    for (const node of ['n2', 'n3']) cluster.load(`location place vm inf: ${node}`);
    cluster.calls.length = 0;
    cluster.slow.set(step, 5000);
    cluster.load(MOVE, 300);
    cluster.kill('n1', true);
    cluster.run(15_000);
    expect([...new Set(cluster.calls)]).toEqual(MIGRATED);
  });

  test("although the target's daemon restarts and finds the incomplete guest", () => {
    const cluster = new Guests();
    cluster.slow.set('n3 migrate_to vm', 8000);
    cluster.load(MOVE, 300);
    cluster.host('n2').active.add('vm');
    for (const name of ['n1', 'n2']) cluster.kill(name, false);
    for (const name of ['n1', 'n2']) cluster.boot(name);
    cluster.run(15_000);
    expect(cluster.calls).toEqual(MIGRATED);
  });
});

test('standby migrates guests one at a time with migration-limit=1, and goes on after a refusal', () => {
  const ids = ['vm', 'vm2', 'vm3', 'vm4'];
  const cluster = new Guests(`${ids.map((id) => guest(id)).join('\n')}\nproperty migration-limit=1`);
  const startedAtMs: number[] = [];
  cluster.faults.set('n3 migrate_to vm2', 1);
  for (const id of ['vm', 'vm3', 'vm4']) cluster.slow.set(`n3 migrate_to ${id}`, 1000);
  cluster.onRun = (_host, { operation, resource }) => {
    if (operation === 'migrate_to' && resource !== 'vm2') startedAtMs.push(cluster.nowMs);
    expect(`${operation} ${resource}`).not.toMatch(/^start vm/);
  };
  cluster.load('node n3 attributes standby=on', 10_000);
  expect(ids.filter((id) => cluster.where(id).includes('n3'))).toEqual(['vm2']);
  expect(startedAtMs.slice(1).map((atMs, index) => atMs - startedAtMs[index]! >= 1000)).toEqual([true, true]);
});

test('the failure stays in the status if the guest is lost with its target', () => {
  const cluster = new Guests();
  cluster.slow.set('n3 migrate_to vm', 60_000);
  cluster.load(MOVE, 300);
  cluster.host('n3').active.delete('vm');
  cluster.kill('n2', true);
  cluster.run(8000);
  expect(cluster.calls).toEqual(['migrate_to@n3', 'start@n3']);
  expect(cluster.status().failures).toMatchObject([{ node: 'n3', operation: 'migrate_to' }]);
});

test('the record of a migration does not outlive a later start on its source', () => {
  const cluster = new Guests();
  cluster.load(MOVE, 3000);
  cluster.kill('n2', true);
  cluster.run(5000);
  expect(cluster.calls).toEqual([...MIGRATED, 'start@n3']);
  const { policy } = cluster;
  let input = '';
  cluster.policy = (each) => {
    input = JSON.stringify(each);
    return policy(each);
  };
  cluster.load('location next vm 5: n1');
  expect(input).toContain('vm_start_0');
  expect(input).not.toContain('vm_migrate_to_0');
});

test('S2: migrate_from gets a grant of its own if the target has none from migrate_to', () => {
  const cluster = new Guests();
  cluster.skipMigrateTo();
  cluster.load(MOVE, 0);
  expect(cluster.run(3000, () => cluster.calls.length > 0)).toBe(true);
  expect([cluster.calls, cluster.ownershipRecords()]).toEqual([['migrate_from@n2'], ['vm@n2', 'vm@n3']]);
});

test('the leader does not spin on the probe of a migration target that has been fenced meanwhile', () => {
  const cluster = new Guests();
  cluster.failWith(['n3']);
  cluster.decode = ({ name }, envelope) => {
    const isOrder = ({ kind }: { kind: string }) => kind === 'records' || kind === 'command';
    return name === 'n2' ? { ...envelope, parts: envelope.parts.filter((part) => !isOrder(part)) } : envelope;
  };
  cluster.load(MOVE, 500);
  expect(cluster.ownershipRecords()).toContain('vm@n2');
  cluster.request('n1', { kind: 'fence', node: 'n2', action: 'reboot', origin: 'test' });
  const limit = cluster.steps + 10_000;
  expect(cluster.run(10_000, () => cluster.steps > limit)).toBe(false);
  expect(cluster.ownershipRecords()).not.toContain('vm@n2');
});

test('an aborted transition ends although its migration waits for probes that it no longer starts', () => {
  const cluster = new Guests(`${guest('vm')}\n${service('db')}\nlocation db-home db 100: n2`);
  const policy = cluster.skipMigrateTo();
  cluster.slow.set('n2 stop db', 3000);
  // The restart and the change then go into one transition.
  cluster.policyMs = 300;
  cluster.kill('n2', false);
  cluster.boot('n2');
  // The probe of a renamed resource waits for its stop under the old name.
  cluster.edit((draft) => {
    draft.rename('db', 'pg');
    draft.update(parseStatements(MOVE));
  }, 1500);
  expect(cluster.calls).toEqual(['stop@n2']);
  const id = cluster.status().transition?.id;
  cluster.policy = policy;
  cluster.load('location next vm 5: n1', 10_000);
  expect(cluster.logged('transition-ended').join()).toContain(`transition ${id}:`);
  expect([cluster.where('vm'), cluster.where('pg')]).toEqual([['n2'], ['n2']]);
});
