// @module-tag soak
// @module-tag exclusive
// The initialization of three MySQL servers and their clones occupy all CPUs.

import { MYSQL_SERVER } from '../../../resource-agents/test/installed-mysql.ts';
import { pause } from '../../harness/timing.ts';
import { testDurability } from './fixtures/durability-suite.ts';
import { holdfastMysql } from './fixtures/holdfast-mysql.ts';

testDurability('MySQL with ocf:holdfast:mysql', {
  database: holdfastMysql,
  needs: [MYSQL_SERVER],
  events: ['server'],
  // One replica misses the newest writes.
  handicap: async ({ machines }, promoted) => {
    const replica = machines.find(({ name }) => name !== promoted);
    await replica?.exec(...holdfastMysql.client(), '-e', 'stop replica io_thread');
    await pause(500);
  },
});
