// @module-tag system

import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type PoolServer, readServer } from '@holdfast/pool';
import { afterAll, describe, expect, test } from 'vitest';
import type { DesiredService } from '../../ocf/pool/balancer.ts';
import { haproxyConfiguration, haproxyServers } from '../../ocf/pool/haproxy-configuration.ts';
import { isMissing } from '../built-agents.ts';
import { desiredService } from '../desired-service.ts';

const directory = mkdtempSync(join(tmpdir(), 'haproxy-configuration-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
const paths = { socket: join(directory, 'control'), peers: join(directory, 'peers') };
const six = {
  address: 'fd00::100',
  shares: [{ server: readServer('[fd00::1]:80') as PoolServer, parts: 1 }],
};

const skipped = isMissing(
  { haproxy: existsSync('/usr/sbin/haproxy') },
  'a look at configurations by HAProxy',
);
describe.skipIf(skipped)('HAProxy accepts the generated configuration', () => {
  test.each<[string, Partial<DesiredService>]>([
    ['round robin', {}],
    ['least connections on several ports', { method: 'least-connections', ports: [80, 443] }],
    ['source hash', { method: 'source-hash', resting: [] }],
    ['sticky clients', { stickyMs: 60_000 }],
    ['HTTP mode with a cookie', { mode: 'http', cookie: 'SERVER', pool: 'web:pool "1"' }],
    ['IPv6', { ...six, stickyMs: 1000, resting: [] }],
    ['no server', { shares: [], resting: [] }],
  ])('%s', (_, more) => {
    const file = join(directory, 'haproxy.cfg');
    writeFileSync(file, haproxyConfiguration(desiredService(more), paths).text);
    const { status, stderr } = spawnSync('haproxy', ['-c', '-q', '-f', file], { encoding: 'utf8' });
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
  });
});

test("weights are scaled to HAProxy's range, and a nonzero share never becomes zero", () => {
  const shares = [1000, 10, 1].map((parts, at) => ({
    server: readServer(`10.0.0.${at}`) as PoolServer,
    parts,
  }));
  expect(haproxyServers(desiredService({ shares })).map(({ weight }) => weight)).toEqual([256, 3, 1, 0]);
});
