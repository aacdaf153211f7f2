// @module-tag soak
// @module-tag slow

import { AGENTS, testDurability } from './fixtures/durability-suite.ts';
import { holdfastMariadb } from './fixtures/holdfast-mariadb.ts';
import { mariadb, stallReplica } from './fixtures/mariadb.ts';
import { delayApply, mysql } from './fixtures/mysql.ts';

const SERVER = '/usr/sbin/mariadbd';

testDurability('MariaDB with ocf:holdfast:mariadb', {
  database: holdfastMariadb,
  needs: [SERVER],
  events: ['daemons', 'switch'],
});
testDurability('MariaDB with its unchanged agent', {
  database: mariadb,
  needs: [SERVER, `${AGENTS}/mariadb`, '/usr/bin/bc'],
  handicap: stallReplica,
});
testDurability('MariaDB with the unchanged agent of MySQL', {
  database: mysql,
  needs: [SERVER, `${AGENTS}/mysql`],
  handicap: delayApply,
});
