import { expect, test } from 'vitest';
import { lastLine } from '../../shared/database/server-programs.ts';

test.each([
  '\tIs the server running on that host and accepting TCP/IP connections?',
  'password retrieved from file "/var/lib/postgresql/.pgpass"',
])('the cause of a failed connection is shown instead of the remark %j', (remark) => {
  const cause = 'psql: error: connection to server at "m1", port 5432 failed';
  expect(lastLine({ stdout: '', stderr: `${cause}\n${remark}\n` })).toBe(cause);
});
