// @module-tag system

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { listMounts } from '../ocf/filesystem/mounts.ts';
import { BuiltAgents, isMissing, isRoot } from './built-agents.ts';

test('parses mountinfo lines with escaped characters', () => {
  const line = '36 35 98:0 / /mnt/a\\040b rw,noatime shared:1 - ext4 /dev/sda1 ro,errors=continue\n';
  expect(listMounts(line)).toEqual([
    {
      directory: '/mnt/a b',
      fstype: 'ext4',
      source: '/dev/sda1',
      options: ['rw', 'noatime', 'ro', 'errors=continue'],
    },
  ]);
});

const needs = {
  root: isRoot,
  'loop devices': existsSync('/dev/loop-control'),
  'mkfs.ext4': existsSync('/sbin/mkfs.ext4'),
};
const agents = new BuiltAgents();

const AGENT = 'private:filesystem';
/** Gives a stop that must fail little time to wait for the device. */
const HASTY = { CRM_meta_timeout: '2000' };

/** Starts an idle process with a shell prefix such as `exec unshare -m`. It exits when `release` is called. */
async function hold(prefix: string): Promise<{ pid: number; release: () => Promise<unknown> }> {
  const child = spawn('sh', ['-c', `${prefix} sh -c 'echo; exec cat'`]);
  const exited = once(child, 'exit');
  await once(child.stdout, 'data');
  const release = () => {
    child.stdin.end();
    return exited;
  };
  return { pid: child.pid!, release };
}

