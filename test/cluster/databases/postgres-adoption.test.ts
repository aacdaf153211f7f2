// @module-tag soak
// @module-tag slow

import { existsSync } from 'node:fs';
import { afterAll, describe, expect, onTestFailed, test } from 'vitest';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { until } from '../../harness/timing.ts';
import { DEBIAN_DATA, DEBIAN_PROGRAMS, DebianPostgres } from './fixtures/debian-postgres.ts';

const UNMANAGED = `primitive trial ocf:holdfast:postgres params pgdata=${DEBIAN_DATA} synchronous=strict \
  meta is-managed=false
clone trials trial meta promotable=true notify=true`;

const reason =
  namespacesSkipReason() ?? (existsSync(DEBIAN_PROGRAMS) ? undefined : 'PostgreSQL is not installed');
if (reason) console.warn(`adoption of PostgreSQL: skipped, ${reason}`);

describe.skipIf(reason)('a PostgreSQL primary with an outdated replica, on two nodes and a witness', () => {
  const databases = new DebianPostgres();
  const { cluster } = databases;
  afterAll(() => cluster.close());

  test('is adopted with every commit, although its node is in standby at first', async () => {
    onTestFailed(() => console.error(cluster.logs(40)));
    await databases.open({ witness: true });
    const [m1, m2] = [cluster.machine('m1'), cluster.machine('m2')];
    await databases.sql(m1, "select pg_create_physical_replication_slot('old', true)");
    await m2.script(`runuser -u postgres -- pg_basebackup -h m1 -c fast -N -R -D ${DEBIAN_DATA}`);
    await databases.sql(m1, 'create table newest as select 42');
    await cluster.configure(UNMANAGED);
    expect(await m2.holdfast('db check trials || true')).toMatch(
      /m1 +writable +\S+ +ahead of m2\n +m2 +present +\S+ +behind m1\n.*the primary's data: m1/s,
    );
    await m1.holdfast('configure delete trials trial --force');
    await m1.holdfast('node standby m1 --yes');
    await databases.follow('Set up PostgreSQL by hand', m1);
    const waiting = await until('the explanation', 60_000, async () => {
      const text = await m1.holdfast('db status').catch((error: Error) => error.message);
      return text.includes('clone-max') && text;
    });
    expect(waiting).toContain('and m1 may have newer commits');
    await m1.holdfast('node online m1');
    for (const each of await databases.healthy())
      expect(await databases.sql(each, 'table newest')).toBe('42');
  });
});
