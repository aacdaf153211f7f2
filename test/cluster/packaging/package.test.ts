// @module-tag system
// @module-tag exclusive

import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { buildPackage } from '../../harness/built-package.ts';
import { ownAddress } from '../../harness/loopback/loopback-addresses.ts';
import { until } from '../../harness/timing.ts';

describe('the archive built by npm run package', () => {
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'holdfast-machine-')));
  const home = join(directory, 'usr/lib/holdfast');
  const socket = join(directory, 'run/holdfast.sock');
  /** The directory of this build. */
  const own = () => join(home, readdirSync(home).find((name) => /^\d/.test(name))!);
  let daemon: ChildProcess | undefined;

  /** Runs the installed command line in an environment that contains nothing from this repository. */
  function holdfast(...args: string[]): string {
    const env = { PATH: '/usr/bin:/bin:/usr/sbin:/sbin', HOLDFAST_SOCKET: socket, HOME: directory };
    const result = spawnSync(join(directory, 'usr/bin/holdfast'), args, { cwd: '/', env, encoding: 'utf8' });
    if (result.status !== 0) throw new Error(`holdfast ${args.join(' ')}: ${result.stdout}${result.stderr}`);
    return result.stdout;
  }

  beforeAll(() => {
    const { archive } = buildPackage();
    // Imitate distributions on which /usr/sbin is a link to /usr/bin.
    mkdirSync(join(directory, 'usr/bin'), { recursive: true });
    symlinkSync('bin', join(directory, 'usr/sbin'));
    execFileSync('tar', ['-C', directory, '-xzf', archive]);
  });

  afterAll(() => {
    daemon?.kill('SIGKILL');
    rmSync(directory, { recursive: true, force: true });
  });

  test("contains the systemd unit, the socket's group and the licences", () => {
    const unit = readdirSync(join(directory, 'usr/lib/systemd/system')).sort();
    expect([unit, readdirSync(join(directory, 'usr/lib/sysusers.d'))]).toEqual([
      ['holdfast-sbd.service', 'holdfastd.service'],
      ['holdfast.conf'],
    ]);
    const licences = join(directory, 'usr/share/doc/holdfast/licenses');
    const list = readFileSync(join(licences, 'packages.txt'), 'utf8');
    expect(list).toMatch(/^libp2p \S+: Apache-2.0 OR MIT$/m);
    expect(readFileSync(join(licences, 'node/LICENSE'), 'utf8')).toMatch(/OpenSSL/);
    const withTexts = readdirSync(licences).filter((name) => name !== 'packages.txt');
    expect(withTexts).toHaveLength(list.trim().split('\n').length);
    for (const name of withTexts) expect(filesBelow(join(licences, name))).not.toEqual([]);
    expect(filesBelow(join(licences, 'classic-level')).join()).toMatch(/leveldb.*snappy|snappy.*leveldb/);
  });

  test('creates at boot the directory to which a node that was migrated from Pacemaker links', () => {
    execFileSync('systemd-tmpfiles', ['--create', `--root=${directory}`, '--prefix=/run']);
    expect(readdirSync(join(directory, 'run'))).toContain('resource-agents');
  });

  test('replaces no system directory, and contains the manual and the crm and pcs commands', () => {
    expect(readlinkSync(join(directory, 'usr/sbin'))).toBe('bin');
    const manual = join(directory, 'usr/share/man/man1');
    const page = gunzipSync(readFileSync(join(manual, 'holdfast-resource-move.1.gz'))).toString();
    expect(page).toMatch(/\.SH OPTIONS.*\\-\\-keep/s);
    expect(readdirSync(manual)).toEqual(expect.arrayContaining(['holdfast.1.gz', 'crm.1.gz']));
    expect(readdirSync(join(directory, 'usr/share/doc/holdfast'))).toContain('operations.md');
    expect(readdirSync(join(directory, 'usr/share/doc/holdfast'))).toContain('openapi.json');
    expect(readdirSync(join(directory, 'usr/lib/holdfast/packages/client/dist/npm'))).toContain('index.js');
    expect(readdirSync(join(directory, 'usr/bin')).sort()).toEqual(['crm', 'holdfast', 'holdfastd', 'pcs']);
  });

  test('contains no tests, and has a complete bill of materials', () => {
    const packages = filesBelow(join(own(), 'node_modules'));
    expect(packages.filter((path) => /\/(tests?|fixtures|examples?)\/|[./]test\.|\.md$/.test(path))).toEqual(
      [],
    );
    const text = readFileSync(join(directory, 'usr/share/doc/holdfast/holdfast.cdx.json'), 'utf8');
    const bill = JSON.parse(text) as {
      specVersion: string;
      components: { 'bom-ref': string; purl: string; hashes?: unknown[]; components?: { name: string }[] }[];
      dependencies: { ref: string; dependsOn: string[] }[];
    };
    expect(bill.specVersion).toBe('1.6');
    const refs = bill.components.map((each) => each['bom-ref']);
    const shipped = packages.flatMap(
      (path) => /^(.*node_modules\/(?:@[^/]+\/)?[^/]+)\/package.json$/.exec(path)?.[1] ?? [],
    );
    expect(shipped.filter((path) => !refs.includes(`node_modules/${path}`))).toEqual([]);
    expect(
      bill.dependencies.flatMap((each) => each.dependsOn).filter((each) => !refs.includes(each)),
    ).toEqual([]);
    expect(bill.components[0]).toMatchObject({ name: 'node', type: 'application' });
    expect(bill.components[0]?.components?.map(({ name }) => name)).toContain('openssl');
    const node = readFileSync(join(own(), 'node_modules/node/bin/node'));
    expect(bill.components[0]?.hashes).toEqual([{ alg: 'SHA-256', content: hash('sha256', node) }]);
    expect(text).toMatch(/"cpe:2.3:a:google:leveldb:\d.*"cpe:2.3:a:google:snappy:\d/s);
    expect(text.match(/pkg:npm\/[^"]*gossipsub/g)).toEqual(['pkg:npm/%40libp2p/gossipsub']);
    expect(
      bill.components.slice(1).filter((each) => !each.purl.startsWith('pkg:npm/') || !each.hashes),
    ).toEqual([]);
  });

  test('runs a node and a service from the unpacked directory, with no other dependency', async () => {
    mkdirSync(join(directory, 'run'), { recursive: true });
    const settings = {
      name: 'n1',
      links: [ownAddress()],
      stateDir: join(directory, 'state'),
      socket,
      agentDirs: [join(home, 'agents')],
      logFile: join(directory, 'log'),
    };
    writeFileSync(join(directory, 'holdfast.json'), JSON.stringify(settings));
    const args = ['--config', join(directory, 'holdfast.json')];
    daemon = spawn(join(home, 'bin/holdfastd'), args, {
      cwd: '/',
      env: { PATH: '/usr/bin:/bin' },
      stdio: 'ignore',
    });
    await until('the daemon', 20_000, async () => holdfast('cluster', 'init', '--name', 'one') !== '');
    expect(readlinkSync(`/proc/${daemon.pid}/exe`)).toBe(join(own(), 'node_modules/node/bin/node'));
    const command = ['params', 'command=exec sleep 1000'];
    const monitor = ['op', 'monitor', 'interval=5s'];
    holdfast('configure', 'primitive', 'sleeper', 'ocf:holdfast:service', ...command, ...monitor);
    await until('the service', 20_000, async () => {
      const { resources } = JSON.parse(holdfast('status', '--json'));
      if (resources[0]?.role === 'Started') return true;
      throw new Error(JSON.stringify(resources));
    });
    // The daemon can identify its callers only if the component for that was packaged.
    expect(readFileSync(join(directory, 'log'), 'utf8')).not.toContain('peers-unknown');
    const ended = new Promise((resolve) => daemon?.once('exit', resolve));
    holdfast('cluster', 'stop', '--all');
    expect(await ended).toBe(0);
  });
});

/** Returns the relative paths of all files below a directory. */
function filesBelow(directory: string): string[] {
  const entries = readdirSync(directory, { recursive: true, withFileTypes: true });
  return entries
    .filter((each) => each.isFile())
    .map((each) => relative(directory, join(each.parentPath, each.name)));
}
