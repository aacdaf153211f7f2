import { type PoolServerState, type PoolState, poolStateFromText, poolStateToText } from '@holdfast/pool';
import { expect, test } from 'vitest';

const SINCE = 1_798_019_226_927;

function pool(count: number, more: (at: number) => Partial<PoolServerState> = () => ({})): PoolState {
  const servers = Array.from({ length: count }, (_, at): PoolServerState => {
    const place = `10.0.${at >> 8}.${at % 256}:8000`;
    return { name: place, place, weight: 1, state: 'up', sinceMs: SINCE, connections: at, ...more(at) };
  });
  return { service: '10.0.0.100:80,443', backend: 'nftables', servers };
}

test('a small pool is encoded in the format that version 0.3 reads', () => {
  const state = pool(200);
  expect(JSON.parse(decodeURIComponent(poolStateToText(state)))).toEqual(state);
  expect(poolStateFromText(poolStateToText(state))).toEqual(state);
});

test('a pool with thousands of servers fits into one command-line argument and round-trips', () => {
  const state = pool(2500, (at) => ({
    ...(at % 2 === 0 ? { name: `web ${at}, "größte"|;%` } : {}),
    ...(at % 3 === 0 ? { state: 'down' as const, problem: `answers with status ${500 + (at % 9)}` } : {}),
  }));
  expect(poolStateFromText(poolStateToText(state))).toEqual(state);
  const plain = poolStateToText(pool(2500));
  expect(plain.length).toBeLessThan(128 * 1024);
  expect(plain).toMatch(/^[\w.,;:|%-]+$/);
});

test('many distinct failure reasons do not push the encoding over its size limit', () => {
  const state = pool(2500, (at) => ({ state: 'down', problem: `${at} ${'?'.repeat(1000)}` }));
  const text = poolStateToText(state);
  expect(text.length).toBeLessThan(128 * 1024);
  const problems = poolStateFromText(text)!.servers.map(({ problem = '' }) => problem);
  expect(problems[99]).toBe(`99 ${'?'.repeat(57)}`);
  expect(problems[100]).toBe('reason not reported');
});

test.each(['', '2;', '2;a;b;c', '2;a;b;c;d', '2;%;;;', '%7B%7D', '[]'])(
  'rejects %j as a pool state',
  (text) => {
    expect(poolStateFromText(text)).toBeUndefined();
  },
);
