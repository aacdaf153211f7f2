import { readConfiguration } from '@holdfast/formats';
import * as model from '@holdfast/model';
import { poolStateFromText } from '@holdfast/pool';
import * as replication from '@holdfast/replication';
import { formatLine, readLines } from '@holdfast/store';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { IncidentLedger, parseLedger } from '../../../packages/core/health/src/incidents/incident-ledger.ts';
import { formatDatabase } from '../../../packages/libraries/admin/src/database/format-database-status.ts';
import { formatPool } from '../../../packages/libraries/admin/src/status/format-pool.ts';
import { paint } from '../../../packages/libraries/admin/src/status/terminal-colours.ts';
import { drillRecords } from '../../../packages/monitoring/drills/src/drill-records.ts';
import { encodeCompactPoolState } from '../../../packages/shared/pool/src/compact-pool-state.ts';
import { oddText, SEED } from './odd-text.ts';

const RUNS = { seed: SEED, numRuns: 400 };
const NOW_MS = 1_900_000_000_000;
const PLAIN = paint(false);

/** Replaces up to three words or signs of a valid text, or cuts it off. */
function damaged(valid: string): fc.Arbitrary<string> {
  const words = valid.match(/\w+|\W/g) ?? [];
  const edit = fc.tuple(fc.nat(words.length - 1), fc.oneof(oddText, fc.constantFrom('', ...words)));
  const end = fc.oneof(fc.nat(valid.length), { arbitrary: fc.constant(undefined), weight: 4 });
  return fc.tuple(fc.array(edit, { maxLength: 3 }), end).map(([edits, at]) => {
    const replaced = new Map(edits);
    return words
      .map((word, index) => replaced.get(index) ?? word)
      .join('')
      .slice(0, at);
  });
}

/** Replaces one value of valid JSON, at any depth, with a value of any type. */
function retyped(valid: object): fc.Arbitrary<string> {
  let count = 0;
  JSON.stringify(valid, (_, value) => {
    count++;
    return value;
  });
  const other = fc.oneof(oddText, fc.constantFrom(undefined, null, 1e300, -1, true, [], [null], {}));
  return fc.tuple(fc.nat(count - 1), other).map(([at, value]) => {
    let index = 0;
    return JSON.stringify(valid, (_, own) => (index++ === at ? value : own)) ?? '';
  });
}

async function fuzz(texts: fc.Arbitrary<string>, use: (text: string) => unknown): Promise<void> {
  await fc.assert(
    fc.property(texts, (text) => void use(text)),
    RUNS,
  );
}

const RECORD =
  'revision=3 term=2 primary=n1 wait=1 among=n2 since=wal/9/a@0,b@5 promotion-2=n1,17,4,n2%253A%252Fkept';
const report = (role: string) =>
  `role=${role} position=wal/9/a@0,b@5 upstream=n1 lag=0 lagMs=0 sync=waits atMs=${NOW_MS} cutAt=3 session=s`;
const SET_REPORT = `role=primary atMs=${NOW_MS} replicaSet=name%3Ds%20state%3Dprimary%20id%3D1%20self%3Da%20term%3D1%20members%3Da,n1,veh/b,n2,vh`;

function useDatabase(recordText: string, replicaText: string): void {
  const record = replication.replicationRecordFromText(recordText);
  const reports = [report('primary'), replicaText].flatMap(
    (text, at) => replication.replicaReportFromText(`n${at + 1}`, text) ?? [],
  );
  const safeToLose = replication.safeToLose(record, reports, NOW_MS);
  const replicaSet = replication.replicaSetState(reports, NOW_MS);
  formatDatabase(
    { id: 'db', copies: reports, safeToLose, ...(record && { record }), ...(replicaSet && { replicaSet }) },
    NOW_MS,
    PLAIN,
  );
  for (const each of reports) replication.replicaReportToText(each);
  replication.isMerelyAdvanced(RECORD, recordText);
  if (record) replication.advancedRecord(record, reports);
  else
    expect({ safeToLose, isNamed: replication.isUnreadableRecord(recordText) }).toEqual({
      safeToLose: [],
      isNamed: true,
    });
}

test('a damaged replication record is unknown or usable', async () => {
  await fuzz(damaged(RECORD), (text) => useDatabase(text, report('replica')));
});

test.each(['since=wal/9', 'since=constructor/9/', 'promotion-1=n1,1,0,/kept%2', 'promotion-1=n1'])(
  'a record with %s is unknown, and not a record that lacks this part',
  (part) => {
    expect(replication.replicationRecordFromText(RECORD)).toBeDefined();
    expect(replication.replicationRecordFromText(`${RECORD} ${part}`)).toBeUndefined();
  },
);

test('a damaged report is unknown or usable', async () => {
  await fuzz(fc.oneof(damaged(report('replica')), damaged(SET_REPORT)), (text) => useDatabase(RECORD, text));
});

