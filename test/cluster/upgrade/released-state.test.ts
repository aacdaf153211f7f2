// @module-tag soak

import type { ChildProcess } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { StatusReport } from '@holdfast/client';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Machine } from '../../harness/namespaces/machine.ts';
import { HOLDFAST, ROOT } from '../../harness/paths.ts';
import { Switch } from '../../harness/rack/switch.ts';
import { GENEROUS_TIMING, scaled, until } from '../../harness/timing.ts';
import { ARCHIVES, unpack } from './released-stores.ts';

const NAMES = ['n1', 'n2', 'n3'];

/** A stub for the power switch that the released configuration refers to. */
const POWER_SWITCH = `
import socketserver
class Switch(socketserver.StreamRequestHandler):
    def handle(self):
        self.rfile.readline()
        self.wfile.write(b"ok\\n")
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer(("10.0.0.254", 7000), Switch).serve_forever()`;

const SITE = `
error_log /run/nginx.log; pid /run/nginx.pid; events {}
http { access_log off; server { listen 80; location / { return 200 "shop"; } } }`;

/** Returns the reason to skip these tests, or undefined if they can run. */
function missing(): string | undefined {
  if (process.getuid?.() !== 0) return 'root is needed for network namespaces';
  for (const agent of ['heartbeat/IPaddr2', 'heartbeat/nginx', 'pacemaker/Dummy']) {
    if (!existsSync(`/usr/lib/ocf/resource.d/${agent}`)) return `the agent ${agent} is not installed`;
  }
  return existsSync('/usr/sbin/nginx') ? undefined : 'nginx is not installed';
}

/** Returns a matcher for any value that has at least the fields and entries of `value`. */
function containing(value: unknown): unknown {
  if (Array.isArray(value)) return expect.arrayContaining(value.map(containing));
  if (typeof value !== 'object' || value === null) return value;
  return expect.objectContaining(
    Object.fromEntries(Object.entries(value).map(([name, each]) => [name, containing(each)])),
  );
}

const reason = missing();
if (reason) console.warn(`state of released versions: skipped, ${reason}`);
const formats = reason ? [] : ARCHIVES.filter((name) => name.startsWith('state-'));

// Vitest fails a file that contains no test.
test.skipIf(reason)('the state archives of released versions exist', () =>
  expect(formats).toEqual(
    expect.arrayContaining(
      ['0.1.0', '0.9.0', '0.10.0', '0.11.0', '0.12.0', '0.13.0'].map((each) => `state-${each}`),
    ),
  ),
);

describe.each(formats)('a cluster started from the state of a released version, %s', (archive) => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-released-'));
  const released = join(directory, 'released');
  const network = new Switch();
  const machines: Machine[] = [];
  let power: ChildProcess | undefined;

  beforeAll(async () => {
    unpack(archive, released);
    await network.start(join(directory, 'switch'));
    await network.run('ip', 'address', 'add', '10.0.0.254/24', 'dev', 'link0');
    power = network.followClient('python3', ['-c', POWER_SWITCH], () => undefined);
    for (const [index, name] of NAMES.entries()) await boot(name, index + 1);
  });

  afterAll(async () => {
    power?.kill('SIGKILL');
    for (const machine of machines) await machine.powerOff();
    network.stop();
    rmSync(directory, { recursive: true, force: true });
  });

  async function boot(name: string, index: number): Promise<void> {
    const machine = new Machine({
      name,
      directory: join(directory, name),
      addresses: [`10.0.0.${index}`],
      root: ROOT,
      fenceAgents: released,
      settings: GENEROUS_TIMING,
    });
    machines.push(machine);
    await machine.powerOn();
    await network.connect(machine, index);
    await machine.exec('ip', 'address', 'add', `10.0.0.${index}/24`, 'dev', 'eth0');
    await machine.exec('mount', '-t', 'tmpfs', 'tmpfs', '/etc/nginx');
    await machine.exec('sh', '-c', 'printf %s "$1" > /etc/nginx/site.conf', 'sh', SITE);
    cpSync(join(released, 'state', name), join(directory, name, 'state'), { recursive: true });
    machine.startDaemon();
  }

  const status = (): Promise<StatusReport> => machines[0]!.client.status({ timeoutMs: 2000 });
  const textOf = (file: string): string => readFileSync(join(released, file), 'utf8');
  const holdfast = (...words: string[]): Promise<string> =>
    machines[0]!.exec(HOLDFAST, ...words, '--socket', machines[0]!.socket);

  test('has quorum and its whole configuration, and restarts every resource that needs no ticket', async () => {
    await until('quorum', 60_000, async () => (await status()).quorate);
    const shown = await holdfast('configure', 'show');
    expect(shown.trim()).toBe(textOf('configure-show.txt').trim());

    const before = JSON.parse(textOf('status.json')) as StatusReport;
    const ticketed = [...shown.matchAll(/^rsc_ticket \S+ \S+: (\S+)/gm)].map(([, id]) => id);
    const wanted = before.resources.filter(({ id, nodes }) => nodes.length > 0 && !ticketed.includes(id));
    expect(wanted.length).toBeGreaterThan(7);
    await until('every resource that ran', 90_000, async () => {
      const { resources } = await status();
      const down = wanted
        .filter(({ id, role }) => resources.find((each) => each.id === id)?.role !== role)
        .map(({ id }) => id);
      if (down.length > 0) throw new Error(`not started: ${down.join(', ')}`);
      return true;
    });
    // Resources start on two nodes while the third is still being probed.
    const statesOf = ({ nodes }: StatusReport) => nodes.map(({ name, state }) => ({ name, state }));
    await expect
      .poll(async () => statesOf(await status()), { timeout: scaled(60_000) })
      .toEqual(statesOf(before));
    const after = await status();
    expect(after.cluster).toEqual(before.cluster);
    // The whole cluster was down, so its tickets are known but not granted.
    expect(after.resources.filter(({ id, nodes }) => ticketed.includes(id) && nodes.length > 0)).toEqual([]);
    if (!existsSync(join(released, 'expected.json'))) return;
    const withoutTimes = (text: string) => text.replace(/'.*'/g, '').trim();
    expect(withoutTimes(await holdfast('ticket', 'list'))).toBe(
      withoutTimes(textOf('ticket-list.txt').replaceAll('\tgranted', '\trevoked')),
    );
    await expectRecordedOutputs();
  });

  /** Checks that the current JSON outputs contain the recorded ones. Skips commands that depend on the time. */
  async function expectRecordedOutputs(): Promise<void> {
    const { outputs } = JSON.parse(textOf('expected.json')) as { outputs: Record<string, string[]> };
    for (const [file, words] of Object.entries(outputs)) {
      if (!file.endsWith('.json') || words.includes('--since')) continue;
      // Earlier audit logs showed the secret path of a webhook, and the arguments of a drain's command.
      const masked = textOf(file)
        .replaceAll(':8080/hook', ':8080/(hidden)')
        .replace(/(node drain [^"]* -- true) [^"]*/g, '$1 (hidden)');
      const text = file === 'audit.json' ? masked : textOf(file);
      expect(JSON.parse(await holdfast(...words)), file).toEqual(containing(JSON.parse(text)));
    }
  }
});