describe.skipIf(isMissing(needs, 'a mounted filesystem'))('a filesystem', () => {
  const directory = join(agents.directory, 'mount point');
  let image = '';
  let parameters = { device: '', directory, fstype: 'ext4' };
  let images = 0;
  const elsewhere = join(agents.directory, 'elsewhere');
  // All mounts are made in a private namespace. A namespace that another test creates would copy those of the host.
  let namespace: Awaited<ReturnType<typeof hold>>;
  const enter = () => `nsenter -t ${namespace.pid} -m`;
  const inside = (command: string) =>
    execFileSync('nsenter', ['-t', `${namespace.pid}`, '-m', 'sh', '-c', command], { encoding: 'utf8' });
  const mounts = () => listMounts(inside('cat /proc/self/mountinfo'));
  const mountPoints = () => mounts().map((mount) => mount.directory);

  beforeAll(async () => {
    await agents.start();
    namespace = await hold('exec unshare -m');
    agents.wrap('private', 'filesystem', enter());
    inside(`mkdir "${directory}" "${elsewhere}"`);
  });

  beforeEach(() => {
    inside(`umount "${directory}" "${elsewhere}" 2>/dev/null || true`);
    image = join(agents.directory, `image file ${++images}`);
    parameters = { device: image, directory, fstype: 'ext4' };
    inside(`truncate -s 16M "${image}" && mkfs.ext4 -q "${image}"`);
  });

  afterAll(async () => {
    await namespace.release();
    await agents.stop();
  });

  test('is mounted from an image, keeps its data across restarts, and has its users killed on stop', async () => {
    await agents.checkLifecycle(AGENT, parameters, () => {
      inside(`printf kept > "${directory}/data"`);
      inside(`cd "${directory}" && (trap "" TERM; sleep 60 >/dev/null 2>&1 &)`);
    });
    expect(mountPoints()).not.toContain(directory);
    // The kernel may free the loop device a moment later.
    expect(inside(`losetup --list --noheadings --output AUTOCLEAR --associated "${image}"`).trim()).toMatch(
      /^1?$/,
    );
    await agents.expectCode(AGENT, 'start', parameters, 0);
    expect(inside(`cat "${directory}/data"`)).toBe('kept');
    await agents.expectCode(AGENT, 'stop', parameters, 0);
  }, 60_000);

  const CLONE = { CRM_meta_clone: '0', CRM_meta_clone_max: '2' };

  test.each(['ext4', 'auto'])('of the type %s is not mounted for writing by a clone', async (fstype) => {
    const cloned = { ...parameters, ...CLONE, fstype };
    const result = await agents.expectCode(AGENT, 'start', cloned, 2);
    expect(result.exitReason).toMatch(/ext4.*node-local=true/);
    expect(mountPoints()).not.toContain(directory);
    await agents.expectCode(AGENT, 'stop', cloned, 0);
  });

  test('is mounted by a clone if it is local to the node, has no disk, or has one instance', async () => {
    for (const allowed of [
      { CRM_meta_node_local: 'true' },
      { CRM_meta_clone_max: '1' },
      { device: 'none', fstype: 'tmpfs' },
      { device: elsewhere, fstype: 'none', options: 'bind' },
    ]) {
      await agents.expectCode(AGENT, 'start', { ...parameters, ...CLONE, ...allowed }, 0);
      await agents.expectCode(AGENT, 'stop', { ...parameters, ...CLONE, ...allowed }, 0);
    }
  });

  test.each([
    ['a journal to replay', 'feature needs_recovery', 'ext4', 0],
    ['a journal to replay', 'feature needs_recovery', 'auto', 0],
    ['deleted files to free', 'ssv last_orphan 11', 'ext4', 1],
  ])('with %s is not changed by a read-only clone (%s, %s)', async (_name, damage, fstype, rcCode) => {
    inside(`debugfs -w -R "${damage}" "${image}" 2>&1`);
    const device = inside(`losetup --find --show "${image}"`).trim();
    onTestFinished(() => void inside(`losetup --detach ${device}`));
    const checksum = () => inside(`sha256sum < ${device}`);
    const before = checksum();
    const cloned = { ...parameters, ...CLONE, device, fstype, options: 'ro' };
    const result = await agents.run(AGENT, 'start', cloned);
    await agents.expectCode(AGENT, 'stop', cloned, 0);
    expect(checksum()).toBe(before);
    expect(result.rcCode).toBe(rcCode);
  });

  test('that is busy fails to stop with force_unmount=no', async () => {
    const gentle = { ...parameters, force_unmount: 'no' };
    await agents.expectCode(AGENT, 'start', gentle, 0);
    const pid = inside(`cd "${directory}" && { sleep 60 >/dev/null 2>&1 & echo $!; }`).trim();
    const result = await agents.run(AGENT, 'stop', gentle, { timeoutMs: 5000 });
    expect(result.rcCode).toBe(1);
    await agents.expectCode(AGENT, 'monitor', gentle, 0);
    inside(`kill ${pid}`);
    await agents.expectCode(AGENT, 'stop', gentle, 0);
  });

  test('that became read-only fails its monitor', async () => {
    await agents.expectCode(AGENT, 'start', parameters, 0);
    inside(`mount -o remount,ro "${directory}"`);
    const result = await agents.expectCode(AGENT, 'monitor', parameters, 1);
    expect(result.exitReason).toContain('has become read-only');
    await agents.expectCode(AGENT, 'stop', parameters, 0);
  });

  test('that ext4 made read-only after an error fails its monitor, whatever the mount options show', async () => {
    await agents.expectCode(AGENT, 'start', { ...parameters, options: 'errors=remount-ro' }, 0);
    const device = mounts()
      .find((mount) => mount.directory === directory)
      ?.source.replace('/dev/', '');
    inside(`echo 1 > /sys/fs/ext4/${device}/trigger_fs_error`);
    const result = await agents.expectCode(AGENT, 'monitor', parameters, 1);
    expect(result.exitReason).toContain('has become read-only');
    await agents.expectCode(AGENT, 'stop', parameters, 0);
  });

  test('is written to by a monitor at check level 20', async () => {
    await agents.expectCode(AGENT, 'start', parameters, 0);
    await agents.expectCode(AGENT, 'monitor', { ...parameters, OCF_CHECK_LEVEL: '20' }, 0);
    expect(inside(`ls -A "${directory}"`)).toContain('.holdfast-status');
    await agents.expectCode(AGENT, 'stop', parameters, 0);
  });

  test('of another device on the same directory counts as stopped and is not unmounted', async () => {
    inside(`mount -t tmpfs other "${directory}"`);
    await agents.expectCode(AGENT, 'monitor', parameters, 7);
    await agents.expectCode(AGENT, 'stop', parameters, 0);
    expect(mounts().find((mount) => mount.directory === directory)?.source).toBe('other');
    inside(`umount "${directory}"`);
  });

  test('whose device disappears while mounted fails its monitor and can be stopped', async () => {
    await agents.expectCode(AGENT, 'start', parameters, 0);
    inside(`mv "${image}" "${image}.gone"`);
    const result = await agents.expectCode(AGENT, 'monitor', parameters, 1);
    expect(result.exitReason).toContain(`device ${image} not found`);
    await agents.expectCode(AGENT, 'stop', parameters, 0);
    expect(mountPoints()).not.toContain(directory);
    await agents.expectCode(AGENT, 'monitor', parameters, 7);
  });

  test('that is hidden by another mount fails its monitor', async () => {
    await agents.expectCode(AGENT, 'start', parameters, 0);
    inside(`mount -t tmpfs other "${directory}"`);
    const result = await agents.expectCode(AGENT, 'monitor', parameters, 1);
    expect(result.exitReason).toContain('other is mounted over');
    await agents.expectCode(AGENT, 'stop', parameters, 0);
    expect(mountPoints()).not.toContain(directory);
  });

  test('is unmounted from a busy bind mount at another path too', async () => {
    await agents.expectCode(AGENT, 'start', parameters, 0);
    inside(`mount -t tmpfs below "${elsewhere}" && mount --bind "${directory}/lost+found" "${elsewhere}"`);
    inside(`cd "${elsewhere}" && (sleep 60 >/dev/null 2>&1 &)`);
    await agents.expectCode(AGENT, 'stop', parameters, 0);
    const left = mounts().filter((mount) => [directory, elsewhere].includes(mount.directory));
    expect(left.map((mount) => mount.source)).toEqual(['below']);
  });

  test('that is mounted only at another path fails its probe, and a stop unmounts it there', async () => {
    inside(`mount -o loop "${image}" "${elsewhere}" && mount -t tmpfs other "${directory}"`);
    const result = await agents.expectCode(AGENT, 'monitor', parameters, 1);
    expect(result.exitReason).toBe(`${image} is still mounted on ${elsewhere}`);
    await agents.expectCode(AGENT, 'stop', parameters, 0);
    expect(mountPoints()).not.toContain(elsewhere);
    expect(mountPoints()).toContain(directory);
  });

  test('does not stop while another mount namespace has it mounted', async () => {
    await agents.expectCode(AGENT, 'start', parameters, 0);
    const container = await hold(`exec ${enter()} unshare -m`);
    const result = await agents.expectCode(AGENT, 'stop', { ...parameters, ...HASTY }, 1);
    expect(result.exitReason).toContain(`in the mount namespace of process ${container.pid}`);
    await container.release();
    await agents.expectCode(AGENT, 'stop', parameters, 0);
  });

  test('does not stop while a process uses it after a lazy unmount', async () => {
    await agents.expectCode(AGENT, 'start', parameters, 0);
    const user = await hold(`exec ${enter()} env -C "${directory}"`);
    inside(`umount --lazy "${directory}"`);
    const result = await agents.expectCode(AGENT, 'stop', { ...parameters, ...HASTY }, 1);
    expect(result.exitReason).toContain('is still in use by the kernel');
    await user.release();
    await agents.expectCode(AGENT, 'stop', parameters, 0);
  });

  test('can be mounted by two resources, which start and stop independently', async () => {
    const second = { ...parameters, directory: elsewhere };
    await agents.expectCode(AGENT, 'start', parameters, 0);
    await agents.expectCode(AGENT, 'monitor', second, 7);
    await agents.expectCode(AGENT, 'start', second, 0);
    await agents.expectCode(AGENT, 'stop', parameters, 0);
    await agents.expectCode(AGENT, 'monitor', second, 0);
    await agents.expectCode(AGENT, 'stop', second, 0);
  });

  test('that is read-only stops without regard to other mounts', async () => {
    const readOnly = { ...parameters, options: 'ro' };
    await agents.expectCode(AGENT, 'start', readOnly, 0);
    inside(`mount --bind "${directory}" "${elsewhere}"`);
    await agents.expectCode(AGENT, 'stop', readOnly, 0);
    expect(mountPoints()).toContain(elsewhere);
  });

  test('can be a bind mount', async () => {
    const bound = { ...parameters, device: agents.directory, fstype: 'none', options: 'bind' };
    await agents.expectCode(AGENT, 'start', bound, 0);
    await agents.expectCode(AGENT, 'monitor', bound, 0);
    await agents.expectCode(AGENT, 'stop', bound, 0);
    await agents.expectCode(AGENT, 'monitor', bound, 7);
  });

  test('whose device does not exist on this host fails to start with that reason', async () => {
    const result = await agents.run(AGENT, 'start', { ...parameters, device: '/dev/no-such-disk' });
    expect(result.rcCode).toBe(2);
    expect(result.exitReason).toContain('does not exist');
    await agents.expectCode(AGENT, 'validate-all', { ...parameters, directory: 'relative' }, 6);
  });
});
