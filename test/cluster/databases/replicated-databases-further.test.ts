// @module-tag soak

import { AGENTS, testDurability } from './fixtures/durability-suite.ts';
import { paf } from './fixtures/paf.ts';
import { PROGRAMS, postgres } from './fixtures/postgres.ts';

const SERVER = `${PROGRAMS}/postgres`;

testDurability('PostgreSQL with its unchanged agent', {
  database: postgres,
  needs: [SERVER, `${AGENTS}/pgsql`],
  events: ['daemons', 'server', 'switch'],
});
testDurability('PostgreSQL with PAF, unchanged', {
  database: paf,
  needs: [SERVER, `${AGENTS}/pgsqlms`],
});
