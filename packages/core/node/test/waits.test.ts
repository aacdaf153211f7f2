import { CrmCluster, FENCING, service } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';
import { type AbsentPeer, graceOf } from '../src/leader/nodes/grace-periods.ts';
import { CLAIM_MS, deriveTiming } from '../src/timing.ts';

const DEFAULTS = { heartbeatIntervalMs: 200, detectionTimeoutMs: 1000 };

describe('a wait', () => {
  test('is shown by every node with its reason and end, logged once, and dropped when it is over', () => {
    const cluster = new CrmCluster(`${FENCING}\n${service('db')}\nlocation on-n3 db 100: n3`);
    cluster.submit({ kind: 'timing', toleranceMs: 5000, origin: 'test' });
    cluster.run(2000);
    expect(cluster.status().waits).toBeUndefined();
    cluster.pause('n3');
    cluster.run(3000);
    const { waits = [] } = cluster.host('n2').node?.status() ?? {};
    expect(waits).toEqual([
      {
        name: 'tolerance',
        node: 'n3',
        awaited: 'the return of n3',
        reason: 'a short silence is tolerated',
        untilMs: expect.any(Number),
      },
    ]);
    cluster.resume('n3');
    cluster.run(2000);
    expect(cluster.status().waits).toBeUndefined();
    const logged = cluster.logged('waiting').filter((line) => line.includes('return of n3'));
    expect(logged).toEqual([
      expect.stringMatching(/waiting up to [45] s for the return of n3, because a short silence/),
    ]);
  });

  test('for the next attempt follows a failed fencing', () => {
    const cluster = new CrmCluster(`${FENCING}\n${service('db')}\nlocation on-n3 db 100: n3`);
    cluster.fenceWorks = false;
    cluster.kill('n3', true);
    const isShown = () =>
      cluster.status().waits?.some(({ name, node }) => name === 'fencing-retry' && node === 'n3') === true;
    expect(cluster.run(10_000, isShown)).toBe(true);
  });
});

describe('a refused vote', () => {
  test('is logged once with its reason, although the candidate keeps asking', () => {
    const cluster = new CrmCluster(`${FENCING}\n${service('db')}`);
    cluster.submit({ kind: 'timing', toleranceMs: 5000, origin: 'test' });
    cluster.run(2000);
    expect(cluster.leader()?.name).toBe('n1');
    cluster.cut('n1', 'n3');
    cluster.run(4000);
    expect(cluster.logged('vote-refused').filter((line) => line.includes('lease'))).toEqual([
      expect.stringMatching(/refused to vote for n3 in term \d+, because the lease of the present leader/),
    ]);
  });
});

describe('the verdict on an absent node', () => {
  const lost: AbsentPeer = {
    nowMs: 100_000,
    timing: deriveTiming(DEFAULTS),
    state: 'lost',
    toleratedUntilMs: 0,
    leaderHasMajority: true,
    unseenSinceMs: undefined,
    dialledSinceMs: undefined,
    isBack: false,
    isHeard: false,
    isFollowing: false,
    hasNothingToRecover: false,
    sinceMs: 100_000,
    isBooting: false,
    linksReturnUntilMs: 0,
    stoppedByMs: 0,
  };

  test('grants no grace period after a plain failure', () => {
    expect(graceOf(lost)).toBeUndefined();
  });

  test.each<[Partial<AbsentPeer>, string, number]>([
    [{ state: 'silent', toleratedUntilMs: 104_000 }, 'tolerance', 104_000],
    [{ state: 'left', toleratedUntilMs: 104_000 }, 'tolerance', 104_000],
    [{ leaderHasMajority: false }, 'isolated-leader', Number.POSITIVE_INFINITY],
    [{ unseenSinceMs: 90_000 }, 'cluster-start', 110_000],
    [{ isBooting: true }, 'boot', 105_000],
    [{ state: 'unreachable' }, 'partial-reachability', 105_000],
    [{ state: 'unreachable', isFollowing: true }, 'partial-reachability', 120_000],
    [{ state: 'unreachable', sinceMs: 0, stoppedByMs: 101_000 }, 'unsafe-recovery', 101_000],
  ])('for %j is the period %s', (facts, name, untilMs) => {
    expect(graceOf({ ...lost, ...facts })).toMatchObject({ name, untilMs });
  });
});

test.each([0, 2000, 5000, 30_000])(
  'with a tolerance of %i ms, a claim ends before the stop, and that before the reset',
  (toleranceMs) => {
    const { detectionMs, toleratedMs, leaseMs, holdMs, shortestWatchdogMs } = deriveTiming(
      DEFAULTS,
      toleranceMs,
      true,
    );
    const claimEndsMs = Math.max(detectionMs + CLAIM_MS, toleratedMs);
    expect(leaseMs + holdMs).toBeGreaterThanOrEqual(claimEndsMs);
    expect(shortestWatchdogMs).toBeGreaterThan(holdMs + detectionMs);
  },
);
