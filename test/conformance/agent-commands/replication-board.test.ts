import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ReplicationBoard } from '@holdfast/agent-sdk';
import { InMemoryWorld } from '@holdfast/in-memory-cluster';
import { isReplicationRecord } from '@holdfast/model';
import { promotedRecord } from '@holdfast/replication';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { runProgram } from '../../../packages/compat/pacemaker-tools/src/run-program.ts';
import { NodeAgentContext } from './node-agent-context.ts';
import { bootRecordedCluster } from './recorded-cluster.ts';
import { viewOf } from './small-cluster-view.ts';

const world = new InMemoryWorld();
beforeAll(() => bootRecordedCluster(world));

const first = new ReplicationBoard(new NodeAgentContext(world, 'n1'));
const second = new ReplicationBoard(new NodeAgentContext(world, 'n2'));

test('writes a record only if the stored record is still the one that was read', async () => {
  expect(await first.readRecord()).toBeUndefined();
  const one = promotedRecord(undefined, { node: 'n1', atMs: 1 });
  expect(await first.writeRecord(undefined, one)).toBe(true);
  expect(await second.writeRecord(undefined, promotedRecord(undefined, { node: 'n2', atMs: 1 }))).toBe(false);
  expect(await second.readRecord()).toEqual(one);

  const two = promotedRecord(one, { node: 'n2', atMs: 2 });
  expect(await second.writeRecord(one, two)).toBe(true);
  expect(await first.writeRecord(one, promotedRecord(one, { node: 'n1', atMs: 2 }))).toBe(false);
  expect(await first.readRecord()).toEqual(two);
});

test('only one of two concurrent writes succeeds', async () => {
  const before = await first.readRecord();
  const written = await Promise.all([
    first.writeRecord(before, promotedRecord(before, { node: 'n1', atMs: 3 })),
    second.writeRecord(before, promotedRecord(before, { node: 'n2', atMs: 3 })),
  ]);
  expect(written.toSorted()).toEqual([false, true]);
  expect((await first.readRecord())?.term).toBe((before?.term ?? 0) + 1);
});

test("a lone primary's position is recorded at once, then after a pause, and removed when a replica follows", async () => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-board-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const environment = { HA_RSCTMP: folder, OCF_RESKEY_CRM_meta_on_node: 'n1' };
  const board = new ReplicationBoard(new NodeAgentContext(world, 'n1', environment));
  const at = (offset: bigint) => ({ db: { at: offset, branches: [{ name: '1', from: 0n }] } });
  const reportsAt = (offset: bigint) => [
    { node: 'n1', role: 'primary' as const, position: at(offset), atMs: 0 },
  ];
  const endPause = () => rmSync(join(folder, 'replication-of-db.advanced'));
  const before = await board.readRecord();
  await board.writeRecord(before, promotedRecord(before, { node: 'n1', atMs: Date.now(), since: at(1n) }));
  await board.recordLonePosition(at(5n), reportsAt(5n));
  await board.recordLonePosition(at(6n), reportsAt(6n));
  const alone = await board.readRecord();
  expect(alone).toMatchObject({ since: at(1n), alone: at(5n) });
  await board.advanceRecord(alone!, []);
  expect(await board.readRecord()).not.toHaveProperty('alone');
  await board.recordLonePosition(at(7n), reportsAt(7n));
  expect(await board.readRecord()).toMatchObject({ since: at(1n), alone: at(7n) });

  // The database's position advances too, because it outlasts the primary's own.
  endPause();
  await board.recordLonePosition(at(8n), reportsAt(8n));
  expect(await board.readRecord()).toMatchObject({ since: at(8n), alone: at(7n) });
  // A replica that cannot connect holds back only the database's position.
  endPause();
  const stuck = { node: 'n2', role: 'replica' as const, upstream: 'n1', position: at(8n), atMs: 0 };
  await board.recordLonePosition(at(9n), [...reportsAt(9n), stuck]);
  expect(await board.readRecord()).toMatchObject({ since: at(8n), alone: at(9n) });
});

test('each instance can read the reports of the others', async () => {
  expect(await first.reports()).toEqual([]);
  await first.report({ role: 'primary', atMs: 5 });
  await second.report({ role: 'replica', atMs: 6, cutAt: 3, trouble: 'no "space" left' });
  // A report takes a few milliseconds to reach the other nodes.
  world.run(1000);
  expect(await first.reports()).toEqual([
    { node: 'n1', role: 'primary', atMs: 5 },
    { node: 'n2', role: 'replica', atMs: 6, cutAt: 3, trouble: 'no "space" left' },
  ]);
});

test('sets and removes a promotion score', async () => {
  const score = {
    program: 'crm_attribute',
    args: ['-l', 'reboot', '-n', 'master-db', '-G', '-q'],
    environment: {},
  };
  await first.setPromotionScore(100);
  expect((await runProgram(score, viewOf(world, 'n1'))).stdout).toBe('100\n');
  await first.setPromotionScore(undefined);
  expect((await runProgram(score, viewOf(world, 'n1'))).code).toBe(105);
  await first.setPromotionScore(undefined);
  expect(isReplicationRecord('replication-of-db')).toBe(true);
});
