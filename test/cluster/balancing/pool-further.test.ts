// @module-tag soak

import { existsSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { until } from '../../harness/timing.ts';
import { reason, usePool } from './pool-cluster.ts';

const noChange = existsSync('/usr/sbin/haproxy') ? undefined : 'HAProxy is not installed';
if (noChange) console.log(`another back end for a running pool: skipped, ${noChange}`);

describe.skipIf(reason)('a pool whose servers and balancers run on cluster nodes', () => {
  const { cluster, answers, next, failures, director } = usePool();

  test.skipIf(noChange !== undefined)(
    'no request fails while the backend changes to HAProxy and back',
    async () => {
      const since = answers.length;
      const front = cluster.machine(await director());
      for (const backend of ['haproxy', 'nftables']) {
        await front.holdfast(`resource param balancer set backend ${backend}`);
        await until(`${backend} on every machine`, 60_000, async () => {
          const shown = await front.holdfast('pool status');
          if (shown.split(`3 of 3 servers receiving traffic via ${backend}`).length === 4) return true;
          throw new Error(shown);
        });
        expect(new Set(await next(20)).size).toBe(3);
      }
      expect(failures(since)).toEqual([]);
    },
  );
});
