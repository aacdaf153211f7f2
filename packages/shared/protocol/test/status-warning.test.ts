import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { statusWarning, WARNING_LEVELS, warningFields, warningsOf } from '../src/status-warning.ts';

test('docs/reference/metrics-and-alerts.md lists every warning code with its level', () => {
  const page = readFileSync(
    new URL('../../../../docs/reference/metrics-and-alerts.md', import.meta.url),
    'utf8',
  );
  const rows = [...page.matchAll(/^\| `([A-Z_]+)` \| (\w+) \|/gm)].map(([, code, level]) => [code, level]);
  expect(rows).toEqual(Object.entries(WARNING_LEVELS));
});

test('the texts and the advice are derived from the warnings', () => {
  const fields = warningFields([statusWarning('NO_FENCING', 'a'), statusWarning('TWO_VOTERS', 'b')]);
  expect(fields).toMatchObject({ warnings: ['a', 'b'], advice: ['b'] });
  expect(warningsOf(fields)).toEqual(fields.warningDetails);
});
