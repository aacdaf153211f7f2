// @module-tag system
// @module-tag slow

import { AGENTS, testDurability } from './fixtures/durability-suite.ts';
import { holdfastPostgres } from './fixtures/holdfast-postgres.ts';
import { PROGRAMS, postgres } from './fixtures/postgres.ts';

const SERVER = `${PROGRAMS}/postgres`;

testDurability('PostgreSQL with ocf:holdfast:postgres', {
  database: holdfastPostgres,
  needs: [SERVER],
});
testDurability('PostgreSQL with its unchanged agent', {
  database: postgres,
  needs: [SERVER, `${AGENTS}/pgsql`],
  events: ['power'],
});
