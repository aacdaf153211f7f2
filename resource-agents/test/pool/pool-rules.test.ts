// @module-tag system

import { findByEnvironment } from '@holdfast/agent-sdk';
import { isGoodStatus, readServer, serverText } from '@holdfast/pool';
import { describe, expect, test } from 'vitest';
import { checkServer } from '../../ocf/pool/check-server.ts';
import { readSettings } from '../../ocf/pool/read-settings.ts';
import { afterCheck, type ServerHealth } from '../../ocf/pool/server-health.ts';
import { computeShares } from '../../ocf/pool/server-shares.ts';

const server = (text: string) => {
  const read = readServer(text);
  if (typeof read === 'string') throw new Error(read);
  return read;
};
const up = (sinceMs = 0): ServerHealth => ({ up: true, against: 0, sinceMs });
const down: ServerHealth = { up: false, against: 0, sinceMs: 0 };

describe('a pool server', () => {
  test.each([
    ['10.0.0.1', { name: '10.0.0.1', address: '10.0.0.1', weight: 1 }],
    ['10.0.0.1:8000', { name: '10.0.0.1:8000', address: '10.0.0.1', port: 8000, weight: 1 }],
    ['web1=10.0.0.1:8000*0', { name: 'web1', address: '10.0.0.1', port: 8000, weight: 0 }],
    ['fd00::1', { name: 'fd00::1', address: 'fd00::1', weight: 1 }],
    ['a=[fd00::1]:80*3', { name: 'a', address: 'fd00::1', port: 80, weight: 3 }],
  ])('is parsed from %s', (text, expected) => {
    expect(readServer(text)).toEqual(expected);
    expect(readServer(serverText(server(text)))).toEqual(expected);
  });

  test.each(['web1', 'web1:80', '10.0.0.1:0', '10.0.0.1:99999', '10.0.0.1*2000', ''])(
    'is rejected for "%s"',
    (text) => {
      expect(readServer(text)).toBeTypeOf('string');
    },
  );
});

test('a pool accepts as many servers as fit into its reported state, and the error gives that limit', () => {
  const read = (count: number, name: string) => {
    const servers = Array.from({ length: count }, (_, at) => `${name}${at}=10.0.${at >> 8}.${at % 256}:8000`);
    const parameters = { ip: '10.1.0.1', port: '80', protocol: 'tcp', backend: 'nftables' };
    const all = { ...parameters, servers: servers.join(' ') } as Parameters<typeof readSettings>[0];
    return readSettings(all, { pool: 'web', forwardsOnlyPools: false }).servers.length;
  };
  expect(read(2000, 'web')).toBe(2000);
  expect(() => read(2000, 'a-server-with-a-long-name-')).toThrow(
    'parameter servers: too many servers (2000); a pool can hold about 1600 such entries',
  );
});

test('a server changes state after rise or fall consecutive checks, and the first check counts immediately', () => {
  const limits = { rise: 2, fall: 3 };
  const states = (checks: string) => {
    let health: ServerHealth | undefined;
    return [...checks].map((each, at) => {
      health = afterCheck(health, each === '+' ? undefined : 'no answer', limits, at);
      return health.up ? 'U' : 'D';
    });
  };
  expect(states('+--+---++').join('')).toBe('UUUUUUDDU');
  expect(states('-+-++').join('')).toBe('DDDDU');
});

describe('new connections', () => {
  const servers = [
    { server: server('a=10.0.0.1*3'), health: up() },
    { server: server('b=10.0.0.2'), health: up(900) },
    { server: server('c=10.0.0.3'), health: down },
    { server: server('d=10.0.0.4*0'), health: up() },
  ];
  const base = { servers, leastWeight: 1, slowStartMs: 0, nowMs: 1000 };
  const parts = (options: Parameters<typeof computeShares>[0]) =>
    computeShares(options).map((each) => `${each.server.name}${each.parts}`);

  test('go to healthy servers by weight', () => expect(parts(base)).toEqual(['a3', 'b1']));

  test('go to the sorry server below the minimum weight, or to the remaining servers if there is none', () => {
    const sorryServer = server('sorry=10.0.0.9');
    expect(parts({ ...base, leastWeight: 5, sorryServer })).toEqual(['sorry1']);
    // Too few servers are better than none.
    expect(parts({ ...base, leastWeight: 5 })).toEqual(['a3', 'b1']);
    expect(parts({ ...base, leastWeight: 4, sorryServer })).toEqual(['a3', 'b1']);
  });

  test('ramp up slowly on a recovered server, unless it is the only one', () => {
    expect(parts({ ...base, slowStartMs: 1000 })).toEqual(['a30', 'b2']);
    expect(parts({ ...base, slowStartMs: 1000, servers: servers.slice(1) })).toEqual(['b1']);
  });
});

test('accepted HTTP statuses are given as numbers and ranges', () => {
  const good = [200, 204, 299, 401, 301, 500].filter((status) => isGoodStatus('200-299, 401', status));
  expect(good).toEqual([200, 204, 299, 401]);
  expect(isGoodStatus('', 200)).toBe(false);
});

describe('a command health check', () => {
  const check = (ask: string, timeoutMs = 5000) =>
    checkServer({ kind: 'command', ask, statuses: '', timeoutMs }, { host: '10.9.9.9', port: 80 });

  test("receives the server's address and port, and reports why it failed", async () => {
    expect(await check('test "$POOL_SERVER:$POOL_PORT" = 10.9.9.9:80')).toBeUndefined();
    expect(await check('echo first >&2; echo no answer >&2; exit 2')).toBe('no answer');
    expect(await check('exit 2')).toBe('the check command exited with status 2');
  });

  test('leaves no process behind, whether or not it times out', async () => {
    const mark = `${process.pid}`;
    expect(await check(`export HF_CHECK=${mark}; sleep 60 & sleep 60; true`, 200)).toContain(
      'timed out after 200 ms',
    );
    expect(await check(`export HF_CHECK=${mark}; sleep 60 & true`)).toBeUndefined();
    await expect.poll(() => findByEnvironment('HF_CHECK', mark)).toEqual([]);
  });
});
