// @module-tag soak
// @module-tag load

import type { ApiResponse, MemberVoteAnswer } from '@holdfast/protocol';
import { runSeed, Scenario } from '@holdfast/simulator';
import { describe, expect, test } from 'vitest';
import { measureChanges } from './change-costs.ts';
import { computePolicy } from './compute-policy.ts';
import { largeCluster, measureFrames, nodesWith } from './large-cluster.ts';

/** Repeats the request as the command does. Returns `done`, or the message of the refusal. */
function vote(scenario: Scenario, node: string, voter: boolean, via = 'n8'): string {
  for (let attempt = 0; attempt < 50; attempt++) {
    const responses: ApiResponse[] = [];
    scenario.world.request(via, { kind: 'memberVote', node, voter, origin: 'ann' }, (each) =>
      responses.push(each),
    );
    scenario.run(25_000, () => responses.length > 0);
    const [response] = responses;
    if (response?.ok && (response.value as MemberVoteAnswer).state === 'done') return 'done';
    if (response?.ok === false && !['TIMEOUT', 'NO_LEADER'].includes(response.error.code))
      return response.error.message;
    scenario.run(200);
  }
  return 'timed out';
}

function votersOf(scenario: Scenario): string {
  return [...nodesWith(scenario, 'leader'), ...nodesWith(scenario, 'voter')].sort().join();
}

function stop(scenario: Scenario, name: string): void {
  const { world } = scenario;
  world.stopped.add(name);
  world.request(name, { kind: 'leave', timeoutMs: 20_000 }, () => undefined);
  scenario.run(30_000, () => !world.host(name).node);
}

function start({ world }: Scenario, name: string): void {
  world.stopped.delete(name);
  world.startDaemon(name);
}

/** Expects that no checker has fired, that nothing was fenced, and that no node was ever suspected. */
function expectCalm({ world }: Scenario): void {
  expect(world.checkers.findings).toEqual([]);
  expect(world.fencing.executed).toBe(0);
  expect(
    world.trace.lines().filter((line) => /peer-(suspected|lost|unreachable)|link-down/.test(line)),
  ).toEqual([]);
}

describe('a cluster with non-voters', () => {
  test('costs a non-voter one frame per voter and heartbeat, and a voter one per node', () => {
    for (const size of [12, 24]) {
      const scenario = largeCluster(size);
      const frames = measureFrames(scenario, 5);
      expect(scenario.world.checkers.findings).toEqual([]);
      expect(frames['non-voter']).toBeLessThanOrEqual(5 * 5 + 2);
      for (const role of ['leader', 'voter'] as const) {
        expect(frames[role]).toBeGreaterThanOrEqual(5 * (size - 1) - size);
        expect(frames[role]).toBeLessThanOrEqual(5 * (size - 1) + size);
      }
    }
  });

  test('shows the other non-voters on a non-voter as the leader sees them', () => {
    const scenario = largeCluster(8);
    const offline = () =>
      scenario.world
        .host('n8')
        .node?.nodes()
        .flatMap(({ name, online }) => (online ? [] : name));
    expect(offline()).toEqual([]);
    scenario.world.broken.add('n7');
    scenario.world.powerOff('n7', 'test');
    scenario.run(2000);
    expect(offline()).toEqual(['n7']);
    for (const name of ['n1', 'n2']) scenario.world.host(name).pause();
    scenario.run(3000);
    expect(offline()).toEqual(['n1', 'n2', 'n4', 'n5', 'n6', 'n7']);
  });

  test('is found by a node that knows none of the present voters', () => {
    const scenario = largeCluster(8);
    const { world } = scenario;
    stop(scenario, 'n8');
    // The new voters get new identities, so that n8 refuses their connections.
    for (const name of ['n4', 'n5', 'n6']) {
      stop(scenario, name);
      world.host(name).replaceDisk();
      world.stopped.delete(name);
      scenario.join(name, 'n7');
      expect(vote(scenario, name, true, 'n7')).toBe('done');
    }
    for (const name of ['n1', 'n2', 'n3']) {
      expect(vote(scenario, name, false, 'n7')).toBe('done');
      stop(scenario, name);
    }
    start(scenario, 'n8');
    scenario.run(20_000);
    expect(
      world
        .host('n8')
        .node?.status()
        ?.nodes.find(({ name }) => name === 'n8')?.state,
    ).toBe('online');
    expect(world.host('n8').node?.inspect().voters).toEqual(['n4', 'n5', 'n6']);
    expect(measureFrames(scenario, 5)['non-voter']).toBeLessThanOrEqual(3 * 5 + 2);
    expect(world.checkers.findings).toEqual([]);
  });

  test('survives random faults while votes move', () => {
    expect(runSeed({ seed: 1, computePolicy, minutes: 4, design: { shape: 'large' } }).findings).toEqual([]);
  });
});

