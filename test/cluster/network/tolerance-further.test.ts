// @module-tag soak
// @module-tag exclusive
// @module-tag load

import { describe, expect, test } from 'vitest';
import {
  BAD_LINK,
  expiredLeases,
  FAULTS,
  type Fault,
  LOSS,
  loss,
  NO_COST,
  SETUPS,
  targetsOf,
  trial,
} from '../../harness/products/faults.ts';
import type { Setup } from '../../harness/products/product-cluster.ts';
import { open, reason } from './tolerant-cluster.ts';

for (const [shift, [name, setup]] of Object.entries<Setup>(SETUPS.holdfast).entries())
  describe.skipIf(reason)(name, () => {
    for (const [at, [title, fault]] of Object.entries<Fault>({ ...FAULTS, [LOSS]: loss(60_000) }).entries()) {
      // The targets take turns. The benchmark tries all of them.
      const targets = targetsOf(fault, setup);
      const target = targets[(at + shift) % targets.length];
      if (target)
        test(`${title} (${target}): no reset and no interruption`, async () => {
          expect(await trial(await open(setup), fault, target)).toEqual(NO_COST);
        });
    }

    test(`${BAD_LINK}: no lease expires`, async () => {
      const cluster = await open({ ...setup, links: ['link0', 'link1'] });
      const beganMs = Date.now();
      expect(await trial(cluster, loss(30_000), 'active follower')).toEqual(NO_COST);
      expect(expiredLeases(cluster, beganMs)).toBe(0);
    });
  });