test('an agent can report any text', async () => {
  await fuzz(oddText, (trouble) => {
    const text = replication.replicaReportToText({ node: 'n1', role: 'replica', atMs: 1, trouble });
    expect(replication.replicaReportFromText('n1', text)?.trouble).toBe(trouble.toWellFormed());
  });
});

test('a damaged pool state is unknown or can be displayed', async () => {
  const server = {
    name: 'a',
    place: 'b:1',
    weight: 1,
    state: 'down',
    sinceMs: 5,
    connections: 2,
    problem: 'x',
  } as const;
  const pool = { service: 'c:1', backend: 'ipvs', servers: [server] };
  const json = retyped(pool).map((text) => encodeURIComponent(text));
  await fuzz(fc.oneof(json, damaged(encodeCompactPoolState(pool))), (text) => {
    const state = poolStateFromText(text);
    if (state)
      expect(formatPool({ id: 'p', node: 'n1', ...state }, NOW_MS, PLAIN).join()).not.toContain('undefined');
  });
});

const DRBD_EVENTS =
  'exists resource name:r0 role:Primary suspended:no\nexists connection name:r0 peer-node-id:1 connection:Connected ' +
  'role:Secondary\nexists device name:r0 volume:0 disk:UpToDate\nexists peer-device name:r0 peer-node-id:1 ' +
  'volume:0 replication:Established peer-disk:UpToDate\nexists -\n';

test('damaged output of DRBD is read without an exception', async () => {
  await fuzz(damaged(DRBD_EVENTS), (text) => [
    replication.readDrbdEvents(text),
    replication.drbdStateFromText(text),
  ]);
});

function withOption(set: string, name: string, value: string): model.Configuration {
  return { ...model.EMPTY_CONFIGURATION, options: [{ id: set, rules: [], pairs: [{ name, value }] }] };
}

test('a damaged time is ignored or valid', async () => {
  await fuzz(damaged('2030-01-02T03:04:05Z'), (text) => {
    const times = model
      .maintenanceTimers(withOption('o', model.MAINTENANCE_UNTIL, text))
      .map(({ untilMs }) => untilMs);
    const expiresMs = model.ticketExpiryMs({ id: 't', extra: { expires: text } });
    for (const each of [...times, expiresMs ?? 0]) new Date(each).toISOString();
  });
});

test('a damaged record of a drill is ignored or complete', async () => {
  const wish = { resource: 'r', kind: 'move', probe: 'monitor', by: { user: 'u', host: 'h', command: 'c' } };
  const homes = [{ resource: 'r', node: 'n1' }];
  const drill = {
    ...wish,
    id: 'i',
    runner: 'n1',
    beganAtMs: 1,
    forecast: [],
    source: 'n1',
    homes,
    targets: ['n2'],
  };
  await fuzz(retyped(drill), (text) => {
    const { running } = drillRecords(withOption(model.DRILLS_SET, model.RUNNING_DRILL, text));
    const names = running
      ? [running.by.user, ...running.targets, ...running.homes.map(({ node }) => node)]
      : [];
    for (const name of names) expect(name).toBeTypeOf('string');
  });
  await fc.assert(
    fc.property(retyped({ ...wish, when: '0 3 * * 0', zone: 'UTC', handledMs: 1 }), (text) => {
      const { calendar } = drillRecords(
        withOption(model.DRILLS_SET, `${model.DRILL_CALENDAR_PREFIX}r`, text),
      );
      for (const { by } of calendar.values()) expect(by.user).toBeTypeOf('string');
    }),
    { ...RUNS, numRuns: 60 },
  );
});

test('a damaged file of incidents is refused or usable', async () => {
  const incident = {
    id: 'i',
    code: 'NO_QUORUM',
    severity: 'critical',
    summary: 's',
    nodes: ['n1'],
    resources: [],
    sinceMs: 1,
  };
  const entries = [{ incident, keys: ['k'], released: [], progress: { hook: 1 } }];
  await fuzz(retyped({ entries, finished: [['j', 2]] }), (text) => {
    const ledger = new IncidentLedger();
    const data = parseLedger(JSON.parse(text || 'null'));
    if (data) ledger.merge(data);
    for (const each of ledger.open) new Date(each.incident.sinceMs).toISOString();
  });
});

test('a journal returns every line that it has written, and no damaged one', async () => {
  const lineOf = (text: string) => ({ kind: 'c', atMs: 5, id: '1>2', text: JSON.stringify(text) });
  await fuzz(oddText, (text) => {
    expect(readLines(Buffer.from(formatLine(lineOf(text))).toString())).toEqual([lineOf(text)]);
  });
  await fuzz(damaged(formatLine(lineOf('one two'))), (text) => {
    for (const line of readLines(text)) expect(line).toEqual(lineOf('one two'));
  });
});

test('a line of a value is not taken for a command of a crmsh script', async () => {
  const description = 'a\nend\ncd /\u2028commit\u2028z';
  const { resources } = readConfiguration(
    `configure\nprimitive p Dummy description="${description}"\n commit\n`,
  );
  expect(resources).toMatchObject([{ description }]);
});
