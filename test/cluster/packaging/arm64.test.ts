// @module-tag soak
// @module-tag exclusive

import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { buildPackage } from '../../harness/built-package.ts';

const FORMAT = '/usr/lib/binfmt.d/qemu-aarch64.conf';
const LIBRARIES = '/usr/aarch64-linux-gnu';
/** From Linux 6.7 a user namespace has its own binfmt_misc, so the host's is not changed. */
const NAMESPACES = ['--map-root-user', '--mount', '--net', '--pid', '--fork', '--kill-child', '--mount-proc'];

/**
 * Sets up the emulator and runs its argument. Agents do not inherit QEMU_LD_PREFIX, so the libraries are linked where
 * the emulator looks by default. A daemon that runs as root calls setgroups, which the namespace forbids.
 */
const SETUP = `mount -t binfmt_misc none /proc/sys/fs/binfmt_misc
cat ${FORMAT} > /proc/sys/fs/binfmt_misc/register
mount -t tmpfs tmpfs /run
mkdir /run/upper /run/work
mount -t overlay overlay -o lowerdir=/etc,upperdir=/run/upper,workdir=/run/work /etc
mkdir -p /etc/qemu-binfmt
ln -sfn ${LIBRARIES} /etc/qemu-binfmt/aarch64
ip link set lo up
unshare --map-user=1000 --map-group=1000 sh -ec "$0"`;

const SCRIPT = `usr/lib/holdfast/node_modules/node/bin/node -p process.arch
holdfastd --config holdfast.json &
daemon=$!
until [ -S "$HOLDFAST_SOCKET" ]; do kill -0 $daemon; sleep 1; done
# Under emulation the first start can take longer than this command waits.
holdfast cluster init --name one || [ $? = 124 ]
holdfast status --wait n1=online --within 120
holdfast configure primitive sleeper ocf:holdfast:service params 'command=exec sleep 1000' \\
  op start timeout=120s op stop timeout=120s op monitor interval=60s timeout=120s
holdfast status --wait sleeper=running --within 300
holdfast resource locate sleeper
holdfast cluster stop --all
wait $daemon`;

test('the arm64 package runs a node and a service under emulation', () => {
  const needs = 'apt install qemu-user-static libstdc++6-arm64-cross libatomic1-arm64-cross';
  expect(
    [FORMAT, `${LIBRARIES}/lib/libstdc++.so.6`, `${LIBRARIES}/lib/libatomic.so.1`].filter(
      (path) => !existsSync(path),
    ),
    needs,
  ).toEqual([]);
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-arm64-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  execFileSync('dpkg-deb', ['--extract', buildPackage('arm64').debian ?? '', directory]);
  const socket = join(directory, 'holdfast.sock');
  const settings = {
    name: 'n1',
    links: ['127.0.0.1:7420'],
    stateDir: join(directory, 'state'),
    socket,
    agentDirs: [join(directory, 'usr/lib/holdfast/agents')],
    heartbeatIntervalMs: 1000,
    detectionTimeoutMs: 10_000,
  };
  writeFileSync(join(directory, 'holdfast.json'), JSON.stringify(settings));
  const env = {
    PATH: `${directory}/usr/bin:/usr/sbin:/usr/bin:/sbin:/bin`,
    HOME: directory,
    HOLDFAST_SOCKET: socket,
  };
  const result = spawnSync('unshare', [...NAMESPACES, 'sh', '-ec', SETUP, SCRIPT], {
    cwd: directory,
    env,
    encoding: 'utf8',
    timeout: 900_000,
    killSignal: 'SIGKILL',
  });
  expect(result.status, `${result.stdout}${result.stderr}`).toBe(0);
  expect(result.stdout).toMatch(/^arm64\n.*: n1$/ms);
});
