// @module-tag system

import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseAgentMetadata } from '@holdfast/formats';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { BuiltAgents, isMissing, isRoot } from './built-agents.ts';

const agents = new BuiltAgents();
beforeAll(() => agents.start());
afterAll(() => agents.stop());

const NAMES = [
  'addresses',
  'data-directory',
  'database',
  'direct-server',
  'dlm',
  'drain',
  'endpoint',
  'filesystem',
  'mariadb',
  'mongodb',
  'mysql',
  'pgbouncer',
  'pool',
  'pool-member',
  'postgres',
  'provider-address',
  'routes',
  'service',
  'track-script',
  'tracker',
  'vip',
];

test('every agent has a launcher, parsable metadata and a README', async () => {
  expect(readdirSync(join(agents.directory, 'dist/ocf/holdfast')).sort()).toEqual(NAMES);
  for (const name of NAMES) {
    const { output = '' } = await agents.run(name, 'meta-data', {});
    const parsed = parseAgentMetadata(output);
    expect(parsed, name).toMatchObject({ ok: true, metadata: { name } });
    if (!parsed.ok) continue;
    const actions = parsed.metadata.actions.map((action) => action.name);
    expect(actions).toEqual(
      expect.arrayContaining(['start', 'stop', 'monitor', 'validate-all', 'meta-data']),
    );
    const readme = readFileSync(new URL(`../ocf/${name}/README.md`, import.meta.url), 'utf8');
    for (const parameter of parsed.metadata.parameters)
      expect(readme, name).toContain(`\`${parameter.name}\``);
  }
});

test('stop succeeds with missing parameters, since nothing can have been started', async () => {
  for (const name of NAMES) {
    if (name === 'database' || name === 'postgres') continue;
    expect(await agents.run(name, 'stop', {}), name).toMatchObject({ rcCode: 0, opStatus: 0 });
  }
});

test('a missing parameter returns "not configured" and names the parameter', async () => {
  const result = await agents.run('vip', 'start', {});
  expect(result).toMatchObject({ rcCode: 6, exitReason: 'parameter ip is required' });
});

const skipTester = isMissing(
  { root: isRoot, 'ocf-tester': existsSync('/usr/sbin/ocf-tester') },
  'the run of ocf-tester',
);
describe.skipIf(skipTester)("Debian's ocf-tester", () => {
  test.each<[string, Record<string, string>]>([
    ['vip', { ip: '127.0.0.77', nic: 'lo' }],
    ['filesystem', { device: 'tmpfs', fstype: 'tmpfs', directory: `${agents.directory}/mount` }],
    ['service', { command: 'exec sleep 100' }],
    ['data-directory', { directory: `${agents.directory}/data` }],
    ['endpoint', { listen: '127.0.0.1:7999', target: '127.0.0.1:7998' }],
  ])(
    'passes %s',
    (name, parameters) => {
      const options = Object.entries(parameters).map(([key, value]) => `-o ${key}='${value}'`);
      const launcher = join(agents.directory, 'dist/ocf/holdfast', name);
      const tester = `ip link set lo up; exec ocf-tester -n tester ${options.join(' ')} ${launcher}`;
      const result = spawnSync('unshare', ['--net', '/bin/sh', '-c', tester], {
        encoding: 'utf8',
        env: {
          ...process.env,
          OCF_ROOT: '/usr/lib/ocf',
          HA_RSCTMP: `${agents.directory}/run`,
          HOLDFAST_NODE_BINARY: process.execPath,
        },
      });
      expect(result.stdout.split('\n').filter((line) => line.startsWith('* rc='))).toEqual([]);
      expect(result.stdout).toContain('passed all tests');
    },
    60_000,
  );
});
