import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { executeAction, replication } from '@holdfast/agent-sdk';
import { dataPositionFromText, dataPositionToText } from '@holdfast/replication';
import { describe, expect, onTestFinished, test } from 'vitest';
import { countMissing, positionOf, unionOf } from '../ocf/mysql/gtid-set.ts';
import {
  countErrant,
  lostCommits,
  mayBeErrant,
  mayReuseGtids,
  positionAtPromotion,
} from '../ocf/mysql/lineage.ts';
import { mysql } from '../ocf/mysql/mysql.ts';
import {
  persistedSettings,
  persistedValue,
  removePersistedOverrides,
} from '../ocf/mysql/persisted-settings.ts';
import type { MysqlState } from '../ocf/mysql/read-state.ts';
import type { Context } from '../shared/mysql-family/flavor.ts';

const at = (gtid: string) => positionOf(gtid, 'own');
const server = (uuid: string, gtid: string, more = {}) =>
  ({ uuid, gtid, position: positionOf(gtid, uuid), ...more }) as MysqlState;
const promote = (
  before: replication.ReplicationRecord | undefined,
  node: string,
  state: MysqlState,
  loss = {},
) => replication.promotedRecord(before, { node, atMs: 0, since: positionAtPromotion(state), ...loss });
const FIRST = promote(undefined, 'n1', server('a', 'a:1-10'), { lost: 0n });

function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'mysql-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

describe('GTID sets', () => {
  test.each([
    ['a:1-5,b:1', 'b:1, a:1-5', 'same'],
    ['a:1-5,b:1', 'a:1-5', 'ahead'],
    ['a:1-6', 'a:1-5,b:1', 'diverged'],
    ['a:1-3', 'a:1-5:7-9', 'behind'],
    ['a:1-5:7-9', 'a:1-5:7-8', 'ahead'],
    ['a:1-5:7-9', 'a:1-8', 'diverged'],
    ['a:1-5:tag:1-2', 'a:1-5', 'ahead'],
    ['a:1-6', 'a:1-5:tag:1', 'diverged'],
  ])('%s compared with %s: %s', (one, other, relation) => {
    const published = dataPositionFromText(dataPositionToText(at(one))) ?? {};
    expect(replication.compareData(published, at(other))).toBe(relation);
  });

  test('are joined without filling a gap', () => {
    expect(unionOf(['a:1-5:tag:1,b:1', 'a:6', 'a:3', 'a:8', 'c:1', ''])).toBe(
      'a:1-6:8-8,a:tag:1-1,b:1-1,c:1-1',
    );
  });

  test('with very many gaps are compared in linear time', () => {
    const odd = `a:${Array.from({ length: 100_000 }, (_, each) => 2 * each + 1).join(':')}`;
    expect(countMissing(odd, [odd.replace(':1:', ':')])).toBe(1n);
  });

  test('are subtracted like sets of numbers', () => {
    const numbers = (bits: number) => [1, 2, 3, 4, 5].filter((each) => bits & (1 << (each - 1)));
    const text = (bits: number) =>
      ['a', ...numbers(bits)].join(':').replace('1:2:3', '1-3').replace('4:5', '4-5');
    for (let own = 0; own < 32; own++)
      for (let one = 0; one < 32; one++)
        for (const other of [0, 6, 28])
          expect(countMissing(text(own), [text(one), text(other)])).toBe(
            BigInt(numbers(own & ~(one | other)).length),
          );
  });
});

describe('the transactions of a replica', () => {
  const primary = server('b', 'a:1-20,b:1-5');

  test('are errant if the primary lacks them, unless it is still committing them', () => {
    expect(countErrant(server('a', 'a:1-22'), primary)).toBe(2n);
    expect(countErrant(server('c', 'a:1-20,b:1-3,c:1'), primary)).toBe(1n);
    expect(countErrant(server('c', 'a:1-20,b:1-6'), primary)).toBe(0n);
  });

  test('are compared with the running primary only if its report leaves a doubt', () => {
    const connected = { sourceUuid: 'b', upstream: { address: 'B', isConnected: true } };
    expect(mayBeErrant(server('c', 'a:1-20,b:1-9', connected), 'B', primary.position)).toBe(false);
    expect(mayBeErrant(server('c', 'a:1-20,b:1-9', connected), 'other', primary.position)).toBe(true);
    expect(mayBeErrant(server('c', 'a:1-21,b:1-5', connected), 'B', primary.position)).toBe(true);
  });

  test('count as lost if a lossless promotion lacks them, unless the cluster saw this server write them', () => {
    const second = (loss = {}) => promote(FIRST, 'n2', server('b', 'a:1-20'), loss);
    expect(lostCommits('n3', server('c', 'a:1-23'), second({ lost: 0n }), primary)).toBe(3n);
    expect(lostCommits('n3', server('c', 'a:1-23'), second(), primary)).toBe(0n);
    expect(lostCommits('n1', server('a', 'a:1-23'), second({ lost: 0n }), primary)).toBe(0n);
    expect(lostCommits('n3', server('c', 'a:1-20,c:1'), second({ lost: 0n }), primary)).toBe(0n);
    const adopted = promote(undefined, 'n2', server('b', 'a:1-20'), { lost: 0n });
    expect(lostCommits('n1', server('a', 'a:1-23'), adopted, primary)).toBe(3n);
  });
});

