import { AGENTS, testDurability } from './databases/durability-suite.ts';
import { holdfastPostgres } from './databases/holdfast-postgres.ts';
import { paf } from './databases/paf.ts';
import { PROGRAMS, postgres } from './databases/postgres.ts';

const SERVER = `${PROGRAMS}/postgres`;

testDurability('PostgreSQL with ocf:holdfast:postgres', {
  database: holdfastPostgres,
  needs: [SERVER],
  events: ['server', 'power', 'switch', 'daemons'],
});
testDurability('PostgreSQL with its unchanged agent', {
  database: postgres,
  needs: [SERVER, `${AGENTS}/pgsql`],
});
testDurability('PostgreSQL with PAF, unchanged', { database: paf, needs: [SERVER, `${AGENTS}/pgsqlms`] });
