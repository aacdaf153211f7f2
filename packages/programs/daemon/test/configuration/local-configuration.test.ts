import { describe, expect, test } from 'vitest';
import { parseLocalConfiguration, SETTINGS } from '../../src/configuration/local-configuration.ts';

const parse = (value: unknown) =>
  parseLocalConfiguration(JSON.stringify(value), '/etc/holdfast/holdfast.json');

describe('local configuration', () => {
  test('requires only a name and a link, and has defaults for everything else', () => {
    expect(parse({ name: 'alpha', links: ['10.0.0.1'] })).toMatchObject({
      name: 'alpha',
      stateDir: '/var/lib/holdfast',
      socket: '/run/holdfast/holdfast.sock',
      links: [{ listen: '10.0.0.1:7420', advertise: '10.0.0.1:7420' }],
      ocfRoot: '/usr/lib/ocf',
      heartbeatIntervalMs: 200,
      detectionTimeoutMs: 1000,
      development: { control: false, marker: null },
    });
  });

  test.each([
    [100, 20],
    [300, 60],
    [799, 159],
    [800, 200],
    [30_000, 200],
  ])('with only a detection timeout of %i ms has a heartbeat every %i ms', (detectionTimeoutMs, expected) => {
    expect(parse({ name: 'a', links: ['10.0.0.1'], detectionTimeoutMs }).heartbeatIntervalMs).toBe(expected);
  });

  test('accepts two links with their own ports and IPv6 addresses', () => {
    const links = [{ listen: '10.0.0.1:99', advertise: 'alpha.example:99' }, 'fd00::1'];
    expect(parse({ name: 'a', links }).links).toEqual([
      { listen: '10.0.0.1:99', advertise: 'alpha.example:99' },
      { listen: '[fd00::1]:7420', advertise: '[fd00::1]:7420' },
    ]);
  });

  test('exposes the dashboard on the configured address, with a supplied or a generated certificate', () => {
    const dashboardOf = (dashboard: unknown) =>
      parse({ name: 'a', links: ['10.0.0.1'], dashboard }).dashboard;
    const listen = { host: '10.0.0.1', port: 7430 };
    expect(parse({ name: 'a', links: ['10.0.0.1'] }).dashboard).toBeNull();
    expect(dashboardOf('10.0.0.1')).toEqual({ listen, address: '10.0.0.1:7430', certificate: null });
    expect(dashboardOf({ listen: 'fd00::1' })?.address).toBe('[fd00::1]:7430');
    const files = { certificate: '/etc/ssl/a.crt', key: '/etc/ssl/a.key' };
    expect(dashboardOf({ listen: '10.0.0.1', address: 'a.example', ...files })).toEqual({
      listen,
      address: 'a.example:7430',
      certificate: files,
    });
    expect(() => dashboardOf({ listen: '10.0.0.1', key: '/k' })).toThrow(/both "certificate" and "key"/);
    expect(() => dashboardOf({ listen: 'a.example' })).toThrow(/"dashboard" must be "ADDRESS:PORT"/);
    expect(() => dashboardOf({ listen: '10.0.0.1', cert: '/c' })).toThrow(
      /unknown setting "cert" in "dashboard"/,
    );
    expect(() => dashboardOf(true)).toThrow(/"dashboard" must be/);
    for (const address of ['https://a.example', 'a.example/page', 'a b', 'a.example:7430; script-src *'])
      expect(() => dashboardOf({ listen: '10.0.0.1', address })).toThrow(/must be "HOST:PORT"/);
  });

  test.each([
    ['not JSON', '{', /invalid JSON/],
    ['a list', '[]', /expected a JSON object/],
    [
      'an unknown setting',
      '{"name":"a","links":["1.1.1.1"],"lnks":1}',
      /unknown setting "lnks" \(known: name/,
    ],
    ['no name', '{"links":["1.1.1.1"]}', /"name" must be a non-empty string/],
    ['a name with a slash', '{"name":"a/b","links":["1.1.1.1"]}', /"name" must consist of/],
    ['no links', '{"name":"a"}', /"links" must be a list/],
    ['a host name to listen on', '{"name":"a","links":["alpha"]}', /must be an IP address/],
    ['a relative state directory', '{"name":"a","links":["1.1.1.1"],"stateDir":"x"}', /absolute path/],
    ['a wrong log level', '{"name":"a","links":["1.1.1.1"],"logLevel":"loud"}', /one of debug, info/],
    [
      'a detection timeout of two heartbeats',
      '{"name":"a","links":["1.1.1.1"],"heartbeatIntervalMs":300,"detectionTimeoutMs":1000}',
      /at least 4 times/,
    ],
    [
      'a socket path that is too long',
      `{"name":"a","links":["1.1.1.1"],"socket":"/${'x'.repeat(110)}"}`,
      /longer than 107 bytes/,
    ],
  ])('refuses %s and names the setting', (_, text, message) => {
    expect(() => parseLocalConfiguration(text, '/f')).toThrow(message);
    expect(() => parseLocalConfiguration(text, '/f')).toThrow(/\/f/);
  });
});

test('docs/reference/daemon.md names every setting', async () => {
  const { readFileSync } = await import('node:fs');
  const guide = readFileSync(new URL('../../../../../docs/reference/daemon.md', import.meta.url), 'utf8');
  const listed = [...guide.matchAll(/^\| `(\w+)` \|/gm)].map((match) => match[1]).sort();
  expect(listed).toEqual([...SETTINGS].sort());
});

describe('agentEnvironment', () => {
  const read = (agentEnvironment: unknown) =>
    parse({ name: 'alpha', links: ['10.0.0.1'], agentEnvironment }).agentEnvironment;

  test('holds variables for agents', () => {
    expect(read({ AWS_PROFILE: 'cluster', no_proxy: '' })).toEqual({ AWS_PROFILE: 'cluster', no_proxy: '' });
    expect(read(undefined)).toEqual({});
  });

  test.each([
    [['A=1']],
    [{ A: 1 }],
    [{ 'A=B': 'x' }],
    [{ A: 'a\0' }],
    [{ PATH: '/opt' }],
    [{ HOLDFAST_NODE: 'x' }],
  ])('refuses %j', (value) => expect(() => read(value)).toThrow(/agentEnvironment/));
});
