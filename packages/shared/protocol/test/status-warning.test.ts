import { expect, test } from 'vitest';
import { statusWarning, warningFields, warningsOf } from '../src/status-warning.ts';

test('the texts and the advice are derived from the warnings', () => {
  const fields = warningFields([statusWarning('NO_FENCING', 'a'), statusWarning('TWO_VOTERS', 'b')]);
  expect(fields).toMatchObject({ warnings: ['a', 'b'], advice: ['b'] });
  expect(warningsOf(fields)).toEqual(fields.warningDetails);
});
