import { EMPTY_CONFIGURATION, validateConfiguration } from '@holdfast/model';
import { expect, it } from 'vitest';
import { drillRecords, withCalendar, withRunning } from '../src/drill-records.ts';

const by = { user: 'alice', host: 'n1', command: 'holdfast drill web' };
const wish = { resource: 'web', kind: 'move', probe: '10.0.0.1:80' } as const;
const entry = { ...wish, by, when: 'daily 03:00', zone: 'UTC', handledMs: 5 };
const record = {
  ...wish,
  by,
  id: 'web-move-1',
  runner: 'n2',
  source: 'n1',
  beganAtMs: 7,
  forecast: [],
  homes: [{ resource: 'site', node: 'n1' }],
  targets: ['n3'],
};

it('the running and scheduled drills share one property set, which is removed when empty', () => {
  const both = withRunning(withCalendar(EMPTY_CONFIGURATION, 'web-move', entry), record);
  expect(both.options.length).toBe(1);
  expect(validateConfiguration(both)).toEqual({ errors: [], warnings: [] });
  expect(drillRecords(both)).toEqual({ running: record, calendar: new Map([['web-move', entry]]) });
  expect(withCalendar(withRunning(both, null), 'web-move', null)).toEqual(EMPTY_CONFIGURATION);
});

it('invalid hand-written drill records are ignored', () => {
  const pairs = ['drill-running', 'drill-calendar-x'].map((name) => ({
    id: name,
    name,
    value: '{"kind":"war"}',
  }));
  const options = [{ id: 'holdfast-drills', rules: [], pairs }];
  expect(drillRecords({ ...EMPTY_CONFIGURATION, options })).toEqual({ calendar: new Map() });
});

it.each([{ zone: 'Berlin' }, { when: 'sometimes' }, { handledMs: 'never' }, { by: null }])(
  'a calendar entry with %j does not affect the other entries',
  (mistake) => {
    const wrong = withCalendar(EMPTY_CONFIGURATION, 'a', { ...entry, ...mistake } as never);
    expect([...drillRecords(withCalendar(wrong, 'b', entry)).calendar.keys()]).toEqual(['b']);
  },
);
