// @module-tag system

import { spawnSync } from 'node:child_process';
import { existsSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { HoldfastError } from '@holdfast/model';
import type { StoreCondition } from '@holdfast/ports';
import { describe, expect, test } from 'vitest';
import { openStore } from '../src/index.ts';
import { runWriter, until } from './run-writer.ts';
import { copyStore, scratchDirectory } from './scratch-store.ts';

function run(command: string, ...args: string[]): boolean {
  return spawnSync(command, args, { stdio: 'ignore' }).status === 0;
}

const root = scratchDirectory();
const shim = join(root, 'failing-fsync.so');
const source = fileURLToPath(new URL('failing-fsync.c', import.meta.url));
const haveShim = run('cc', '-shared', '-fPIC', '-o', shim, source);
if (!haveShim) console.log('skipped: the test with a failing fsync needs Linux and a C compiler');

async function checkEverythingAcknowledged(path: string, acknowledged: number): Promise<void> {
  const store = await openStore({ path });
  const { entries } = await store.load();
  await store.close();
  expect(entries.length).toBeGreaterThanOrEqual(acknowledged);
  entries.forEach((entry, at) => {
    expect(entry.index).toBe(at + 1);
  });
}

describe('a failing disk', () => {
  test.skipIf(!haveShim)('whose fsync fails gets no write acknowledged until it works again', async () => {
    const path = join(root, 'fsync');
    const trigger = join(root, 'fails-now');
    const writer = runWriter(path, { env: { LD_PRELOAD: shim, HOLDFAST_TEST_FSYNC_FAILS: trigger } });
    await until(() => writer.acknowledged() > 20);
    writeFileSync(trigger, '');
    await until(() => /refusing .*Input\/output error/.test(writer.output()));
    const acknowledged = writer.acknowledged();
    await setTimeout(300);
    expect(writer.acknowledged()).toBe(acknowledged);
    rmSync(trigger);
    await until(() => writer.acknowledged() > acknowledged + 20 && writer.output().includes('normal'));
    writer.child.kill('SIGKILL');
    await writer.ended;
    await checkEverythingAcknowledged(path, writer.acknowledged());
  });

  test.each(['deleted', 'moved away', 'replaced by a copy'])(
    'whose directory is %s while in use gets no write acknowledged, which the next start would not find',
    async (scenario) => {
      const path = join(root, scenario);
      const conditions: StoreCondition[] = [];
      const store = await openStore({ path, retryMs: 2, onCondition: (each) => conditions.push(each) });
      await store.write([{ op: 'put', key: 'a', value: 1 }]);
      if (scenario === 'deleted') rmSync(path, { recursive: true });
      else renameSync(path, `${path}-before`);
      if (scenario === 'replaced by a copy') copyStore(`${path}-before`, path);
      const outcome = store.write([{ op: 'put', key: 'a', value: 2 }]).catch((error) => error);
      await until(() => conditions.length > 0);
      await setTimeout(150);
      await store.close();
      expect(conditions).toEqual([
        { state: 'refusing', isFull: false, problem: expect.stringMatching(/removed or replaced/) },
      ]);
      expect(await outcome).toMatchObject({ code: 'STORE_WRITE_FAILED' });
      expect(existsSync(path)).toBe(scenario === 'replaced by a copy');
    },
  );

  test('that falls too far behind causes a write failure', async () => {
    const store = await openStore({ path: join(root, 'slow'), maxQueuedBytes: 10_000 });
    const writes = Array.from({ length: 5 }, () =>
      store.write([{ op: 'put', key: 'a', value: 'x'.repeat(4000) }]),
    );
    const results = await Promise.allSettled(writes);
    expect(results.some((result) => result.status === 'rejected')).toBe(true);
    await expect(store.write([])).rejects.toBeInstanceOf(HoldfastError);
    await store.close();
  });
});
