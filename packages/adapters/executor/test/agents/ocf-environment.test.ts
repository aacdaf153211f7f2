// @module-tag system

import { readFileSync } from 'node:fs';
import { baseEnvironment, ocfEnvironment } from '@holdfast/formats';
import { expect, test } from 'vitest';
import { OPERATION_MARK } from '../../src/spawner/spawn-protocol.ts';

const RUN = {
  runId: 1,
  class: 'ocf',
  provider: 'p',
  type: 't',
  resource: 'r',
  operation: 'monitor',
  intervalMs: 0,
  timeoutMs: 1000,
  attributes: { OCF_CHECK_LEVEL: '10', trace_ra: '1', trace_file: '/x' },
};

test('docs/reference/agents.md documents every environment variable that agents receive', () => {
  const guide = readFileSync(new URL('../../../../../docs/reference/agents.md', import.meta.url), 'utf8');
  const base = baseEnvironment(
    { ocfRoot: '/o', runFolder: '/r', nodeBinary: '/n', commandDirectory: '/c' },
    {},
  );
  const names = [...Object.keys(base), ...Object.keys(ocfEnvironment(RUN)), OPERATION_MARK];
  const general = names.filter((name) => !/^OCF_RESKEY_(CRM_meta_|trace_)/.test(name));
  expect(general.filter((name) => !guide.includes(`\`${name}\``))).toEqual([]);
});

test('PATH starts with the cluster commands, always includes the system directories and has no duplicates', () => {
  const host = { ocfRoot: '/o', runFolder: '/r', nodeBinary: '/n', commandDirectory: '/c' };
  expect(baseEnvironment(host, { PATH: '/own:/usr/bin' }).PATH).toBe(
    '/c:/own:/usr/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/sbin:/bin',
  );
  expect(baseEnvironment({ ...host, more: { LC_ALL: 'x' } }, {}).LC_ALL).toBe('x');
});

test.each([
  ['3.0.14', '3.20.5'],
  ['3.19.7', '3.20.5'],
  ['3.20.1', '3.20.1'],
  ['4.0', '4.0'],
])('feature set %s is reported to agents as %s', (given, shown) => {
  const env = ocfEnvironment({ ...RUN, attributes: { crm_feature_set: given } });
  expect(env.OCF_RESKEY_crm_feature_set).toBe(shown);
});

test('agents get a home directory and the proxy variables, but nothing else from the daemon', () => {
  const host = { ocfRoot: '/ocf', runFolder: '/run/x', nodeBinary: '/node' };
  const proxies = { https_proxy: 'http://proxy:3128', NO_PROXY: 'localhost' };
  const environment = baseEnvironment(host, { ...proxies, NOTIFY_SOCKET: '/run/notify' });
  expect(environment).toMatchObject({ ...proxies, HOME: '/root' });
  expect(environment).not.toHaveProperty('NOTIFY_SOCKET');
  expect(baseEnvironment(host, { HOME: '/home/ann' }).HOME).toBe('/home/ann');
});