test('a server needs a new UUID if its set has a gap, or if its data may be an old copy', () => {
  const second = promote(FIRST, 'n2', server('b', 'a:1-20'));
  const ahead = { node: 'n3', role: 'replica', atMs: 0, position: at('a:1-21') } as const;
  expect(mayReuseGtids('n1', server('a', 'a:1-20'), second, [])).toBe(false);
  expect(mayReuseGtids('n1', server('a', 'a:1-10'), { ...FIRST, shutdown: 'a:1-10' }, [])).toBe(false);
  expect(mayReuseGtids('n1', server('a', 'a:1-10'), FIRST, [])).toBe(true);
  expect(mayReuseGtids('n1', server('a', 'a:1-19'), second, [])).toBe(true);
  expect(mayReuseGtids('n1', server('a', 'a:1-20'), second, [ahead])).toBe(true);
  expect(mayReuseGtids('n1', server('a', 'a:1-5:7'), undefined, [])).toBe(true);
});

test.each(['', 'a:1-10', 'own:1-10'])(
  'a primary with "%s" that fails before its first write is chosen again',
  (gtid) => {
    const record = promote(undefined, 'n1', server('own', gtid));
    const reports = [{ node: 'n1', role: 'replica', atMs: 0, position: at(gtid), cutAt: 1 }] as const;
    expect(replication.chooseCopy({ record, reports, expected: [], acceptsLoss: false })).toMatchObject({
      node: 'n1',
    });
  },
);

test('persisted settings that would override the agent are removed, and all others are kept', () => {
  const datadir = temporaryDirectory();
  const path = join(datadir, 'mysqld-auto.cnf');
  const setting = (Value: string) => ({
    Value,
    Metadata: { User: 'root', Timestamp: 1_798_525_395_585_271 },
  });
  const kept = { max_connections: setting('99'), event_scheduler: setting('OFF') };
  const file = (dynamic: object, fixed: object) => ({
    Version: 2,
    mysql_dynamic_variables: dynamic,
    mysql_static_variables: fixed,
  });
  writeFileSync(
    path,
    JSON.stringify(file({ ...kept, read_only: setting('OFF') }, { skip_slave_start: setting('OFF') })),
  );
  const context = { parameters: { datadir }, log: () => undefined } as unknown as Context;
  const options = ['--read-only=ON', '--skip-replica-start', '--event-scheduler=OFF'];
  expect(persistedSettings(context, options).map(({ name }) => name)).toEqual(Object.keys(kept));
  removePersistedOverrides(context, options);
  expect(JSON.parse(readFileSync(path, 'utf8'))).toEqual(file(kept, {}));
  expect(persistedValue(context, 'event_scheduler')).toBe('OFF');
});

test("a password that a replica cannot use, and MariaDB's data, are refused", async () => {
  const directory = temporaryDirectory();
  for (const name of ['mysqld', 'mysql']) writeFileSync(join(directory, name), '', { mode: 0o755 });
  const validate = async (password: string, datadir: string) => {
    const environment = {
      OCF_RESKEY_bindir: directory,
      OCF_RESKEY_datadir: datadir,
      OCF_RESKEY_replication_password: password,
    };
    return (await executeAction(mysql, { action: 'validate-all', environment, log: () => undefined })).reason;
  };
  expect(await validate('x'.repeat(32), join(directory, 'new'))).toBeUndefined();
  expect(await validate('ä'.repeat(17), join(directory, 'new'))).toContain('at most 32 bytes');
  expect(await validate('x', directory)).toContain('a database of MariaDB');
});
