import { EMPTY_CONFIGURATION } from '@holdfast/model';
import { expect, test } from 'vitest';
import { endingTimeout } from '../../src/index.ts';
import { primitive } from '../small-cluster.ts';

test('evaluates the rules for a stop timeout in local time, as a transition does', () => {
  const at = {
    kind: 'date',
    id: 'e',
    operation: 'date_spec',
    dateSpec: { id: 's', hours: '20-23' },
  } as const;
  const rules = [{ kind: 'rule', id: 'r', expressions: [at] } as const];
  const pairs = [{ id: 't', name: 'timeout', value: '300s' }];
  const configuration = {
    ...EMPTY_CONFIGURATION,
    resources: [primitive('web')],
    operationDefaults: [{ id: 'd', rules, pairs }],
  };
  const query = { resource: 'web', task: 'stop', nowSeconds: Date.UTC(2030, 0, 2, 2) / 1000 } as const;
  expect(endingTimeout(configuration, query).ms).toBe(20_000);
  expect(endingTimeout(configuration, { ...query, utcOffsetSeconds: -5 * 3600 }).ms).toBe(300_000);
});
