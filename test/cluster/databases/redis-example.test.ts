// @module-tag soak

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { DatabaseCluster } from './fixtures/database-cluster.ts';
import { AGENTS } from './fixtures/durability-suite.ts';
import { redis } from './fixtures/redis.ts';

const EXAMPLE = join(import.meta.dirname, '../../../examples/redis/cluster.crm');

const missing = ['/usr/bin/redis-server', `${AGENTS}/redis`].find((path) => !existsSync(path));
const reason = namespacesSkipReason() ?? (missing && `${missing} is not installed`);
if (reason) console.warn(`the Redis example: skipped, ${reason}`);

describe.skipIf(reason)('the Redis example', () => {
  const [statements = ''] = /^primitive cache .*?^clone .*?$/ms.exec(readFileSync(EXAMPLE, 'utf8')) ?? [];
  const databases = new DatabaseCluster({
    ...redis,
    configuration: `\n${statements.replace('{config}', '/srv/redis.conf')}\ncolocation with inf: vip caches:Promoted\n`,
  });

  beforeAll(() => databases.open());
  afterAll(() => databases.close());

  test('promotes a replica when the primary is killed, and takes the instance back', async () => {
    let first = '';
    const { lost } = await databases.underWriteLoad(async (promoted) => {
      first = promoted;
      await databases.killServer(promoted);
    });
    expect(lost).toEqual([]);
    expect(await databases.ready()).not.toBe(first);
  });
});
