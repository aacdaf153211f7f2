import { PassThrough, Writable } from 'node:stream';
import { printConfiguration, readConfiguration } from '@holdfast/formats';
import { validateConfiguration } from '@holdfast/model';
import { afterEach, expect, test, vi } from 'vitest';
import { collectValues } from '../../../../libraries/admin/src/example/collect-values.ts';
import { loadExample } from '../../../../libraries/admin/src/example/example-files.ts';
import { fillExample } from '../../../../libraries/admin/src/example/fill-example.ts';
import { forecastPlacement } from '../../../../libraries/admin/src/example/placement-forecast.ts';
import { TerminalPrompter } from '../../../../libraries/admin/src/example/terminal-prompter.ts';
import { commandLine } from '../../src/command/command-line.ts';
import { Example } from '../../src/commands/example.ts';
import { FakeControlServer } from '../fake-control-server.ts';
import { type Outcome, runAt, runCommand } from '../run-command.ts';

afterEach(() => {
  process.exitCode = 0;
  vi.restoreAllMocks();
});

const set = (...pairs: readonly string[]): string[] => pairs.flatMap((pair) => ['--set', pair]);
const write = (name: string, machines: string, ...pairs: readonly string[]): Promise<Outcome> =>
  runCommand(Example, [name, '--for', machines, ...set(...pairs)]);

const PAIR = ['address=192.0.2.10', 'unit=nginx'];

test('lists the examples, except the one for development', async () => {
  const { out } = await runCommand(Example, []);
  expect(out).toMatch(/^hot-standby +Hot standby pair: /m);
  expect(out).not.toContain('first-cluster');
});

test('pgbouncer has a database of its own only with the values that 0.12.0 asked for', async () => {
  const values = ['poolers=app1', 'password=secret'];
  expect((await write('pgbouncer', 'a1,a2', ...values, 'power=none', 'synchronous=on')).out).toContain(
    'primitive pooled-pg',
  );
  expect((await write('pgbouncer', 'a1,a2', ...values)).out).toMatch(/^(?!.*pooled-pg).*primitive poolers/s);
});

