// @module-tag system

import { Scenario } from '@holdfast/simulator';
import { describe, expect, it } from 'vitest';
import { computePolicy } from './compute-policy.ts';
import { electByForgottenVote } from './forgotten-vote.ts';

describe('rule 16: a node whose disk was restored from a backup', () => {
  it.each([0, 1, 3])(
    'does not help to elect a candidate that lacks committed entries (%i restarts in between)',
    (restarts) => {
      const { findings, isOutdated, ledMeanwhile } = electByForgottenVote(restarts);
      expect(findings).toEqual([]);
      expect(isOutdated).toBe(true);
      expect(ledMeanwhile).toEqual([]);
    },
  );

  it('exits, loses its vote and does not rejoin by itself', () => {
    const design = { shape: 'plain', hosts: 3, fencing: true, linkCount: 1 } as const;
    const run = new Scenario({ seed: 1, computePolicy, design });
    const { world } = run;
    const leader = [...world.hosts.values()].find((host) => host.node?.inspect().role === 'leader');
    const name = world.design.hostNames.find((each) => each !== leader?.name) ?? '';
    const host = world.host(name);
    const copy = host.disk.load();
    for (let write = 0; write < 10; write++) {
      const attribute = { kind: 'attribute', node: name, name: `x${write}`, value: '1' } as const;
      world.request(name, { ...attribute, lifetime: 'forever', origin: 'test' }, () => undefined);
      run.run(300);
    }
    world.observeQuorum();
    host.terminateDaemon('killed', false);
    host.disk.restore(copy);
    world.checkers.log.wiped(name);
    world.startDaemon(name);
    run.run(5000);
    expect(world.isOutdated(name)).toBe(true);
    expect(leader?.node?.inspect().voters).not.toContain(name);
    expect(leader?.node?.status()?.warnings.join()).toContain(
      `The store of ${name} is outdated: it lacks acknowledged data`,
    );
    // The node does not rejoin by itself, however often it is started.
    world.startDaemon(name);
    run.run(60_000);
    expect(host.node).toBeNull();
    expect(world.checkers.findings).toEqual([]);
  });
});
