import type { PoolServerState } from '@holdfast/pool';
import { expect, test } from 'vitest';
import { formatPool, type PoolView } from '../../src/status/format-pool.ts';
import { paint } from '../../src/status/terminal-colours.ts';

const POOL: PoolView = {
  id: 'balancer',
  node: 'n1',
  service: '10.0.0.100:80',
  backend: 'haproxy',
  servers: [
    { name: 'web1', place: '10.0.0.1:8000', weight: 1, state: 'up', sinceMs: 0, connections: 12 },
    { name: 'web2', place: '10.0.0.2:8000', weight: 10, state: 'off', sinceMs: 10_000, connections: 1 },
    { name: 'web3', place: '10.0.0.3:8000', weight: 1, state: 'down', sinceMs: 0, problem: 'ECONNREFUSED' },
  ],
};

test("shows the backend of a pool and each server's state, age, connections and failure reason", () => {
  expect(formatPool(POOL, 40_000, paint(false))).toEqual([
    'balancer on n1: 10.0.0.100:80, 1 of 3 servers receiving traffic via haproxy',
    '  web1  10.0.0.1:8000  weight 1   up for 40 s    12 connections',
    '  web2  10.0.0.2:8000  weight 10  off for 30 s   1 connection',
    '  web3  10.0.0.3:8000  weight 1   down for 40 s: ECONNREFUSED',
  ]);
});

test('omits the connections and the backend for a pool state from an older version that lacks them', () => {
  const { backend: _, servers, ...older } = POOL;
  const plain = servers.slice(0, 1).map(({ connections: _connections, ...rest }) => rest);
  expect(formatPool({ ...older, servers: plain }, 40_000, paint(false))).toEqual([
    'balancer on n1: 10.0.0.100:80, 1 of 1 servers receiving traffic',
    '  web1  10.0.0.1:8000  weight 1  up for 40 s',
  ]);
});

test('does not count the sorry server in the pool, and explains why a healthy server gets no clients', () => {
  const [up, off] = POOL.servers as [PoolServerState, PoolServerState];
  const servers = [
    off,
    { ...up, state: 'down' as const, problem: 'ECONNREFUSED' },
    { ...up, state: 'sorry' as const },
  ];
  const [head, first] = formatPool({ ...POOL, servers }, 40_000, paint(false));
  expect(head).toBe(
    'balancer on n1: 10.0.0.100:80, 0 of 2 servers receiving traffic via haproxy: traffic goes to the sorry server',
  );
  expect(first).toMatch(/off for 30 s .*: the total weight of the healthy servers is below minimum_weight$/);
});
