// @module-tag system

import { describe, expect, test } from 'vitest';
import { reason, usePooledDatabase } from './fixtures/pooled-database.ts';

describe.skipIf(reason)('PostgreSQL behind PgBouncer', () => {
  const { cluster, holdfast, awaitWritable, primary, underLoad, startLongQuery } = usePooledDatabase();

  test('a switchover fails no transaction', async () => {
    expect(await underLoad(() => holdfast('db switchover'))).toEqual([]);
  });

  test('a second resource on the data directory is refused, also from cibadmin', async () => {
    const xml = `<primitive id="second" class="ocf" provider="holdfast" type="postgres">
      <instance_attributes id="i"><nvpair id="n" name="pgdata" value="/srv/pg/data/"/></instance_attributes></primitive>`;
    await expect(holdfast(`tool cibadmin --create --scope resources --xml-text '${xml}'`)).rejects.toThrow(
      'pg and second have the same data directory',
    );
  });

  test('a power loss ends the transactions of the lost primary', async () => {
    const lost = await primary();
    const client = await startLongQuery();
    await cluster.cut(lost, ['public']);
    await cluster.powerOff(lost);
    await awaitWritable();
    await expect.poll(() => client.exitCode).toBe(2);
  });
});
