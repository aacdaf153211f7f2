// @module-tag soak
// @module-tag exclusive

import { type ChildProcess, execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { buildDebianRoot, debianRoot } from '../../harness/containers/debian-root.ts';
import {
  installedMachinesSkipReason,
  SystemdCluster,
  type SystemdContainer,
} from '../../harness/containers/systemd-cluster.ts';
import { ROOT } from '../../harness/paths.ts';
import { downloadCommand } from '../../harness/private-network.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { addressOf, CLIENT_ADDRESS } from '../../harness/rack/switch.ts';
import { until } from '../../harness/timing.ts';
import { hasReleased, LAST_RELEASE, packageReleased } from '../upgrade/released-version.ts';

const { version: VERSION } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
const SITE = `http://${CLIENT_ADDRESS}`;
const DEBIAN = 'bookworm';
const PACKAGES = 'systemd,systemd-sysv,iproute2,python3,curl,gnupg,dnf,rpm';
const BUILD_MS = 1_800_000;

const [KEY, APT, DNF, ARCHIVE] = [
  ...readFileSync(join(ROOT, 'docs/requirements.md'), 'utf8').matchAll(/^```sh\n(.*?)^```/gms),
].map(([, commands = '']) => `set -e; SITE=${SITE}\n${commands.replace('VERSION', VERSION)}`) as [
  string,
  string,
  string,
  string,
];

/**
 * RPM does not know Debian's libraries and shell, so a package stands in for them in the directory that DNF installs
 * into.
 */
const RPM_ROOT = `set -e; rm -rf /root/rpm-root; mkdir -p /etc/yum.repos.d
printf '%s\\n' 'Name: base' 'Version: 1' 'Release: 1' 'Summary: base' 'License: MIT' 'BuildArch: noarch' \
  'Provides: /bin/sh libatomic.so.1()(64bit) libc.so.6(GLIBC_2.28)(64bit) libgcc_s.so.1()(64bit) libstdc++.so.6()(64bit)' %description %files > base.spec
rpmbuild -bb --quiet --define '__os_install_post %{nil}' base.spec
rpm --root /root/rpm-root --install rpmbuild/RPMS/noarch/base-1-1.noarch.rpm
dnf() { command dnf -y --installroot=/root/rpm-root --releasever=1 --setopt=tsflags=noscripts --setopt=retries=1 "$@"; }
`;

const CONFIGURATION = `primitive power stonith:fence_rack meta provides=power params socket=/mnt/shared/power.sock pcmk_host_list="m1 m2"
primitive address ocf:holdfast:vip params ip=${VIRTUAL_IP} cidr_netmask=24 op monitor interval=10s`;

const reason =
  installedMachinesSkipReason() ??
  (hasReleased(LAST_RELEASE) ? undefined : `the history does not go back to ${LAST_RELEASE}`);
if (reason) console.warn(`the release: skipped, ${reason}`);

describe.skipIf(reason)('a release, used as the manual says on a minimal Debian', () => {
  const cluster = new SystemdCluster(undefined, debianRoot(DEBIAN));
  const [m1, m2, clean] = cluster.machines as [SystemdContainer, SystemdContainer, SystemdContainer];
  const served = join(cluster.directory, 'release');
  const env = { ...process.env, NODE_OPTIONS: '', GNUPGHOME: join(cluster.directory, 'keys') };
  let server: ChildProcess | undefined;

  function release(key: string, out: string) {
    const command = downloadCommand(
      process.execPath,
      'scripts/run.mjs',
      'release',
      '--key',
      key,
      '--out',
      out,
    );
    return spawnSync(...command, { cwd: ROOT, env, encoding: 'utf8' });
  }

  /** Changes one bit of a served file, at a text or else in its middle, until the test ends. */
  function tamper(path: string, text?: string): void {
    const file = join(served, path);
    const original = readFileSync(file);
    const changed = Buffer.from(original);
    const at = text === undefined ? original.length >> 1 : original.indexOf(text);
    changed.writeUInt8(original.readUInt8(at) ^ 1, at);
    writeFileSync(file, changed);
    onTestFinished(() => writeFileSync(file, original));
  }

  beforeAll(async () => {
    buildDebianRoot(DEBIAN, PACKAGES);
    mkdirSync(env.GNUPGHOME, { mode: 0o700 });
    const generate = [
      '--batch',
      '--passphrase',
      '',
      '--quick-generate-key',
      'Throw-away',
      'rsa2048',
      'sign',
      '1d',
    ];
    execFileSync('gpg', generate, { env, stdio: 'pipe' });
    const { status, stderr } = release('Throw-away', served);
    expect(status, stderr).toBe(0);
    const old = packageReleased(LAST_RELEASE).find((path) => path.endsWith('.deb'));
    await cluster.open({ install: false });
    copyFileSync(old ?? '', join(cluster.shared, 'old.deb'));
    server = cluster.spawnClient('sh', '-c', 'exec python3 -m http.server -d "$0" 80 2> /dev/null', served);
    // The hosts cannot reach Debian's mirror.
    for (const host of cluster.machines)
      await until('the key', 30_000, () => host.type(`: > /etc/apt/sources.list; ${KEY}`));
  }, BUILD_MS);

  afterAll(async () => {
    server?.kill('SIGKILL');
    spawnSync('gpgconf', ['--kill', 'all'], { env });
    // The release deletes the unsigned RPM. Without the archive, later tests of this run build all packages again.
    rmSync(join(ROOT, `dist/holdfast-${VERSION}-linux-x64.tar.gz`), { force: true });
    await cluster.close();
  });

  test('is not built with an unknown key, or over an existing directory', () => {
    expect(release('Other', `${served}2`)).toMatchObject({
      status: 1,
      stderr: expect.stringContaining('no secret key'),
    });
    expect(release('Throw-away', served)).toMatchObject({
      status: 1,
      stderr: expect.stringContaining('already exists'),
    });
  });

  test.each([
    [`apt/pool/holdfast_${VERSION}_amd64.deb`, undefined, APT, /Hash Sum mismatch/],
    ['apt/dists/stable/InRelease', 'Holdfast', APT, /BADSIG/],
    [`rpm/holdfast-${VERSION}-1.x86_64.rpm`, undefined, RPM_ROOT + DNF, /checksum doesn't match/],
    ['rpm/repodata/repomd.xml', 'filelists', RPM_ROOT + DNF, /Bad GPG signature/],
    [`downloads/holdfast-${VERSION}-linux-x64.tar.gz`, undefined, ARCHIVE, /tar.gz: FAILED/],
    ['downloads/SHA256SUMS', 'arm64', ARCHIVE, /BAD signature/],
  ])('is refused if %s has been altered', async (path, text, commands, complaint) => {
    tamper(path, text);
    const output = await clean.type(`rm -rf /var/lib/apt/lists/*; (${commands}); echo "exit $?"`);
    expect(output).toMatch(complaint);
    expect(output).toMatch(/exit [1-9]\d*\n$/);
    await clean.type('[ ! -e /usr/lib/holdfast ] && [ ! -e rpm-root/usr/lib/holdfast ]');
  });

  test('has the manual, and checksums of all files for both architectures', async () => {
    expect(await clean.type(`curl -fsS ${SITE}/`)).toContain(`Holdfast ${VERSION}`);
    expect(await clean.type(ARCHIVE)).toContain('linux-x64.tar.gz: OK');
    const check = ['--check', '--ignore-missing', join(served, 'downloads/SHA256SUMS')];
    const verified = ['apt/pool', 'rpm', 'downloads'].map((each) =>
      execFileSync('sha256sum', check, { cwd: join(served, each) }),
    );
    expect(verified.join('').match(/: OK$/gm)).toHaveLength(8);
  });

  test('is installed by DNF', async () => {
    await clean.type(RPM_ROOT + DNF);
    expect(await clean.type('rpm-root/usr/bin/holdfast --version')).toContain(VERSION);
  });

  test('is installed by APT, which also finds the package for arm64', async () => {
    await clean.type(`dpkg --add-architecture arm64; ${APT}`);
    expect(await clean.type('holdfast --version')).toContain(VERSION);
    expect(await clean.type('apt-cache show holdfast:arm64')).toContain('Architecture: arm64');
    await clean.type(
      `holdfast cluster init --name one --address ${addressOf('link0', 3)} && holdfast status --wait m3=online`,
    );
  });

  test('upgrades a running cluster of the last release', async () => {
    for (const host of [m1, m2])
      await host.type('dpkg -i /mnt/shared/old.deb && install /mnt/shared/fence_rack /usr/sbin/');
    await m1.type(
      `holdfast cluster init --name shop --address ${addressOf('link0', 1)} && holdfast cluster token > /mnt/shared/token`,
    );
    await m2.type('holdfast cluster join < /mnt/shared/token');
    await m1.type(
      `echo '${CONFIGURATION}' > shop.crm && holdfast configure load shop.crm && holdfast status --wait well`,
    );
    const observer = cluster.observe();
    await until('the address', 60_000, () => observer.pings.length > 0);
    const beganMs = Date.now();
    const program = 'readlink /proc/$(systemctl show -P MainPID holdfastd)/exe';
    for (const [host, other] of [
      [m1, m2],
      [m2, m1],
    ] as const) {
      await host.type(APT);
      // Until the next release is prepared, only the hash in this name differs from that of the last one.
      const [build] = /[\d.]+-\w+/.exec(await host.type('readlink -f /usr/bin/holdfastd')) ?? [];
      expect(build).toContain(VERSION);
      expect(await host.type(program)).not.toContain(build);
      await host.type('systemctl restart holdfastd');
      await other.type(`holdfast status --wait ${host.name}=online && holdfast status --wait well`);
      expect(await host.type(program)).toContain(build);
    }
    const endedMs = Date.now();
    await until('the address', 10_000, () => observer.pings.some((atMs) => atMs > endedMs));
    expect(observer.holdersSince(beganMs).size).toBe(2);
    expect([observer.overlapsSince(beganMs), cluster.power.executed]).toEqual([[], []]);
  });
});
