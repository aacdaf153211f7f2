import { join } from 'node:path';
import { VIRTUAL_IP } from '../namespaces/namespace-cluster.ts';
import { run } from '../namespaces/run-command.ts';
import { rebuildReplica } from './rebuild-replica.ts';
import type { ReplicatedDatabase } from './replicated-database.ts';

/** The program directory of the PostgreSQL version under test. */
export const PROGRAMS = process.env.HOLDFAST_POSTGRES || '/usr/lib/postgresql/15/bin';

export const SETTINGS = `
listen_addresses = '*'
unix_socket_directories = '/srv/pg/socket'
shared_buffers = 16MB
wal_level = replica
wal_keep_size = 256
hot_standby = on
wal_sender_timeout = 3s
wal_receiver_timeout = 3s
`;

export const MAKE_DATABASE = `
install -d -o postgres /srv/pg /srv/pg/socket &&
su postgres -c '${PROGRAMS}/initdb -D /srv/pg/data -A trust' &&
printf '%s' "$0" >> /srv/pg/data/postgresql.conf &&
echo 'host all,replication all 10.77.0.0/16 trust' >> /srv/pg/data/pg_hba.conf`;

/** PostgreSQL with Debian's unmodified `pgsql` agent and synchronous replication, set up as documented. */
export const postgres: ReplicatedDatabase = {
  resource: 'pg',
  // The virtual IP follows the primary, and the standbys stream from the virtual IP.
  configuration: `
primitive pg ocf:heartbeat:pgsql params pgctl=${PROGRAMS}/pg_ctl psql=${PROGRAMS}/psql pgdata=/srv/pg/data \
  socketdir=/srv/pg/socket tmpdir=/srv/pg/tmp logfile=/srv/pg/log rep_mode=sync node_list="m1 m2 m3" \
  master_ip=${VIRTUAL_IP} repuser=postgres restore_command="cp /srv/pg/archive/%f %p" \
  primary_conninfo_opt="connect_timeout=2 keepalives_idle=5 keepalives_interval=2 keepalives_count=2" \
  op start timeout=60s op stop timeout=60s op promote timeout=60s op demote timeout=60s op notify timeout=60s \
  op monitor interval=3s timeout=60s op monitor interval=2s role=Promoted timeout=60s
clone pgs pg meta promotable=true notify=true
colocation address-with-primary inf: vip pgs:Promoted
order primary-first inf: pgs:promote vip:start symmetrical=false
order demoted-first 0: pgs:demote vip:stop symmetrical=false
`,
  prepare: async ({ machines: [first, ...others] }) => {
    await first?.script(MAKE_DATABASE, SETTINGS);
    for (const { disk } of others) await run('cp', ['-a', join(first?.disk ?? '', 'pg'), disk]);
  },
  client: (address = '/srv/pg/socket') => [
    ...(['stdbuf', '-oL', `${PROGRAMS}/psql`, '-qAt', '-F', ' ', '-v', 'ON_ERROR_STOP=1'] as const),
    `host=${address} user=postgres connect_timeout=2`,
  ],
  empty: 'create table if not exists written (value integer); truncate written;',
  write: {
    // The client prints the value once the server has acknowledged the commit.
    statement: (value) => `insert into written values (${value}) returning value;`,
    answerLines: 1,
    isAcknowledged: (answer) => /^\d+$/.test(answer),
  },
  readAll: 'select value from written;',
  writable: `select round(extract(epoch from clock_timestamp()) * 1000), 1 - pg_is_in_recovery()::integer;`,
  serverPid: 'head -n 1 /srv/pg/data/postmaster.pid',
  hasPromotableReplica: async ({ machines }, promoted) => {
    // The agent makes a standby promotable one monitor after it has become synchronous.
    const others = machines.filter(({ name, poweredOn }) => name !== promoted && poweredOn);
    const scores = others.map((machine) => {
      const command = join(machine.options.directory, 'state/commands/crm_attribute');
      const asks = `${command} -l reboot -N ${machine.name} -n master-pg -G -q 2> /dev/null || true`;
      return machine.exec('sh', '-c', asks);
    });
    // A score of 1000 is left over from the first promotion and says nothing about replication.
    return (await Promise.all(scores)).some((score) => Number(score) === 100);
  },
  repair: async (room, name) => {
    const copy = `${PROGRAMS}/pg_basebackup -h ${VIRTUAL_IP} -U postgres -D /srv/pg/data -c fast`;
    const script = `rm -rf /srv/pg/data /srv/pg/tmp/PGSQL.lock && su postgres -c '${copy}'`;
    await rebuildReplica(room, name, { resource: 'pg', script });
    // The agent bans a standby that had received more WAL than the one it promoted.
    const machine = room.machine(name);
    for (const [, banned = ''] of (await machine.holdfast('configure show')).matchAll(
      /cli-ban-pg-on-(\w+)/g,
    )) {
      await rebuildReplica(room, banned, { resource: 'pg', script });
      await machine.holdfast(`resource clear pg ${banned}`);
    }
  },
};
