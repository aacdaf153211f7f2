// @module-tag soak
// @module-tag exclusive
// The initialization of three MySQL servers and their clones occupy all CPUs.

import { MYSQL_SERVER } from '../../../resource-agents/test/installed-mysql.ts';
import { testDurability } from './fixtures/durability-suite.ts';
import { holdfastMysql } from './fixtures/holdfast-mysql.ts';

testDurability('MySQL with ocf:holdfast:mysql', {
  database: holdfastMysql,
  needs: [MYSQL_SERVER],
  events: ['daemons', 'power', 'switch'],
});
