import { expect, test } from 'vitest';
import { parseRows } from '../../shared/mysql-family/sql.ts';

test("the lines of a user's statement in an error are not taken for columns", () => {
  const output = `*************************** 1. row ***************************
read_only: 1
*************************** 1. row ***************************
      Master_Host: m1
   Last_SQL_Error: Error 'Duplicate entry' on query. Query: 'insert into pages values ('settings:
  read_only: 0
Master_Host: none')'
Slave_SQL_Running: No
`;
  expect(parseRows(output)).toEqual([
    { read_only: '1' },
    {
      Master_Host: 'm1',
      Last_SQL_Error: expect.stringContaining('Duplicate entry'),
      Slave_SQL_Running: 'No',
    },
  ]);
});
