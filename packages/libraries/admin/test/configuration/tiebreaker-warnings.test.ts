import { readConfiguration } from '@holdfast/formats';
import { EMPTY_CONFIGURATION } from '@holdfast/model';
import { expect, test } from 'vitest';
import { tiebreakerWarnings } from '../../src/check/tiebreaker-warnings.ts';
import { status } from '../status-fixtures.ts';

test.each([
  [2, '', 1],
  [3, '', 0],
  [2, 'meta guarantee=availability', 0],
  [2, '\nprimitive power stonith:fence_ipmilan', 0],
  [2, '\nproperty witness-object=https://s3.example/bucket', 0],
])('watchdogs with %i voters and %j give %i warnings', async (total, rest, count) => {
  const client = { status: async () => status({ term: 1, votes: { total, present: total, needed: 2 } }) };
  const after = readConfiguration(`property fencing-watchdog-timeout=10s\nprimitive a Dummy ${rest}`);
  expect(await tiebreakerWarnings(client, EMPTY_CONFIGURATION, after)).toHaveLength(count);
  expect(await tiebreakerWarnings(client, after, after)).toEqual([]);
});
