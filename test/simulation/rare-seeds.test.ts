// @module-tag system

import { expect, test } from 'vitest';
import { CAMPAIGNS } from './campaigns.ts';
import { expectNoSurprise } from './expect-no-surprise.ts';

test.each([
  ['a stop by hand just before the first monitor costs no node', 'operator', 962470162],
  ['a guest is not restarted because the source of its failed migration shuts down', 'operator', 962470454],
  ['a resource that two nodes report in maintenance is not reloaded', 'faults', 282301687],
  ['a full disk does not keep a floating IP on two nodes that have restarted', 'faults', 282301700],
  ['a standby stops what depends on a group with a dead and an unstoppable member', 'stacks', 795656770],
  ['a voter that crashes just after the demotion of the other one is elected again', 'operator', 795656934],
  [
    'a service starts beside an instance with a broken agent if the other nodes are full',
    'stacks',
    795657228,
  ],
  ['a primary stays in spite of standby for a dependent that cannot leave', 'stacks', 556946618],
] as const)('%s', (_, campaign, seed) => {
  expect(CAMPAIGNS[campaign](seed, 0).findings).toEqual([]);
});

test('an edit that clears the failure of a crashed resource lets no dependent start before the recovery', () => {
  expectNoSurprise('activity/group/crash/own-timeout/early', '--seed', '1');
});
