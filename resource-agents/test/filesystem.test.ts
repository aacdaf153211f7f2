import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { listMounts } from '../filesystem/mounts.ts';
import { BuiltAgents, isMissing, isRoot, sh } from './built-agents.ts';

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

describe.skipIf(isMissing(needs, 'a mounted filesystem'))('a filesystem', () => {
  const directory = join(agents.directory, 'mount point');
  let image = '';
  let parameters = { device: '', directory, fstype: 'ext4' };
  let images = 0;

  beforeAll(async () => {
    await agents.start();
  });

  // Use a new image for each test, because another test's mount namespace may still hold the previous loop device.
  beforeEach(() => {
    sh(`umount "${directory}" 2>/dev/null || true`);
    image = join(agents.directory, `image file ${++images}`);
    parameters = { device: image, directory, fstype: 'ext4' };
    sh(`truncate -s 16M "${image}" && mkfs.ext4 -q "${image}"`);
  });

  afterAll(async () => {
    sh(`umount "${directory}" 2>/dev/null || true`);
    await agents.stop();
  });

  test('is mounted from an image, keeps its data across restarts, and has its users killed on stop', async () => {
    await agents.checkLifecycle('filesystem', parameters, () => {
      writeFileSync(join(directory, 'data'), 'kept');
      sh(`cd "${directory}" && (trap "" TERM; sleep 60 >/dev/null 2>&1 &)`);
    });
    expect(listMounts().map((mount) => mount.directory)).not.toContain(directory);
    // A mount namespace created by another test may still hold the loop device. The kernel frees it later.
    expect(sh(`losetup --list --noheadings --output AUTOCLEAR --associated "${image}"`).trim()).toMatch(
      /^1?$/,
    );
    await agents.expectCode('filesystem', 'start', parameters, 0);
    expect(sh(`cat "${directory}/data"`)).toBe('kept');
    await agents.expectCode('filesystem', 'stop', parameters, 0);
  }, 60_000);

  test('that is busy fails to stop with force_unmount=no', async () => {
    const gentle = { ...parameters, force_unmount: 'no' };
    await agents.expectCode('filesystem', 'start', gentle, 0);
    const pid = sh(`cd "${directory}" && { sleep 60 >/dev/null 2>&1 & echo $!; }`).trim();
    const result = await agents.run('filesystem', 'stop', gentle, { timeoutMs: 5000 });
    expect(result.rcCode).toBe(1);
    await agents.expectCode('filesystem', 'monitor', gentle, 0);
    sh(`kill ${pid}`);
    await agents.expectCode('filesystem', 'stop', gentle, 0);
  });

  test('that became read-only fails its monitor', async () => {
    await agents.expectCode('filesystem', 'start', parameters, 0);
    sh(`mount -o remount,ro "${directory}"`);
    const result = await agents.expectCode('filesystem', 'monitor', parameters, 1);
    expect(result.exitReason).toContain('has become read-only');
    await agents.expectCode('filesystem', 'stop', parameters, 0);
  });

  test('that ext4 made read-only after an error fails its monitor, whatever the mount options show', async () => {
    await agents.expectCode('filesystem', 'start', { ...parameters, options: 'errors=remount-ro' }, 0);
    const device = listMounts()
      .find((mount) => mount.directory === directory)
      ?.source.replace('/dev/', '');
    sh(`echo 1 > /sys/fs/ext4/${device}/trigger_fs_error`);
    const result = await agents.expectCode('filesystem', 'monitor', parameters, 1);
    expect(result.exitReason).toContain('has become read-only');
    await agents.expectCode('filesystem', 'stop', parameters, 0);
  });

  test('is written to by a monitor at check level 20', async () => {
    await agents.expectCode('filesystem', 'start', parameters, 0);
    await agents.expectCode('filesystem', 'monitor', { ...parameters, OCF_CHECK_LEVEL: '20' }, 0);
    expect(existsSync(join(directory, '.holdfast-status'))).toBe(true);
    await agents.expectCode('filesystem', 'stop', parameters, 0);
  });

  test('of another device on the same directory counts as stopped and is not unmounted', async () => {
    sh(`mount -t tmpfs other "${directory}"`);
    await agents.expectCode('filesystem', 'monitor', parameters, 7);
    await agents.expectCode('filesystem', 'stop', parameters, 0);
    expect(listMounts().find((mount) => mount.directory === directory)?.source).toBe('other');
    sh(`umount "${directory}"`);
  });

  test('whose device disappears while mounted fails its monitor and can be stopped', async () => {
    await agents.expectCode('filesystem', 'start', parameters, 0);
    sh(`mv "${image}" "${image}.gone"`);
    const result = await agents.expectCode('filesystem', 'monitor', parameters, 1);
    expect(result.exitReason).toContain(`device ${image} not found`);
    await agents.expectCode('filesystem', 'stop', parameters, 0);
    expect(listMounts().map((mount) => mount.directory)).not.toContain(directory);
    await agents.expectCode('filesystem', 'monitor', parameters, 7);
  });

  test('that is hidden by another mount fails its monitor', async () => {
    await agents.expectCode('filesystem', 'start', parameters, 0);
    sh(`mount -t tmpfs other "${directory}"`);
    const result = await agents.expectCode('filesystem', 'monitor', parameters, 1);
    expect(result.exitReason).toContain('other is mounted over');
    await agents.expectCode('filesystem', 'stop', parameters, 0);
    expect(listMounts().map((mount) => mount.directory)).not.toContain(directory);
  });

  test('can be a bind mount', async () => {
    const bound = { ...parameters, device: agents.directory, fstype: 'none', options: 'bind' };
    await agents.expectCode('filesystem', 'start', bound, 0);
    await agents.expectCode('filesystem', 'monitor', bound, 0);
    await agents.expectCode('filesystem', 'stop', bound, 0);
    await agents.expectCode('filesystem', 'monitor', bound, 7);
  });

  test('whose device does not exist on this host fails to start with that reason', async () => {
    const result = await agents.run('filesystem', 'start', { ...parameters, device: '/dev/no-such-disk' });
    expect(result.rcCode).toBe(2);
    expect(result.exitReason).toContain('does not exist');
    await agents.expectCode('filesystem', 'validate-all', { ...parameters, directory: 'relative' }, 6);
  });
});
