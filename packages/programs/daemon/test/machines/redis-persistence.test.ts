import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readConfiguration } from '@holdfast/formats';
import { expect, onTestFinished, test } from 'vitest';
import { hostRedisRisks, redisRiskIn } from '../../src/machines/redis-persistence.ts';

test('the last value in a Redis configuration and its includes counts, and an unreadable one is unknown', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'redis-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'redis.conf');
  const configuration = readConfiguration(
    `primitive r ocf:heartbeat:redis params config=${file}\nclone rs r meta promotable=true`,
  );
  const risks = async () =>
    (await hostRedisRisks(configuration)).flatMap(redisRiskIn).map(({ kind }) => kind);
  expect(await risks()).toEqual(['unreadable']);
  writeFileSync(file, `appendonly no\n# appendfsync always\ninclude ${directory}/*.local\n`);
  expect(await risks()).toEqual(['appendonly', 'appendfsync']);
  writeFileSync(join(directory, 'a.local'), 'AppendOnly "yes"\nappendfsync always\n');
  expect(await risks()).toEqual([]);
  writeFileSync(file, `include ${file}\n`);
  expect(await risks()).toEqual(['unreadable']);
});