test('generates an example for the given nodes, with a placement forecast', async () => {
  const power = ['power=192.0.2.101,192.0.2.102', 'power_password=a "b" {unit} #c\\'];
  const { out, code } = await write('hot-standby', 'a1,a2', ...PAIR, ...power);
  expect(code).toBe(0);
  expect(out).toContain('primitive server systemd:nginx \\\n    op monitor');
  expect(out).toContain('pcmk_host_list=a2 ip=192.0.2.102 username=admin');
  expect(out).toContain('password="a \\"b\\" {unit} #c\\\\" lanplus');
  expect(out).toMatch(/^# {3}a1 lost +address, server$/m);
});

test.each([
  ['hot-standby', PAIR],
  ['haproxy-pair', ['address=192.0.2.10', 'servers=192.0.2.21']],
])('%s offers availability, which needs no fence device', async (name, pairs) => {
  const exclusive = await write(name, 'a1,a2', ...pairs, 'power=none');
  expect(exclusive.out).toMatch(/will not fail over.*--set guarantee=availability/s);
  expect(exclusive.out).not.toMatch(/^[^#].*guarantee/m);
  const { out } = await write(name, 'a1,a2', ...pairs, 'guarantee=availability');
  expect(out).not.toMatch(/stonith|node confirm|\{/);
  expect(out).toMatch(/^# {3}a1 lost +\S*address, /m);
  const configuration = readConfiguration(out);
  expect(validateConfiguration(configuration).errors).toEqual([]);
  expect(out.match(/meta guarantee=availability/g)).toHaveLength(configuration.resources.length);
  const power = ['power=192.0.2.101,192.0.2.102', 'power_password=x'];
  expect((await write(name, 'a1,a2', ...pairs, 'guarantee=availability', ...power)).out).toContain('stonith');
});

test('checks the port of a service if it is given', async () => {
  const { out } = await write('hot-standby', 'a1,a2', ...PAIR, 'port=8080', 'power=none');
  expect(out).toContain('primitive server systemd:nginx params ready_tcp=8080 ');
});

test('an addition names the example that it needs', async () => {
  const values = set('poolers=app1', 'password=secret');
  expect((await write('pgbouncer', 'a1,a2', 'poolers=app1', 'password=x')).out).toContain(
    'Load the example postgres first',
  );
  const server = new FakeControlServer();
  await server.listen();
  try {
    const load = (...words: string[]) => runAt(server.socket, Example, [...words, '--load', '--force']);
    expect((await load('pgbouncer', ...values)).err).toContain('load the example postgres first');
    expect(
      await load('postgres', ...set('address=192.0.2.10', 'power=none', 'synchronous=on')),
    ).toMatchObject({
      code: 0,
    });
    expect(await load('pgbouncer', ...values)).toMatchObject({ code: 0 });
  } finally {
    await server.close();
  }
});

test('omits optional parts and everything that depends on them', async () => {
  const { out } = await write('hot-standby', 'a1 a2', ...PAIR, 'power=none');
  expect(out).not.toContain('stonith');
  expect(out).not.toContain('is fenced before');
  expect(out).toContain('holdfast node confirm');
  const spares = await write(
    'spares',
    'a,b,c',
    'address1=::1',
    'address2=::2',
    'unit1=x',
    'unit2=y',
    'power=none',
  );
  expect(spares.out).toContain('location first-spare1 service1 300: c');
  expect(spares.out).not.toContain('second-spare');
});

test.each<[string, string, readonly string[], string]>([
  ['hot-standby', 'a1', PAIR, 'hot-standby requires 2 nodes, not 1'],
  ['hot-standby', 'a1,a1', PAIR, 'node a1 is listed twice'],
  ['hot-standby', 'a1,a/2', PAIR, 'invalid node name "a/2"'],
  ['hot-standby', 'a1,a2', PAIR, 'power is missing (fence device (IPMI) address of each node, or none)'],
  [
    'hot-standby',
    'a1,a2',
    [...PAIR, 'power=192.0.2.1'],
    'invalid value for power: expected an IPv4 or IPv6 address, one for each of the 2',
  ],
  [
    'hot-standby',
    'a1,a2',
    ['address=192.0.2'],
    'invalid value for address: expected an IPv4 or IPv6 address; unit is missing',
  ],
  [
    'hot-standby',
    'a1,a2',
    ['adress=192.0.2.1'],
    'unknown setting adress for example hot-standby (available: address, unit,',
  ],
  [
    'hot-standby',
    'a1,a2',
    [...PAIR, 'power=192.0.2.1,192.0.2.1', 'power_password=x'],
    '192.0.2.1 is used for both power of a1 and power of a2',
  ],
  [
    'mutual-takeover',
    'a1,a2',
    ['address1=fe80::a', 'address2=FE80::A', 'unit1=x', 'unit2=x.service', 'power=none'],
    'FE80::A is used for both address1 and address2; x.service is used for both unit1 and unit2',
  ],
  ['hot-standby', 'a1,a2', ['address'], 'invalid entry in --set or --values: expected NAME=VALUE'],
  ['standby', 'a1,a2', PAIR, 'unknown example "standby" (available: balanced-servers, balancer-pair,'],
  ['health-check', 'a1,a2', ['check=true\nproperty x=y'], 'invalid value for check: expected a command'],
])('%s for %s with %j is rejected', async (name, machines, pairs, problem) => {
  const { out, err, code } = await write(name, machines, ...pairs);
  expect([out, code]).toEqual(['', 64]);
  expect(err).toContain(problem);
});

test('prompts for missing values and does not echo passwords', async () => {
  const input = new PassThrough();
  let screen = '';
  const output = new Writable({
    write: (chunk, _encoding, done) => {
      screen += chunk;
      done();
    },
  });
  const prompter = new TerminalPrompter(input, output);
  // Paste all input at once, with an invalid address in the first line.
  input.write('192.0.2\r192.0.2.10\r\r\r192.0.2.101\r192.0.2.102\r\rs3cret\r');
  const example = loadExample('hot-standby');
  const machines = ['a1', 'a2'];
  const print = (line: string): void => void output.write(`${line}\n`);
  const given = new Map([['unit', 'nginx']]);
  const values = await collectValues(example, { machines, given, ask: prompter.ask, log: print });
  expect(fillExample(example, machines, values)).toContain('ip=192.0.2.102 username=admin password=s3cret');
  expect(screen).toContain('invalid value: expected an IPv4 or IPv6 address');
  expect(screen).toContain('power of a2: ');
  expect(screen).toContain('power_user [admin]: ');
  expect(screen).not.toContain('s3cret');
  const unanswered = expect(prompter.ask('more? ')).rejects.toThrow('input was cancelled');
  input.write('\x03');
  await unanswered;
});

test('loads an example for all nodes and never overwrites existing objects', async () => {
  const server = new FakeControlServer();
  await server.listen();
  try {
    const words = ['hot-standby', '--load', '--force', ...set(...PAIR, 'power=none')];
    const loaded = await runAt(server.socket, Example, words);
    expect(loaded).toMatchObject({ code: 0, out: expect.stringContaining('loaded hot-standby') });
    const written = printConfiguration(server.state.configuration);
    expect(written).toContain('group service address server');
    const again = await runAt(server.socket, Example, words);
    expect([again.code, again.err]).toEqual([expect.any(Number), expect.stringContaining('address')]);
    expect(again.code).not.toBe(0);
    expect(printConfiguration(server.state.configuration)).toBe(written);
  } finally {
    await server.close();
  }
});

test('a loaded example runs only on the named nodes, which must belong to the cluster', async () => {
  const server = new FakeControlServer();
  await server.listen();
  try {
    const load = (name: string, ...words: string[]): Promise<Outcome> =>
      runAt(server.socket, Example, [name, '--load', '--force', ...words, ...set('power=none')]);
    const check = (address: string): string[] => set(`address=${address}`, 'check=true');
    const strange = await load('health-check', '--for', 'n1,n7', ...check('192.0.2.9'));
    expect(strange.err).toContain('n7 is not a node of this cluster (nodes: n1, n2)');
    const few = await load('spares');
    expect(few.err).toContain('missing node names: pass --nodes n1,n2 (spares is for 3 to 5 nodes)');
    expect(server.state.configuration.resources).toEqual([]);
    const files = ['--for', 'n2', ...set('device=-L files', 'unit=nginx')];
    expect(await load('read-only-clones', ...files)).toMatchObject({ code: 0 });
    const [{ places } = {}] = forecastPlacement(server.state.configuration, ['n1', 'n2']);
    expect([...(places ?? [])]).toEqual([
      ['n1', []],
      ['n2', ['files', 'files-server']],
    ]);
    expect(await load('hot-standby', ...set(...PAIR))).toMatchObject({ code: 0 });
    const taken = await load('health-check', ...check('192.0.2.10'));
    expect(taken.err).toContain('address and checked-address have the same IP address (192.0.2.10)');
    expect(taken.code).toBe(64);
    expect(server.state.configuration.resources.map(({ id }) => id)).not.toContain('checked-address');
    expect(await load('health-check', ...check('192.0.2.11'))).toMatchObject({ code: 0 });
  } finally {
    await server.close();
  }
});

test('a password passed with --set is not recorded', () => {
  for (const words of [['--set', 'power_password=s3cret'], ['--set=power_password=s3cret']])
    expect(commandLine(['example', 'redis', ...words])).not.toContain('s3cret');
});

test.each(['/srv/my files', '/srv/a;b', '/srv/$HOME', '/srv/a:b', "/srv/it's"])(
  'refuses the path %s, which a command would not take for one word',
  async (path) => {
    const values = ['address=192.0.2.10', 'device=/dev/sdb', 'power=none'];
    const { code, err } = await write('nfs-user-space', 'a1,a2', ...values, `directory=${path}`);
    expect(err).toContain('an absolute path of letters, digits');
    expect(code).not.toBe(0);
    expect((await write('nfs-user-space', 'a1,a2', ...values, 'directory=/srv/données_1.a-b')).code).toBe(0);
  },
);
