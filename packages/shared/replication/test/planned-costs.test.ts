import {
  type CopyReport,
  consentError,
  type LocalData,
  type PlannedChange,
  plannedCosts,
  replicaWarnings,
} from '@holdfast/replication';
import { describe, expect, test } from 'vitest';

const TABLE: LocalData = { kind: 'unlogged-tables', name: 'app.public.carts' };
const SLOT: LocalData = { kind: 'replication-slots', name: 'feed' };
const setting = (digest: string): LocalData => ({ kind: 'settings', name: 'work_mem', digest });

/** Returns one report for each list of local data. The first is that of the primary. */
function reportsWith(...data: LocalData[][]): CopyReport[] {
  return data.map((localData, index) => ({
    node: `n${index + 1}`,
    atMs: 1,
    localData,
    ...(index === 0 ? { role: 'primary' } : { role: 'replica', upstream: 'n1', sync: 'waits', lagMs: 0 }),
  }));
}

function costs(reports: CopyReport[], change: PlannedChange, parameters: Record<string, string> = {}) {
  const parameter = (name: string) => ({ synchronous: 'on', ...parameters })[name];
  return plannedCosts({ id: 'pg', parameter, reports }, change, 1);
}

const kinds = (...args: Parameters<typeof costs>) => costs(...args).map(({ kind }) => kind);

describe('planned work', () => {
  const reports = reportsWith([TABLE, SLOT, setting('a')], [SLOT, setting('a')], [setting('b')]);

  test.each<[string, PlannedChange, string[]]>([
    ['a replica that leaves', { absent: ['n2'] }, []],
    ['a successor with the slot and the setting', { demotes: true, successor: 'n2' }, ['unlogged-tables']],
    ['an unknown successor', { demotes: true }, ['unlogged-tables', 'replication-slots', 'settings']],
    ['the only possible successor', { demotes: true, absent: ['n1', 'n3'] }, ['unlogged-tables']],
    ['a stop of all instances', { demotes: true, absent: ['n1', 'n2', 'n3'] }, []],
  ])('has the right costs with %s', (_, change, expected) => {
    expect(kinds(reports, change)).toEqual(expected);
  });

  test.each<[string, PlannedChange, string[]]>([
    ['a fit replica remains', { demotes: true, absent: ['n1'] }, []],
    ['only the unfit one remains', { demotes: true, absent: ['n1', 'n3'] }, ['unfit-primary']],
    ['constraints choose the unfit one', { demotes: true, likelySuccessor: 'n2' }, ['unfit-primary']],
    ['the primary stays', { absent: ['n3'] }, []],
  ])('with an unfit replica has the right costs if %s', (_, change, expected) => {
    const obstacles = [{ prevents: 'service', reason: 'a library is missing' }] as const;
    const all = reportsWith([], [], []).map((each) => (each.node === 'n2' ? { ...each, obstacles } : each));
    expect(kinds(all, change)).toEqual(expected);
  });

  test('may lose what the resource declares disposable', () => {
    expect(kinds(reports, { demotes: true }, { disposable: 'settings, unlogged-tables' })).toEqual([
      'replication-slots',
    ]);
  });

  test('makes writes wait only if it takes the last replica of a strict database', () => {
    const strict = { synchronous: 'strict' };
    for (const node of ['n1', 'n2']) {
      const change = { absent: [node], demotes: node === 'n1' };
      expect(kinds(reportsWith([], [], []), change, strict)).toEqual([]);
      expect(kinds(reportsWith([], []), change, strict)).toEqual(['waiting-writes']);
      expect(kinds(reportsWith([], []), change)).toEqual([]);
    }
  });

  test('needs consent to each of its costs', () => {
    const found = costs(
      reportsWith([TABLE], []),
      { absent: ['n1'], demotes: true },
      { synchronous: 'strict' },
    );
    expect(consentError(found, ['unlogged-tables'])?.action).toMatch(
      /--accept unlogged-tables,waiting-writes .* holdfast resource param pg set synchronous on$/,
    );
    expect(consentError(found, ['unlogged-tables', 'waiting-writes'])).toBeUndefined();
  });

  test('names one declaration that covers its data and keeps what is disposable already', () => {
    const found = costs(reportsWith([TABLE, SLOT], []), { demotes: true }, { disposable: 'settings' });
    expect(consentError(found)?.action?.match(/set disposable [\w,-]+/g)).toEqual([
      'set disposable unlogged-tables,replication-slots,settings',
    ]);
  });

  test('is preceded by a warning only for a replica that lacks a setting', () => {
    expect(reports.map((each) => replicaWarnings(each, reports))).toEqual([
      [],
      [],
      [expect.stringContaining('work_mem')],
    ]);
  });
});