describe('a change of votes', () => {
  test('replaces every voter, including the leader, without a suspicion', () => {
    const scenario = largeCluster(8, 1, 100_000);
    for (const [from, to] of [
      ['n1', 'n4'],
      ['n2', 'n5'],
      ['n3', 'n6'],
    ] as const) {
      expect(vote(scenario, to, true)).toBe('done');
      expect(vote(scenario, from, false)).toBe('done');
    }
    scenario.run(5000);
    expect(votersOf(scenario)).toBe('n4,n5,n6');
    expect(measureFrames(scenario, 5)['non-voter']).toBeLessThanOrEqual(3 * 5 + 2);
    expectCalm(scenario);
  });

  test('is audited once, and survives a restart', () => {
    const scenario = largeCluster(8);
    for (const _ of [1, 2])
      expect([vote(scenario, 'n4', true), vote(scenario, 'n2', false)]).toEqual(['done', 'done']);
    for (const name of ['n4', 'n2']) {
      stop(scenario, name);
      start(scenario, name);
      scenario.run(5000);
    }
    expect(votersOf(scenario)).toBe('n1,n3,n4');
    const actions = scenario.world
      .host('n8')
      .node?.audits()
      .map(({ action }) => action);
    expect(actions?.filter((each) => each.startsWith('vote'))).toEqual([
      'vote of n4 turned on',
      'vote of n2 turned off',
    ]);
  });

  test('is refused for an offline node, a lost voter, the last voter, and if it would cost quorum', () => {
    const scenario = largeCluster(8);
    const { world } = scenario;
    stop(scenario, 'n7');
    expect(vote(scenario, 'n7', true)).toContain('it is not online');
    world.fencing.faults = { ...world.fencing.faults, failure: 1 };
    world.host('n3').pause();
    // Longer than the tolerance.
    scenario.run(8000);
    expect(vote(scenario, 'n3', false)).toContain('it is lost and has not been fenced');
    expect(vote(scenario, 'n2', false)).toContain('no quorum without n3');
    world.host('n3').resume();
    scenario.run(15_000);
    expect([vote(scenario, 'n3', false), vote(scenario, 'n1', false)]).toEqual(['done', 'done']);
    expect(vote(scenario, 'n2', false)).toContain('it is the last voter');
    expect(world.checkers.findings).toEqual([]);
  });

  test('gives a witness no veto, and does not take its vote', () => {
    const scenario = new Scenario({ seed: 1, computePolicy, design: { shape: 'witness' } });
    expect(vote(scenario, 'n2', false, 'n1')).toContain('witnesses would hold half of the votes');
    expect(vote(scenario, 'n3', false, 'n1')).toContain('holdfast cluster remove n3');
  });
});

test('the bytes of a change grow in proportion to the number of nodes', () => {
  const [small, large] = [12, 24].map((size) => measureChanges(largeCluster(size)));
  expect(small?.size).toBe(4);
  for (const [change, { bytes }] of small ?? []) {
    expect(bytes, change).toBeGreaterThan(0);
    expect(large?.get(change)?.bytes, change).toBeLessThan(2.4 * bytes);
  }
});
