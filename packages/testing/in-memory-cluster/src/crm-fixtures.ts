import { ConfigurationDraft, parseStatements } from '@holdfast/formats';
import { changeToJson, diffConfigurations } from '@holdfast/model';
import { expect } from 'vitest';
import { bootCluster } from './cluster-fixtures.ts';
import { InMemoryWorld } from './in-memory-world.ts';

export const POWER = 'primitive power stonith:fence_test meta provides=power params pcmk_host_check=none';

/** Returns the crm statements for a service that prefers a node. */
export function serviceOn(id: string, node: string, meta = ''): string {
  return `primitive ${id} ocf:test:Dummy op monitor interval=1s ${meta}\nlocation ${id}-home ${id} 100: ${node}`;
}

/** Returns a settled cluster of the nodes n1 to n`size`, configured with the given crm statements. */
export function clusterWith(size: number, ...statements: string[]): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(
    world,
    Array.from({ length: size }, (_, at) => `n${at + 1}`),
  );
  configure(world, 'property fencing-timeout=2s', ...statements);
  world.run(4000);
  return world;
}

/** Adds or updates statements, and returns as soon as the change is acknowledged. */
export function configure(world: InMemoryWorld, ...statements: string[]): void {
  const leader = world.leader();
  const before = leader?.node?.configuration();
  if (!leader || !before) throw new Error('the cluster has no leader');
  const draft = new ConfigurationDraft(before.configuration);
  draft.update(parseStatements(statements.join('\n')));
  const change = changeToJson(diffConfigurations(before.configuration, draft.configuration()));
  const request = world.request(leader.name, { kind: 'change', change, origin: 'test' });
  world.run(2000, () => world.answers.has(request));
  expect(world.answers.get(request)).toMatchObject({ ok: true });
}

export function shutDown(world: InMemoryWorld, name: string, timeoutMs = 60_000): void {
  world.feed(world.host(name), { kind: 'shutdown', timeoutMs });
}

/** Returns the nodes that were reset or powered off by a fence device or by their watchdog. */
export function resets(world: InMemoryWorld): string[] {
  return [...world.hosts.values()].filter(({ boots }) => boots > 1).map(({ name }) => name);
}
