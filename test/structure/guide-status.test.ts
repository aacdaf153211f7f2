import { bootCluster, configure, forecastLoss, InMemoryWorld } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';
import { fillExample, NONE } from '../../packages/libraries/admin/src/example/fill-example.ts';
import { readExample } from '../../packages/libraries/admin/src/example/read-example.ts';
import { showStatus } from '../../packages/libraries/admin/src/status/show-status.ts';
import { missingLines, normalizeOutput, OMITTED, readGuide, stepsOf } from '../harness/guide-steps.ts';

const THREE = ['m1', 'm2', 'm3'];
const TWO = ['m1', 'm2'];

/** Returns the first code block of a page that defines a resource. */
function statementsOf(page: string): string {
  return /^```(?:crm)?\n(primitive .*?)^```/ms.exec(readGuide(page))?.[1] ?? '';
}

/** Returns a settled cluster. Like a real one in its first seconds, it has no forecast unless one is requested. */
function clusterOf(
  nodes: readonly string[],
  statements: readonly string[],
  hasForecast = false,
): InMemoryWorld {
  const world = new InMemoryWorld();
  if (hasForecast) world.forecaster = forecastLoss;
  bootCluster(world, nodes);
  for (const text of statements) configure(world, text);
  world.run(10_000);
  return world;
}

/** Returns the tutorial's cluster with the service of systemd-services.md. */
function clusterWithService(hasForecast = false): InMemoryWorld {
  return clusterOf(THREE, ['first-cluster.md', 'systemd-services.md'].map(statementsOf), hasForecast);
}

/** Compares the cluster's status with the output of the first `holdfast status` in a section. */
function expectStatus(world: InMemoryWorld, page: string, heading: string): void {
  const step = stepsOf(readGuide(page, heading)).find(({ command }) => command.startsWith('holdfast status'));
  const status = world.leader()?.node?.status();
  if (!step || !status) throw new Error('the section shows no status, or the cluster has no leader');
  const output = showStatus(status, { simple: step.command.includes('--simple') }).join('\n');
  if (step.shown.includes(OMITTED)) expect(missingLines(step, output), output).toEqual([]);
  else expect(normalizeOutput(step.shown.join('\n'))).toBe(normalizeOutput(output));
}

describe('the status that a guide shows', () => {
  test('first-cluster.md: with its virtual IP', () => {
    const world = clusterOf(THREE, [statementsOf('first-cluster.md')]);
    expectStatus(world, 'first-cluster.md', 'Add fence devices and a virtual IP');
  });

  test('two-machines.md: before fencing is tested', () => {
    expectStatus(clusterOf(TWO, [statementsOf('two-machines.md')]), 'two-machines.md', 'Set up the cluster');
  });

  test('floating-ip.md: with the example that its command loads', () => {
    const given = [...readGuide('floating-ip.md').matchAll(/--set (\w+)=(\S+)/g)];
    const values = new Map<string, string | typeof NONE>([['power', NONE]]);
    for (const [, name = '', value = ''] of given) values.set(name, value);
    const example = readExample('hot-standby', readGuide('../examples/hot-standby/cluster.crm'));
    expectStatus(clusterOf(TWO, [fillExample(example, TWO, values)]), 'floating-ip.md', 'Set up the pair');
  });

  test('systemd-services.md and maintenance.md: a service, and its maintenance', () => {
    const world = clusterWithService();
    expectStatus(world, 'systemd-services.md', 'Add a service');
    // The wall clock of the in-memory hosts is ahead of the virtual time by this much.
    const end = new Date(1_900_000_000_000 + world.nowMs + 30 * 60_000).toISOString();
    configure(world, `property maintenance-mode=true maintenance-until="${end}"`);
    world.run(2000);
    expectStatus(world, 'maintenance.md', 'Work on a service');
  });

  test('fencing.md: while a fence device does not respond', () => {
    const world = clusterWithService();
    world.hasOwnDevice = true;
    world.kill(world.where('address')[0] ?? '', true);
    world.run(20_000);
    expectStatus(world, 'fencing.md', 'When fencing fails');
  });

  test('monitoring.md: the forecast', () => {
    const heading = 'Check which node failures the cluster would survive';
    expectStatus(clusterWithService(true), 'monitoring.md', heading);
  });
});
