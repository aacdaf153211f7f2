// @module-tag system

import { spawnSync } from 'node:child_process';
import { appendFileSync, cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import type { Store, StoreCondition } from '@holdfast/ports';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { openStore } from '../src/index.ts';
import { runWriter, until } from './run-writer.ts';
import { scratchDirectory } from './scratch-store.ts';

const disk = scratchDirectory();
const path = join(disk, 'store');
const junk = join(disk, 'junk');
const mount = () =>
  spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=14m,nr_inodes=100', 'holdfast-test', disk]).status === 0;
const unmount = () => spawnSync('umount', ['--lazy', disk]);
const canMount = mount();
if (canMount) unmount();
else console.log('skipped: the tests with a full disk need the right to mount a tmpfs');

function fill(what: 'space' | 'inodes' = 'space'): void {
  mkdirSync(junk, { recursive: true });
  try {
    for (let count = 0; ; count++)
      if (what === 'inodes') writeFileSync(join(junk, `${performance.now()}-${count}`), '');
      else appendFileSync(join(junk, 'filler'), Buffer.alloc(1024 * 1024));
  } catch (error) {
    expect(error).toMatchObject({ code: 'ENOSPC' });
  }
}

const free = () => rmSync(junk, { recursive: true });
let states: StoreCondition['state'][] = [];

function open(at = path): Promise<Store> {
  states = [];
  const onCondition = ({ state }: StoreCondition) => states.push(state);
  return openStore({ path: at, reserveBytes: 256 * 1024, retryMs: 5, onCondition });
}

/** Creates a store, with its reserve, that has entry 1 and the record `old`. */
async function create(): Promise<Store> {
  const store = await open();
  await store.write([{ op: 'put', key: 'old', value: 1 }]);
  await append(store, 1, 1);
  return store;
}

/** Appends entries of 5 kB and keeps the newest five. */
async function append(store: Store, from: number, to: number): Promise<void> {
  for (let index = from; index <= to; index++)
    await store.write([
      { op: 'append', entries: [{ index, term: 1, kind: 'command', payload: 'x'.repeat(5000) }] },
      { op: 'put', key: 'newest', value: index },
      { op: 'compactTo', index: index - 5 },
    ]);
}

async function contentOf(store: Store) {
  const { entries, records } = await store.load();
  return { indexes: entries.map(({ index }) => index), ...Object.fromEntries(records) };
}

describe.skipIf(!canMount)('a store on a full disk', () => {
  beforeEach(() => void mount());
  afterEach(() => void unmount());

  test('accepts many times the size of its reserve, and returns to LevelDB when there is room', async () => {
    const store = await create();
    fill();
    await append(store, 2, 200);
    await store.write([{ op: 'delete', key: 'old' }]);
    await store.write([{ op: 'truncateFrom', index: 200 }]);
    expect(states).toEqual(['reserve']);
    free();
    await until(() => states.at(-1) === 'normal');
    await store.close();
    rmSync(join(path, 'reserve'));
    const again = await open();
    expect(await contentOf(again)).toEqual({ indexes: [196, 197, 198, 199], newest: 200 });
    await again.close();
  });

  test.each(['space', 'inodes'] as const)(
    'opens and accepts writes without %s, again and again',
    async (what) => {
      await (await create()).close();
      for (let last = 1; last < 90; last += 30) {
        fill(what);
        const store = await open();
        expect(await contentOf(store)).toMatchObject({ old: 1, newest: last });
        await append(store, last + 1, last + 30);
        expect(states).toEqual(['reserve']);
        await store.close();
      }
      free();
      const store = await open();
      expect(await contentOf(store)).toEqual({ indexes: [87, 88, 89, 90, 91], old: 1, newest: 91 });
      expect(states).toEqual([]);
      await store.close();
    },
  );

  test('holds back a write that exceeds the reserve until there is room', async () => {
    const store = await create();
    fill();
    let isWritten = false;
    const written = store.write([{ op: 'put', key: 'large', value: 'x'.repeat(200_000) }]).then(() => {
      isWritten = true;
    });
    await setTimeout(300);
    expect([isWritten, states]).toEqual([false, ['refusing']]);
    free();
    await written;
    expect(states.at(-1)).toBe('normal');
    await store.close();
  });

  test('is rejected if acknowledged writes in the reserve are damaged or missing', async () => {
    const store = await create();
    fill();
    await append(store, 2, 10);
    await store.close();
    const reserve = readFileSync(join(path, 'reserve'));
    const flipped = Buffer.from(reserve);
    flipped[20_000]! ^= 1;
    for (const content of [flipped, Buffer.alloc(0)]) {
      const copy = join(scratchDirectory(), 'store');
      cpSync(path, copy, { recursive: true });
      writeFileSync(join(copy, 'reserve'), content);
      await expect(open(copy)).rejects.toMatchObject({ code: 'STORE_CORRUPT' });
    }
  });

  test('loses no acknowledged write if its process is killed while the disk fills and empties', async () => {
    await (await openStore({ path, reserveBytes: 4 * 1024 * 1024 })).close();
    for (let round = 0; round < 4; round++) {
      const writer = runWriter(path);
      await until(() => writer.acknowledged() > 0);
      fill();
      await until(() => writer.output().includes('reserve'));
      if (round % 2 === 0) free();
      await setTimeout(40 * round);
      writer.child.kill('SIGKILL');
      await writer.ended;
      const store = await open();
      expect((await store.load()).entries.length).toBeGreaterThanOrEqual(writer.acknowledged());
      await store.close();
      if (round % 2 === 1) free();
    }
  });
});
