// @module-tag system

import { CrmCluster, FENCING, service } from '@holdfast/in-memory-cluster';
import { OCF, OP_STATUS } from '@holdfast/model';
import type { AgentRun } from '@holdfast/ports';
import { describe, expect, test } from 'vitest';
import { outcomeWithoutSecret } from '../../../adapters/executor/src/secrets/resource-secrets.ts';

const DB = `${service('db', 'op monitor interval=1s')}\nlocation home db 100: n3`;

/** Makes the agent of db on a node look for the wrong service. Returns a function that restores the secret. */
function removeSecret(world: CrmCluster, node: string, probeCode: number = OCF.notRunning): () => void {
  const runs = new Map<number, AgentRun>();
  const feed = world.feed.bind(world);
  for (const operation of ['start', 'stop']) world.faults.set(`${node} ${operation} db`, OCF.ok);
  world.onRun = (host, run) => {
    if (host === node && run.resource === 'db' && run.operation !== 'meta-data') runs.set(run.runId, run);
  };
  world.feed = (host, input) => {
    const run = host.name === node && input.kind === 'agentResult' && runs.get(input.result.runId);
    if (!run) return feed(host, input);
    const own = {
      rcCode: run.operation === 'stop' ? OCF.ok : probeCode,
      opStatus: OP_STATUS.done,
      execTimeMs: 1,
    };
    const outcome = outcomeWithoutSecret(run, 'no secret', run.operation === 'start' ? undefined : own);
    feed(host, { kind: 'agentResult', result: { runId: run.runId, queueTimeMs: 0, ...outcome } });
  };
  return () => {
    world.feed = feed;
    world.faults.clear();
  };
}

function restartInMaintenance(world: CrmCluster, node: string): void {
  world.boot(node);
  world.run(5000);
  world.takeOperations();
  world.maintenance(false);
}

function stoppedInMaintenance(text: string, node: string): CrmCluster {
  const world = new CrmCluster(text);
  world.maintenance(true);
  world.stopDaemon(node);
  return world;
}

describe('a resource whose secret is missing after a restart of its daemon', () => {
  test.each([
    ['with fencing', FENCING, []],
    ['without fencing', '', []],
    [
      'in a group, whose later members wait as with on-fail=block',
      `${FENCING}\n${service('disk')}\n${service('web')}\ngroup all disk db web`,
      ['n3 stop web', 'n3 start web'],
    ],
    ['with on-fail=ignore', `${FENCING}\nop_defaults on-fail=ignore`, []],
  ])(
    'is blocked until the secret is back: %s',
    (_, more, operations) => {
      const world = stoppedInMaintenance(`${DB}\n${more}`, 'n3');
      const restore = removeSecret(world, 'n3');
      restartInMaintenance(world, 'n3');
      world.run(130_000);
      expect(world.where('db')).toEqual(['n3']);
      expect(world.resource('db')).toMatchObject({ blocked: true });
      restore();
      world.run(65_000);
      expect(world.resource('db')).toMatchObject({ blocked: false, failed: false, nodes: ['n3'] });
      expect(world.takeOperations()).toEqual(operations);
      expect(world.fenceRuns).toEqual([]);
    },
    60_000,
  );

  test('is not started elsewhere when its daemon shuts down', () => {
    const world = stoppedInMaintenance(DB, 'n3');
    removeSecret(world, 'n3');
    restartInMaintenance(world, 'n3');
    world.feed(world.host('n3'), { kind: 'shutdown', timeoutMs: 5000 });
    world.run(20_000);
    expect(world.where('db')).toEqual(['n3']);
  });
});

describe.each([OCF.notRunning, OCF.error])('a node whose agent exits with %i without the secret', (code) => {
  test('neither is fenced nor blocks a resource that it never ran', () => {
    const world = new CrmCluster(FENCING);
    removeSecret(world, 'n3', code);
    world.load(DB, 10_000);
    expect(world.where('db').join()).toMatch(/^n[12]$/);
    expect(world.fenceRuns).toEqual([]);
  });

  test('does not block a resource that it ran before it rebooted', () => {
    const world = new CrmCluster(DB);
    world.kill('n3', true);
    removeSecret(world, 'n3', code);
    world.boot('n3');
    world.run(15_000);
    expect(world.where('db').join()).toMatch(/^n[12]$/);
  });
});
