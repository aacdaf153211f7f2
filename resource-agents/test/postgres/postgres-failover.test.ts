// @module-tag system
// @module-tag slow

import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { BuiltAgents, isMissing, isRoot } from '../built-agents.ts';
import { PostgresNode, prepareNodes } from '../postgres-node.ts';

const agents = new BuiltAgents();
const { directory } = agents;
const needs = { root: isRoot, PostgreSQL: existsSync('/usr/lib/postgresql') };
const POLL_OPTIONS = { timeout: 60_000, interval: 300 };

/** Takes two replicas of a database through the loss of the primary, as described in `docs/postgresql.md`. */
describe.skipIf(isMissing(needs, 'a database with a standby'))('two PostgreSQL replicas', () => {
  // These ports are below the ephemeral range, so other tests' connections cannot occupy them.
  const [n1, n2] = [new PostgresNode(directory, 'n1', 5441), new PostgresNode(directory, 'n2', 5442)];
  const attributeOf = (machine: PostgresNode, name?: string) => machine.attribute(name);
  const record = () => n1.record();

  beforeAll(async () => {
    await agents.start();
    prepareNodes(directory, [n1, n2]);
  }, 60_000);

  afterAll(async () => {
    await Promise.all([n1, n2].map((each) => each.run('stop')));
    await agents.stop();
  }, 60_000);

  test('are seeded from the one with data, and both have each commit before it is acknowledged', async () => {
    expect(await Promise.all([n1, n2].map((each) => each.run('start')))).toEqual(['0', '0']);
    await expect.poll(() => n1.monitor().then(() => attributeOf(n1, 'master-pg')), POLL_OPTIONS).toBe('100');
    expect(await n1.run('promote')).toBe('0');
    await expect
      .poll(() => n2.monitor().then(() => attributeOf(n2)), POLL_OPTIONS)
      .toMatch(/role=replica .*upstream=n1/);
    await expect.poll(() => n1.monitor().then(record), POLL_OPTIONS).toContain('wait=1 among=n2');
    expect(n1.query('show synchronous_standby_names')).toBe('ANY 1 ("pg@n2")');
    expect(n1.query("create table t as select 'kept' as v; select v from t")).toBe('kept');
  }, 150_000);

  test('lose no data when the primary fails, and the old primary returns as a standby', async () => {
    // Switch WAL segments, so that the last checkpoint is in a segment that crash recovery would remove.
    n1.query('select pg_switch_wal(); create table later ()');
    n1.kill();
    writeFileSync(join(directory, 'cluster/members'), 'n2\n');
    await expect.poll(() => n2.monitor().then(() => attributeOf(n2)), POLL_OPTIONS).toContain('cutAt=');
    expect(await n2.run('promote')).toBe('0');
    expect(await n2.monitor()).toBe('8');
    expect(n2.query('select v from t')).toBe('kept');
    writeFileSync(join(directory, 'cluster/members'), 'n1 n2\n');
    expect(await n1.run('stop')).toBe('0');
    expect(await n1.run('start')).toBe('0');
    await expect
      .poll(() => n1.monitor().then(() => attributeOf(n1)), POLL_OPTIONS)
      .toMatch(/role=replica .*upstream=n2/);
    await expect.poll(() => n2.monitor().then(record), POLL_OPTIONS).toContain('wait=1 among=n1');
    expect(n1.query('select v from t')).toBe('kept');
    // The old primary was rewound, so no data directory was set aside for a new base backup.
    expect(readdirSync(join(directory, 'n1'))).toEqual(['data', 'run']);
  }, 150_000);

  test('never share a timeline ID after two promotions at the same position', async () => {
    n2.parameters = { synchronous: 'off' };
    // Nothing listens at this address, so n2 receives no WAL from n1.
    n1.parameters = { ...n2.parameters, hosts: 'n1=127.0.0.9 n2=127.0.0.1' };
    // Perform a switchover, so that both replicas have the same data when n1 is promoted.
    expect(await n2.run('demote')).toBe('0');
    await expect.poll(() => n1.run('promote'), POLL_OPTIONS).toBe('0');
    n1.query("insert into t values ('only here')");
    n1.kill();
    writeFileSync(join(directory, 'cluster/members'), 'n2\n');
    await expect.poll(() => n2.monitor().then(() => attributeOf(n2)), POLL_OPTIONS).toContain('cutAt=');
    expect(await n2.run('promote')).toBe('0');
    expect(n2.timeline()).toBe(n1.timeline() + 1);
    n2.query("insert into t values ('only there')");
    writeFileSync(join(directory, 'cluster/members'), 'n1 n2\n');
    expect([await n1.run('stop'), await n1.run('start')]).toEqual(['0', '0']);
    await expect
      .poll(() => n1.monitor().then(() => attributeOf(n1)), POLL_OPTIONS)
      .toMatch(/role=replica .*upstream=n2/);
    await expect.poll(() => n1.query('select v from t'), POLL_OPTIONS).toBe('kept\nonly there');
    expect(readdirSync(join(directory, 'n1'))).toEqual(['data', expect.stringMatching('data.lost-'), 'run']);
  }, 150_000);

  test('keep the same primary after its server is killed, with on_crash=restart', async () => {
    n1.parameters = { on_crash: 'restart' };
    n2.parameters = n1.parameters;
    await expect.poll(() => n2.monitor().then(record), POLL_OPTIONS).toContain('wait=1 among=n1');
    n2.query("insert into t values ('before the end')");
    n2.kill();
    // Act as the cluster would: restart the instance with the highest promotion score and promote it again.
    expect(await n2.monitor()).toMatch(/^[17]/);
    expect(Number(attributeOf(n2, 'master-pg'))).toBeGreaterThan(Number(attributeOf(n1, 'master-pg')));
    for (const action of ['stop', 'start']) expect(await n2.run(action)).toBe('0');
    expect(Number(attributeOf(n2, 'master-pg'))).toBeGreaterThan(Number(attributeOf(n1, 'master-pg')));
    await n1.monitor();
    expect(await n2.run('promote')).toBe('0');
    expect(n2.query('select v from t')).toContain('before the end');
    await expect
      .poll(() => n1.monitor().then(() => attributeOf(n1)), POLL_OPTIONS)
      .toMatch(/role=replica .*upstream=n2/);
  }, 150_000);

  test('have no second writable server if the old primary is started manually', async () => {
    n1.parameters = { synchronous: 'off' };
    const promotion = n1.run('promote');
    // Delay the stop of the old primary, because on a busy host its shutdown is reported late.
    await new Promise((resolve) => setTimeout(resolve, 7000));
    expect(await n2.run('stop')).toBe('0');
    expect(await promotion).toBe('0');
    writeFileSync(join(directory, 'cluster/members'), 'n2\n');
    // After this start, n2 waits for the new primary, which it cannot reach.
    expect(await n2.run('start')).toBe('0');
    expect(n2.startManually()).toContain('starting PostgreSQL');
    await expect.poll(() => existsSync(join(n2.pgdata, 'postmaster.pid')), POLL_OPTIONS).toBe(false);
  }, 150_000);
});
