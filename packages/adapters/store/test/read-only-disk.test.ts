// @module-tag system

import { spawnSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import type { StoreCondition } from '@holdfast/ports';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { openStore } from '../src/index.ts';
import { copyStore, scratchDirectory } from './scratch-store.ts';

const disk = scratchDirectory();
const path = join(disk, 'store');
const mount = (options: string) =>
  spawnSync('mount', ['-t', 'tmpfs', '-o', options, 'holdfast-test', disk]).status === 0;
const unmount = () => spawnSync('umount', ['--lazy', disk]);
const canMount = mount('size=4m');
if (canMount) unmount();
else console.log('skipped: the tests with a read-only disk need the right to mount a tmpfs');

async function put(at: string, value: number): Promise<void> {
  const store = await openStore({ path: at });
  await store.write([{ op: 'put', key: 'a', value }]);
  await store.close();
}

describe.skipIf(!canMount)('a store that is opened on a read-only disk', () => {
  beforeEach(async () => {
    mount('size=4m');
    await put(path, 1);
  });
  afterEach(() => void unmount());

  test('can be read, is locked, and completes its writes in order once the disk is writable', async () => {
    mount('remount,ro');
    const states: StoreCondition['state'][] = [];
    const store = await openStore({ path, retryMs: 5, onCondition: ({ state }) => states.push(state) });
    expect((await store.load()).records.get('a')).toBe(1);
    await expect(openStore({ path })).rejects.toMatchObject({ code: 'STORE_LOCKED' });
    const written = Promise.all([2, 3].map((value) => store.write([{ op: 'put', key: 'a', value }])));
    expect(await Promise.race([written, setTimeout(100, 'waiting')])).toBe('waiting');
    mount('remount,rw');
    await written;
    await store.close();
    expect(states).toEqual(['refusing', 'normal']);
    const again = await openStore({ path });
    expect((await again.load()).records.get('a')).toBe(3);
    await again.close();
  });

  test('fails its writes when it is closed, and releases the lock', async () => {
    mount('remount,ro');
    const store = await openStore({ path });
    const outcome = store.write([{ op: 'put', key: 'a', value: 2 }]).catch((error) => error);
    await store.close();
    expect(await outcome).toMatchObject({ code: 'STORE_WRITE_FAILED' });
    await (await openStore({ path })).close();
  });

  test('accepts no write if the repair has changed its content', async () => {
    const other = join(scratchDirectory(), 'store');
    await put(other, 7);
    mount('remount,ro');
    const store = await openStore({ path, retryMs: 50 });
    mount('remount,rw');
    rmSync(join(path, 'db'), { recursive: true });
    copyStore(other, path);
    await expect(store.write([{ op: 'put', key: 'a', value: 2 }])).rejects.toThrow(/has changed/);
    await store.close();
  });

  test('is still verified', async () => {
    writeFileSync(join(path, 'acknowledged'), 'damaged');
    mount('remount,ro');
    await expect(openStore({ path })).rejects.toMatchObject({ code: 'STORE_CORRUPT' });
  });
});
