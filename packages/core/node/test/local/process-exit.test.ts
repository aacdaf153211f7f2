// @module-tag system

import { assess } from '@holdfast/health';
import {
  bootCluster,
  CrmCluster,
  FENCING,
  InMemoryWorld,
  monitored,
  primitive,
  StackCluster,
} from '@holdfast/in-memory-cluster';
import type { Configuration, Primitive } from '@holdfast/model';
import { describe, expect, test } from 'vitest';

const INTERVAL_MS = 30_000;

const MAINTENANCE: Partial<Configuration> = {
  options: [{ id: 'o', rules: [], pairs: [{ name: 'maintenance-mode', value: 'true' }] }],
};

/** Returns `web` with a monitor at the given interval. */
function service(intervalMs = INTERVAL_MS): Primitive {
  const web = primitive('web');
  const operations = web.operations.map((each) => ({ ...each, attributes: { interval: `${intervalMs}ms` } }));
  return { ...web, operations };
}

/** Returns a one-node cluster, 5 s after the last monitor of `web`. The default interval is 30 s. */
function cluster(intervalMs = INTERVAL_MS): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, ['n1']);
  world.configure('n1', { resources: [service(intervalMs)] });
  expect(world.run(5000, () => world.where('web').length === 1)).toBe(true);
  world.run(5000);
  return world;
}

/** Kills the service and reports the exit to the node, as the process watcher would. */
function killService(world: InMemoryWorld): void {
  const host = world.host('n1');
  host.active.delete('web');
  world.feed(host, { kind: 'processEnded', resource: 'web' });
}

/** Returns the times at which the exit was logged, either as a failed monitor or as a process exit. */
function reportTimes(world: InMemoryWorld): number[] {
  const lines = world.host('n1').logs.filter((line) => / (operation-failed|process-ended) /.test(line));
  return lines.map((line) => Number(line.split(' ')[0]));
}

function failures(world: InMemoryWorld): string[] {
  return world.host('n1').logs.filter((line) => line.includes('operation-failed'));
}

describe("the exit of a service's process", () => {
  test('triggers an immediate monitor, whose failure is counted against the recurring monitor', () => {
    const world = cluster();
    killService(world);
    expect(world.run(200, () => world.where('web').length === 1)).toBe(true);
    expect(failures(world)).toHaveLength(1);
    const attributes = Object.keys(world.host('n1').node?.attributesOf('n1') ?? {});
    expect(attributes).toContain(`fail-count-web#monitor_${INTERVAL_MS}`);
  });

  test('is not a failure if the monitor finds the service running', () => {
    const world = cluster();
    const monitors: number[] = [];
    world.onRun = (_, run) => run.operation === 'monitor' && monitors.push(world.nowMs);
    world.feed(world.host('n1'), { kind: 'processEnded', resource: 'web' });
    world.run(1000);
    expect(monitors).toHaveLength(1);
    expect(failures(world)).toEqual([]);
    expect(world.trail.filter((line) => line.endsWith('stop web'))).toEqual([]);
  });

  test('triggers an immediate monitor only a few times per interval if it keeps recurring', () => {
    const world = cluster();
    world.onActive = () => world.after(50, () => killService(world));
    killService(world);
    world.run(INTERVAL_MS);
    const inOne = failures(world).length;
    expect(inOne).toBeGreaterThanOrEqual(3);
    expect(inOne).toBeLessThanOrEqual(4);
    world.run(10 * INTERVAL_MS);
    expect(failures(world).length - inOne).toBeLessThanOrEqual(40);
  });

  test('is only logged during maintenance', () => {
    const world = cluster();
    world.configure('n1', { resources: [service()], ...MAINTENANCE });
    world.run(2000);
    killService(world);
    world.run(2 * INTERVAL_MS);
    expect(world.where('web')).toEqual([]);
    expect(world.host('n1').logs.filter((line) => line.includes(' process-ended '))).toHaveLength(1);
  });

  test.each([
    ['', 0],
    ['enabled=false', 1],
  ])('is logged after a start only if no monitor follows: %s', (option, lines) => {
    const world = new CrmCluster(FENCING);
    const feed = world.feed.bind(world);
    let start: number | undefined;
    world.onRun = (_, { operation, resource, runId }) => {
      if (operation === 'start' && resource === 'web') start = runId;
    };
    world.feed = (host, input) => {
      feed(host, input);
      if (host.name === 'n3' && input.kind === 'agentResult' && input.result.runId === start)
        feed(host, { kind: 'processEnded', resource: 'web' });
    };
    world.load(`primitive web ocf:test:Dummy op monitor interval=1s ${option}\nlocation near web 100: n3`);
    expect(start).toBeDefined();
    expect(world.host('n3').logs.filter((line) => line.includes(' process-ended '))).toHaveLength(lines);
  });

  test.each([
    ['location near web 100: n3', 'unknown'],
    ['clone webs web', 'degraded'],
  ])('during maintenance is shown until a monitor runs, and causes no operation: %s', (statement, state) => {
    const world = new CrmCluster(FENCING);
    world.load(`primitive web ocf:test:Dummy op monitor interval=1s\n${statement}`);
    world.load('property maintenance-mode=true');
    expect(assess(world.status()).isWell).toBe(true);
    const runs: string[] = [];
    world.onRun = (_, { operation }) => runs.push(operation);
    world.feed(world.host('n3'), { kind: 'processEnded', resource: 'web' });
    world.run(500);
    const { isWell, wanted, problems } = assess(world.status());
    expect([isWell, wanted[0]?.state, runs]).toEqual([false, state, []]);
    expect(problems).toContainEqual(
      expect.objectContaining({ text: 'has exited', cause: expect.stringContaining('n3') }),
    );
    world.load('property maintenance-mode=false');
    expect(assess(world.status()).isWell).toBe(true);
    expect(runs).not.toContain('stop');
  });

  test('is always detected within a minute, however long the monitor interval is', () => {
    const world = cluster(600_000);
    for (let death = 1; death <= 8; death++) {
      killService(world);
      expect(world.run(60_100, () => world.where('web').length === 1)).toBe(true);
      expect(failures(world)).toHaveLength(death);
      world.run(1000);
    }
    expect(world.nowMs).toBeGreaterThan(60_000);
  });
});

