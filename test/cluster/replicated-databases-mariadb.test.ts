import { AGENTS, testDurability } from './databases/durability-suite.ts';
import { holdfastMariadb } from './databases/holdfast-mariadb.ts';
import { mariadb, stallReplica } from './databases/mariadb.ts';
import { delayApply, mysql } from './databases/mysql.ts';

const SERVER = '/usr/sbin/mariadbd';

testDurability('MariaDB with ocf:holdfast:mariadb', {
  database: holdfastMariadb,
  needs: [SERVER],
  handicap: stallReplica,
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
