import { ControlClient } from '@holdfast/client';
import {
  EMPTY_REVISIONED_CONFIGURATION,
  HoldfastError,
  revisionedConfigurationToJson,
} from '@holdfast/model';
import { expect, test } from 'vitest';
import { sendChange } from '../../src/configuration/send-change.ts';

const INTERRUPTED = new HoldfastError('TIMEOUT', { election: 'interrupted' });
const CONFLICT = new HoldfastError('CONFIG_CONFLICT');
const SLOW = new HoldfastError('TIMEOUT');

test.each([
  ['that the old leader has committed is not sent again', [INTERRUPTED], true, null, 1],
  ['that was lost with the old leader is sent again', [INTERRUPTED], false, { revision: 1 }, 2],
  ['whose first copy is applied late succeeds', [INTERRUPTED, CONFLICT], 2, null, 2],
  [
    'that conflicts after an interruption keeps its unknown outcome',
    [INTERRUPTED, CONFLICT],
    false,
    INTERRUPTED,
    2,
  ],
  ['that times out without an election is not sent again', [SLOW], true, SLOW, 1],
  ['is not sent for ever', Array(9).fill(INTERRUPTED), false, INTERRUPTED, 3],
])('a change %s', async (_, errors, applied, outcome, attempts) => {
  let sent = 0;
  const client = new ControlClient({
    answer: async (route) => {
      if (route.startsWith('GET')) return revisionedConfigurationToJson(EMPTY_REVISIONED_CONFIGURATION);
      if (sent++ < errors.length) throw errors[sent - 1];
      return { revision: 1 };
    },
  });
  const result = await sendChange(client, { change: {} }, () => applied === true || applied === sent).catch(
    (error) => error,
  );
  expect([result, sent]).toEqual([outcome, attempts]);
});