test.each(['restart', 'demote'])(
  'the crash of a primary counts although its monitor first withdraws the promotion score (on-fail=%s)',
  (onFail) => {
    const world =
      new StackCluster(`${monitored('db', `op monitor interval=9s role=Promoted on-fail=${onFail}`)}
clone dbs db meta promotable=true
location first dbs rule role=Promoted 20: #uname eq n1
location second dbs rule role=Promoted 10: #uname eq n2`);
    world.slow.set('n1 monitor db', 400);
    world.crash('n1', 'db');
    world.feed(world.host('n1'), { kind: 'processEnded', resource: 'db' });
    world.load('location first dbs rule role=Promoted -inf: #uname eq n1', 3000);
    expect(world.primaries('db')).toEqual(['n2']);
    expect(world.host('n1').node?.attributesOf('n1')).toMatchObject({ 'fail-count-db#monitor_9000': '1' });
  },
);

/** Delays in milliseconds, spaced closely enough to fall between all consecutive steps of an operation. */
const MOMENTS = Array.from({ length: 24 }, (_, each) => each * 4);

describe('a process exit is logged regardless of its timing', () => {
  test.each([5, 50])('while maintenance is being enabled, with monitors that take %i ms', (monitorMs) => {
    for (const moment of MOMENTS) {
      const world = cluster();
      if (monitorMs > 5) world.slow.set('n1 monitor web', monitorMs);
      world.configure('n1', { resources: [service()], ...MAINTENANCE });
      world.run(moment);
      killService(world);
      world.run(2000);
      expect(reportTimes(world), `${moment} ms after the change`).not.toEqual([]);
    }
  });

  test('while the service is starting and has no monitor yet', () => {
    for (const moment of MOMENTS) {
      const world = new InMemoryWorld();
      bootCluster(world, ['n1']);
      let isFirst = true;
      world.onActive = () => {
        if (isFirst) world.after(moment, () => killService(world));
        isFirst = false;
      };
      world.configure('n1', { resources: [service()] });
      world.run(5000);
      expect(reportTimes(world), `${moment} ms after the start`).not.toEqual([]);
      expect(world.where('web')).toEqual(['n1']);
    }
  });

  test('while a monitor that has already checked the service is still running', () => {
    const world = cluster();
    const monitors: number[] = [];
    world.onRun = (_, run) => run.operation === 'monitor' && monitors.push(world.nowMs);
    world.slow.set('n1 monitor web', 100);
    world.run(INTERVAL_MS, () => monitors.length === 1);
    world.run(50);
    world.feed(world.host('n1'), { kind: 'processEnded', resource: 'web' });
    world.run(1000);
    expect(monitors).toHaveLength(2);
  });

  test('after a daemon restart, before the monitor is scheduled again', () => {
    for (const moment of MOMENTS) {
      const world = cluster();
      world.kill('n1', false);
      world.boot('n1');
      world.run(5000, () => world.host('n1').node?.inspect().role === 'leader');
      world.run(moment);
      killService(world);
      expect(world.run(5000, () => world.where('web').length === 1)).toBe(true);
    }
  });

  test("while the service's history is being refreshed", () => {
    const world = cluster();
    world.request('n1', { kind: 'cleanup', resource: 'web', refresh: true, origin: 'test' });
    world.run(1);
    killService(world);
    expect(world.run(5000, () => world.where('web').length === 1)).toBe(true);
    expect(reportTimes(world)).not.toEqual([]);
  });

  test('except while the service is being stopped', () => {
    const world = cluster();
    world.slow.set('n1 stop web', 200);
    const pairs = [{ name: 'target-role', value: 'Stopped' }];
    world.configure('n1', { resources: [{ ...service(), meta: [{ id: 'm', rules: [], pairs }] }] });
    world.run(100);
    world.feed(world.host('n1'), { kind: 'processEnded', resource: 'web' });
    world.run(5000);
    expect(world.where('web')).toEqual([]);
    expect(reportTimes(world)).toEqual([]);
  });
});
