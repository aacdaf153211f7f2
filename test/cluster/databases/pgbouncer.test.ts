// @module-tag system

import { describe, expect, test } from 'vitest';
import { reason, usePooledDatabase } from './fixtures/pooled-database.ts';

describe.skipIf(reason)('PostgreSQL behind PgBouncer', () => {
  const { cluster, holdfast, awaitWritable, primary, underLoad, startLongQuery } = usePooledDatabase();

  test('a switchover fails no transaction', async () => {
    expect(await underLoad(() => holdfast('db switchover'))).toEqual([]);
  });

  test('a power loss repoints the pooler, and ends the transactions of the lost primary', async () => {
    const lost = await primary();
    const client = await startLongQuery();
    await cluster.cut(lost, ['public']);
    await cluster.powerOff(lost);
    await awaitWritable();
    await expect.poll(() => client.exitCode).toBe(2);
  });
});
