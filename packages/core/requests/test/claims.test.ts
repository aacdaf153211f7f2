// @module-tag system

import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { Clone } from '@holdfast/model';
import type { ClaimReport, StatusReport } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';
import { claimsUnderFaults } from './claims-under-faults.ts';

const NAMES = ['n1', 'n2', 'n3'];
const CREW: Clone = { kind: 'clone', id: 'crews', child: primitive('crew'), meta: [], params: [] };
const NAME = 'speaker';

/** Returns a cluster with an instance of `crew` on each node and no claims. */
function crews(): InMemoryWorld {
  const world = new InMemoryWorld();
  bootCluster(world, NAMES);
  const change = world.configure('n1', { resources: [fenceDevice(), CREW] });
  const isUp = () => world.answers.has(change) && world.where('crew').length === 3;
  expect(world.run(10_000, isUp)).toBe(true);
  world.run(2000);
  return world;
}

/** Sends a claim request as the instance's agent on `node` would, and returns the response. */
function requestClaim(
  world: InMemoryWorld,
  node: string,
  value?: string | null,
  copy = 'crew',
): ClaimReport | null {
  const said = value === undefined ? {} : { value };
  const id = world.request(node, { kind: 'claim', name: NAME, copy, ...said, origin: 'agent' });
  world.run(10_000, () => world.answers.has(id));
  const answer = world.answers.get(id);
  if (!answer?.ok) throw new Error(JSON.stringify(answer));
  return answer.value as ClaimReport | null;
}

describe('a claim', () => {
  test('is granted to one of the requesting instances, and only that one can update or release it', () => {
    const world = crews();
    expect(requestClaim(world, 'n2')).toBeNull();
    const asked = NAMES.map((node) =>
      world.request(node, { kind: 'claim', name: NAME, copy: 'crew', value: node, origin: 'agent' }),
    );
    world.run(5000, () => asked.every((id) => world.answers.has(id)));
    const answers = asked.map((id) => world.answers.get(id));
    const winner = requestClaim(world, 'n1')?.node ?? '';
    const report = { name: NAME, node: winner, copy: 'crew', value: winner };
    expect(answers).toEqual(NAMES.map(() => ({ ok: true, value: report })));
    const [loser = ''] = NAMES.filter((name) => name !== winner);
    expect(requestClaim(world, loser, null)).toEqual(report);
    expect(requestClaim(world, winner, 'port 80')).toEqual({ ...report, value: 'port 80' });
    expect(requestClaim(world, winner, null)).toBeNull();
    expect(requestClaim(world, loser, '')).toMatchObject({ node: loser });
  });

  test('held on a lost node passes to another instance only after the node is fenced', () => {
    const world = crews();
    const [winner = '', other = ''] = withLeaderLast(world);
    requestClaim(world, winner, 'first');
    world.fenceWorks = false;
    world.kill(winner, true);
    world.run(20_000);
    expect(requestClaim(world, other, 'second')).toMatchObject({ node: winner });
    world.fenceWorks = true;
    world.request(other, { kind: 'cleanup', origin: 'test' });
    expect(world.run(60_000, () => isFenced(world, winner))).toBe(true);
    expect(requestClaim(world, other, 'second')).toMatchObject({ node: other, value: 'second' });
  });

  test('survives a daemon restart if its instance keeps running, and is released by a reboot', () => {
    const world = crews();
    const [winner = '', other = ''] = withLeaderLast(world);
    requestClaim(world, winner, 'first');
    world.kill(winner, false);
    world.boot(winner);
    world.run(10_000);
    expect(requestClaim(world, other, 'second')).toMatchObject({ node: winner });
    // The node is back before it is declared lost, so it is not fenced.
    world.kill(winner, true);
    world.boot(winner);
    world.run(10_000);
    expect(world.fenceRuns).toEqual([]);
    expect(requestClaim(world, other, 'second')).toMatchObject({ node: other });
  });

  test('made while its instance is starting is kept, and is released when the instance stops', () => {
    const world = crews();
    const [winner = '', other = ''] = withLeaderLast(world);
    let asked = 0;
    world.onRun = (host, run) => {
      if (host === winner && run.operation === 'start')
        world.after(500, () => {
          asked = world.request(winner, {
            kind: 'claim',
            name: NAME,
            copy: 'crew',
            value: '',
            origin: 'agent',
          });
        });
    };
    world.slow.set(`${winner} start crew`, 3000);
    world.host(winner).active.delete('crew');
    world.run(10_000, () => world.answers.has(asked));
    world.run(1500);
    expect(world.where('crew')).not.toContain(winner);
    expect(requestClaim(world, other, '')).toMatchObject({ node: winner });
    world.run(10_000);
    expect(world.where('crew')).toContain(winner);
    expect(requestClaim(world, other, '')).toMatchObject({ node: winner });
    world.onRun = () => undefined;
    standby(world, winner);
    expect(world.run(5000, () => !world.where('crew').includes(winner))).toBe(true);
    world.run(500);
    expect(requestClaim(world, other, '')).toMatchObject({ node: other });
  });

  test('that was in flight when its instance stopped is released', () => {
    const world = crews();
    const [late = '', other = ''] = withLeaderLast(world);
    standby(world, late);
    world.run(5000);
    expect(world.where('crew')).not.toContain(late);
    requestClaim(world, late, '');
    world.run(1000);
    expect(requestClaim(world, other)).toBeNull();
  });
});

test.each([1, 2])(
  'a claim has at most one owner under random faults, and eventually has one, seed %i',
  (seed) => {
    expect(claimsUnderFaults(seed)).toEqual([]);
  },
  120_000,
);

/** Returns the node names with the leader last, so that losing the first ones causes no election. */
function withLeaderLast(world: InMemoryWorld): string[] {
  const leader = world.leader()?.name ?? '';
  return [...NAMES.filter((name) => name !== leader), leader];
}

function isFenced(world: InMemoryWorld, name: string): boolean {
  const id = world.request(world.leader()?.name ?? '', { kind: 'status' });
  const answer = world.answers.get(id);
  const report = answer?.ok ? (answer.value as StatusReport) : undefined;
  return report?.nodes.find((each) => each.name === name)?.state === 'fenced';
}

function standby(world: InMemoryWorld, node: string): void {
  const attribute = { node, name: 'standby', value: 'on', lifetime: 'forever', origin: 'test' } as const;
  world.request(node, { kind: 'attribute', ...attribute });
}
