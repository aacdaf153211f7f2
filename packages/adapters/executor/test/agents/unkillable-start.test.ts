// @module-tag soak

import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { OCF } from '@holdfast/model';
import { describe, expect, onTestFinished, test } from 'vitest';
import { TestExecutor } from './test-executor.ts';

const AGENT = 'ocf:test:disk';
/** A write to a frozen file system sleeps uninterruptibly, and completes after the thaw. */
const SCRIPT = `#!/bin/sh
case $1 in
start) mkdir "$OCF_RESKEY_state"; true ;;
monitor) [ -d "$OCF_RESKEY_state" ] || exit 7 ;;
esac`;
const FROZEN_DISK =
  'mkfs.ext4 -q "$0.img" 8M && mkdir "$0" && mount -o loop "$0.img" "$0" && fsfreeze -f "$0"';

const isRoot = process.getuid?.() === 0;
if (!isRoot) console.warn('a start that survives SIGKILL: skipped, it needs root');

describe.skipIf(!isRoot)('a start that survives SIGKILL', () => {
  test.each([
    ['after its timeout', 1000, false],
    ['while it runs', 600_000, false],
    ['and /run had no room for its record', 1000, true],
  ])('does not count as stopped if the daemon restarts %s', async (_, timeoutMs, isFull) => {
    const directory = mkdtempSync(join(tmpdir(), 'holdfast-unkillable-'));
    const disk = join(directory, 'disk');
    const attributes = { state: join(disk, 'running') };
    mkdirSync(join(directory, 'test'));
    writeFileSync(join(directory, 'test/disk'), SCRIPT, { mode: 0o755 });
    execFileSync('sh', ['-c', FROZEN_DISK, disk]);
    const options = {
      ocfDirectories: [directory],
      runFolder: join(directory, 'run'),
      journalDirectory: join(directory, 'notes'),
    };
    const [first, next] = [new TestExecutor(options), new TestExecutor(options)];
    onTestFinished(async () => {
      execFileSync('sh', ['-c', 'fsfreeze -u "$0" 2> /dev/null; umount -l "$0"', disk]);
      await next.stop();
      rmSync(directory, { recursive: true });
    });

    await first.start();
    const start = first.run(AGENT, 'start', { attributes, timeoutMs });
    await expect.poll(() => first.processes(`mkdir ${attributes.state}`).length).toBe(1);
    if (timeoutMs === 1000) expect(await start).toMatchObject({ unknown: true });
    await first.stop();
    // A full file system still creates the file.
    const records = `${options.journalDirectory}.starts`;
    if (isFull) for (const mark of readdirSync(records)) writeFileSync(join(records, mark), '');

    await next.start();
    for (const operation of ['monitor', 'stop'])
      expect(await next.run(AGENT, operation, { attributes })).toMatchObject({
        rcCode: OCF.error,
        exitReason: expect.stringContaining('cannot be killed'),
      });
    const other = await next.run(AGENT, 'monitor', { attributes, resource: 'other' });
    expect(other.rcCode).toBe(isFull ? OCF.error : OCF.notRunning);

    execFileSync('fsfreeze', ['-u', disk]);
    await expect.poll(async () => (await next.run(AGENT, 'stop', { attributes })).rcCode).toBe(OCF.ok);
  });
});
