import { expect, test } from 'vitest';
import { findChange } from '../../ocf/mariadb/concurrent-changes.ts';

const event = (text: string) => `#270105 12:37:31 server id 1  end_log_pos 9 CRC32 0x0a43d1fe \t${text}\n`;
const query = (text: string, use = '') =>
  `${event('Query\tthread_id=4')}${use && `use \`${use}\`/*!*/;\n`}SET TIMESTAMP=1/*!*/;\n${text}\n/*!*/;\n`;
const alone = (text: string) => event('GTID 0-1-1 ddl') + query(text);
const transaction = (...events: string[]) =>
  `${event('GTID 0-1-1')}START TRANSACTION\n/*!*/;\n${events.join('')}`;
const XID = `${event('Xid = 5')}COMMIT/*!*/;\n`;
const rowsOf = (table: string) => event(`Table_map: ${table} mapped to number 10`);
const changes = (log: string) =>
  Promise.all((['definitions', 'rows'] as const).map((part) => findChange(log.split('\n'), part)));

test.each([
  ['a text that looks like DDL', transaction(query("insert into t values ('\nalter table t')"), XID)],
  ['a sequence', transaction(rowsOf('`app`.`serials`'), query('COMMIT'))],
  ['an InnoDB table in mysql', transaction(rowsOf('`mysql`.`heartbeat`'), XID)],
  [
    'a temporary table',
    alone('create temporary table q (a int)') + alone('DROP /*!40005 TEMPORARY */ TABLE `q`'),
  ],
  ['maintenance', alone('flush privileges') + alone('/* nightly */ analyze table t')],
])('a dump is not repeated for %s', async (_what, log) => {
  expect(await changes(log)).toEqual([undefined, undefined]);
});

test.each([
  ['CREATE USER', alone("create user a identified by 'secret'")],
  ['CREATE TABLE', transaction(query('CREATE TABLE `u` (\n`a` int\n)'), XID)],
  ['a write to the schema mysql', transaction(rowsOf('`mysql`.`db`'), query('COMMIT'))],
  ['a write to the schema mysql', transaction(query('delete from db', 'mysql'), query('COMMIT'))],
])('%s matters only while a dump reads the definitions', async (name, log) => {
  expect(await changes(log)).toEqual([name, undefined]);
});

test('ALTER TABLE matters until a dump has read all rows', async () => {
  const log = transaction(XID) + alone('/* a\nb */ alter table t drop a, add a int');
  expect(await changes(log)).toEqual(['ALTER TABLE', 'ALTER TABLE']);
});
