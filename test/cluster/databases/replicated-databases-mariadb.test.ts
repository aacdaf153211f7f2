// @module-tag system
// @module-tag slow

import { testDurability } from './fixtures/durability-suite.ts';
import { holdfastMariadb } from './fixtures/holdfast-mariadb.ts';
import { stallReplica } from './fixtures/mariadb.ts';

const SERVER = '/usr/sbin/mariadbd';

testDurability('MariaDB with ocf:holdfast:mariadb', {
  database: holdfastMariadb,
  needs: [SERVER],
  events: ['server', 'power'],
  handicap: stallReplica,
});
