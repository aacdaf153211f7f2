// @module-tag soak

import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { pause, until } from '../../harness/timing.ts';
import { describeCommands, POSTGRES } from './fixtures/commands-suite.ts';
import { holdfastPostgres } from './fixtures/holdfast-postgres.ts';
import { PROGRAMS } from './fixtures/postgres.ts';

const database: typeof holdfastPostgres = {
  ...holdfastPostgres,
  configuration: holdfastPostgres.configuration.replace('params ', 'params synchronous=strict '),
  prepare: async (cluster) => {
    await holdfastPostgres.prepare(cluster);
    await cluster.machine('m1').script('echo "wal_level = logical" >> /srv/pg/data/postgresql.conf');
  },
};

describeCommands({ ...POSTGRES, database }, ({ databases, run, awaitHealthy }) => {
  const sql = async (machine: Machine, statement: string, name = 'postgres') =>
    (await machine.exec(...database.client(), '-c', `\\c ${name}`, '-c', statement)).trim();
  const expectRefusal = async (machine: Machine, command: string, cause: RegExp) => {
    const output = await run(machine, command);
    expect(output, command).toMatch(cause);
    expect(output, command).toMatch(/--accept .*exit [1-9]/s);
  };
  const expectDone = async (machine: Machine, command: string) =>
    expect(await run(machine, command), command).toMatch(/exit 0\s*$/);
  const drain = (machine: Machine, flags = '') => run(machine, `node drain ${flags} -- true`);

  test('no planned change of the primary empties an unlogged table without consent', async () => {
    const { primary, other } = await awaitHealthy();
    await sql(primary, 'create database shop');
    await sql(primary, 'create unlogged table carts as select generate_series(1, 1000) id', 'shop');
    for (const command of [
      'db switchover',
      'db switchover --dry-run',
      `node standby ${primary.name}`,
      `node standby ${primary.name} --until-reboot`,
      `node standby ${primary.name} --dry-run`,
      `resource ban pgs ${primary.name}`,
      `resource move vip ${other.name}`,
      'resource demote pgs',
      'drill pg --dry-run',
      'drill pg',
      'drill pg --kind kill',
      'drill pg --kind node --yes',
      'node drain -- true',
      'cluster stop',
      `pcs node standby ${primary.name}`,
      `crm node standby ${primary.name}`,
    ])
      await expectRefusal(primary, command, /shop\.public\.carts/);
    for (const command of [
      `pcs node standby ${primary.name}`,
      `crm node standby ${primary.name}`,
      `crm configure location away pgs -inf: ${primary.name}`,
      'cluster stop',
      'drill pg',
    ])
      expect(await run(primary, `${command} --accept unlogged-tables --dry-run`), command).toMatch(
        /carts.*exit 0/s,
      );
    expect(await primary.holdfast('configure show')).not.toMatch(/cli-|standby=/);
    expect(await run(primary, 'db restart')).toMatch(/without a switchover.*carts.*exit 0/s);
    expect(await sql(primary, 'select count(*) from carts', 'shop')).toBe('1000');
  });

  test("the control API and Pacemaker's tools need the same consent", async () => {
    const { primary } = await awaitHealthy();
    const { client, name: node } = primary;
    const location = {
      kind: 'location',
      id: 'away',
      resource: 'pgs',
      node,
      score: '-INFINITY',
      rules: [],
      sets: [],
    };
    const change = { operations: [{ kind: 'put', entity: { kind: 'constraint', value: location } }] };
    for (const request of [
      () => client.change({ change }),
      () => client.change({ change, dryRun: true }),
      () => client.change({ change, accept: ['waiting-writes'] }),
      () => client.attribute({ node, name: 'standby', value: 'on', lifetime: 'reboot' }),
      () => client.attribute({ node, name: 'standby', value: 'yes', lifetime: 'forever' }),
      () => client.leave(),
    ])
      await expect(request()).rejects.toMatchObject({ code: 'CONSENT_REQUIRED' });
    await client.change({ change, dryRun: true, accept: ['unlogged-tables'] });
    for (const command of [
      'crm_standby -v on',
      'crm_standby -v on -l reboot',
      `crm_resource --ban -r pgs -N ${node}`,
    ]) {
      const linked = join(primary.options.directory, 'state/commands', command);
      expect(await primary.script(`${linked} 2>&1; echo exit $?`), command).toMatch(/carts.*exit [1-9]/s);
      expect(await run(primary, `tool ${command}`), command).toMatch(/carts.*exit [1-9]/s);
    }
    expect(await primary.holdfast('configure show')).not.toMatch(/away|cli-|standby=/);
    expect(await sql(primary, 'select count(*) from carts', 'shop')).toBe('1000');
  });

  test('a change that is sent in parts needs the same consent', async () => {
    const { primary } = await awaitHealthy();
    const load = (statement: string, flags: string) =>
      primary
        .script(`for i in $(seq 200); do
          echo "primitive pad$i ocf:heartbeat:Dummy params fake=$(printf %01000d $i) meta target-role=Stopped"
        done > /tmp/large.crm; echo '${statement}' >> /tmp/large.crm`)
        .then(() => run(primary, `configure load /tmp/large.crm ${flags}`));
    for (const statement of [
      `location away pgs -inf: ${primary.name}`,
      `node ${primary.name} attributes standby=on`,
    ])
      expect(await load(statement, ''), statement).toMatch(/carts.*--accept .*exit [1-9]/s);
    expect(await load(`location near pgs 1: ${primary.name}`, '--dry-run')).toMatch(/exit 0\s*$/);
    expect(await sql(primary, 'select count(*) from carts', 'shop')).toBe('1000');
  });

  test('of two simultaneous standbys that leave no replica, one is refused', async () => {
    const { replica, other } = await awaitHealthy();
    const outputs = await Promise.all([replica, other].map(({ name }) => run(other, `node standby ${name}`)));
    expect(outputs.filter((each) => /writes.*wait.*exit [1-9]/s.test(each))).toHaveLength(1);
    await expectDone(other, `node online ${replica.name} ${other.name}`);
  });

  test('an unlogged table without rows needs no consent', async () => {
    const { primary } = await awaitHealthy();
    await sql(primary, 'delete from carts', 'shop');
    await expectDone(primary, 'db switchover --dry-run');
  });

  test('an unlogged sequence and the slot of a WAL receiver need consent', async () => {
    const { primary } = await awaitHealthy();
    await sql(primary, "create unlogged sequence tickets; select nextval('tickets')");
    await expectRefusal(primary, 'db switchover', /tickets/);
    await sql(primary, 'drop sequence tickets');
    await sql(primary, "select pg_create_physical_replication_slot('barman')");
    const receiver = `${PROGRAMS}/pg_receivewal -h /srv/pg/socket -D "$(mktemp -d)" --slot barman --no-loop`;
    const ended = primary.script(`runuser -u postgres -- sh -c '${receiver}' 2>&1 || true`);
    const pid = "select active_pid from pg_replication_slots where slot_name = 'barman'";
    await until('the receiver', 30_000, () => sql(primary, pid).then(Boolean));
    await expectRefusal(primary, 'db switchover', /barman/);
    await sql(primary, `select pg_terminate_backend((${pid}))`);
    await ended;
    await sql(primary, "select pg_drop_replication_slot('barman')");
  });

  test('a stopped cluster keeps its unlogged tables although the primary returns last', async () => {
    const { primary, replica, other } = await awaitHealthy();
    await sql(primary, 'insert into carts values (1)', 'shop');
    await run(primary, 'cluster stop --all --yes');
    for (const each of [primary, replica, other]) await until('the end', 60_000, () => !each.daemonRuns());
    for (const each of [replica, other]) each.startDaemon();
    await until('the wait', 90_000, async () => {
      expect(await databases.promoted()).toBeUndefined();
      return /waiting up to 5 min/.test(await run(replica, 'db status'));
    });
    await pause(8000);
    primary.startDaemon();
    expect((await awaitHealthy()).primary.name).toBe(primary.name);
    expect(await sql(primary, 'delete from carts returning id', 'shop')).toMatch(/^1\b/);
  });

  test('a logical slot and a setting of ALTER SYSTEM each need their own consent', async () => {
    const { primary, replica, other } = await awaitHealthy();
    await sql(primary, "select pg_create_logical_replication_slot('feed', 'pgoutput')");
    for (const each of [primary, other]) await sql(each, "alter system set statement_timeout = '7min'");
    const toReplica = `db switchover --to ${replica.name} --accept replication-slots`;
    await expectRefusal(primary, toReplica, /statement_timeout/);
    await expectRefusal(primary, `db switchover --to ${other.name}`, /feed/);
    await until('a warning', 60_000, async () => /statement_timeout/.test(await run(primary, 'db status')));
    await sql(replica, "alter system set statement_timeout = '7min'");
    expect(await run(primary, toReplica)).toMatch(/feed.*exit 0/s);
    await awaitHealthy();
    await sql(primary, "select pg_drop_replication_slot('feed')");
  });

  test('a drill with consent is carried out', async () => {
    const { primary } = await awaitHealthy();
    await sql(primary, 'insert into carts values (1)', 'shop');
    await until('the report', 60_000, async () => /carts/.test(await primary.holdfast('db status --json')));
    const request = primary.client.drill({ resource: 'pg', kind: 'move', probe: 'monitor' });
    await expect(request).rejects.toMatchObject({ code: 'CONSENT_REQUIRED' });
    expect(await run(primary, 'drill pg --accept unlogged-tables')).toMatch(/carts.*checking availability/s);
  });

  test('a drain goes on if the resource declares the data disposable', async () => {
    const { primary } = await awaitHealthy();
    await sql(primary, 'insert into carts values (1)', 'shop');
    await expectDone(primary, 'resource param pg set disposable unlogged-tables');
    expect(await drain(primary)).toMatch(/back in service.*exit 0/s);
    expect(await databases.promoted()).not.toBe(primary.name);
  });

  test('only the last replica needs consent to leave, because writes then wait', async () => {
    const { primary, replica, other } = await awaitHealthy();
    await expectDone(primary, `node standby ${other.name}`);
    const cause = /writes.*wait.*holdfast resource param pg set synchronous on/s;
    await expectRefusal(primary, `node standby ${replica.name}`, cause);
    await expectRefusal(primary, `node standby ${primary.name}`, cause);
    await until('the stop of a replica', 60_000, async () => !(await databases.roles()).has(other.name));
    await expectRefusal(primary, `db reinit ${replica.name}`, cause);
    await expectRefusal(primary, 'db restart', cause);
    await expectRefusal(replica, 'node drain -- true', cause);
    expect(await drain(replica, '--accept waiting-writes')).toMatch(/back in service.*exit 0/s);
    await expectDone(primary, 'resource stop pgs --dry-run');
    await expectDone(primary, 'resource param pg set synchronous on');
    await expectDone(primary, `node standby ${replica.name}`);
  });
});
