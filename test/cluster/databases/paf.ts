import { chmodSync, existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { VIRTUAL_IP } from '../namespaces/namespace-cluster.ts';
import { until } from '../namespaces/run-command.ts';
import { PROGRAMS, postgres } from './postgres.ts';
import { rebuildReplica } from './rebuild-replica.ts';
import type { ReplicatedDatabase } from './replicated-database.ts';

/** Per-node settings. They are kept outside the data directory, which is copied between nodes. */
const OWN_SETTINGS = '/srv/own.conf';
/** Prevents a standby from replicating from itself once the virtual IP has moved to its node. */
const NOT_ITSELF = `sed -i '1i host replication all samehost reject' /srv/pg/data/pg_hba.conf`;

const CLIENT = postgres.client(VIRTUAL_IP);
/** Time allowed for an intact instance to recover by itself on a busy host. Milliseconds. */
const RETURN_MS = 90_000;

/** PostgreSQL with PAF's unmodified `pgsqlms` agent. Standbys follow the virtual IP; one is synchronous. */
export const paf: ReplicatedDatabase = {
  ...postgres,
  configuration: `
primitive pg ocf:heartbeat:pgsqlms params bindir=${PROGRAMS} pgdata=/srv/pg/data pghost=/srv/pg/socket \
  op start timeout=60s op stop timeout=60s op promote timeout=30s op demote timeout=120s op notify timeout=60s \
  op monitor interval=3s timeout=10s role=Unpromoted op monitor interval=2s timeout=10s role=Promoted
clone pgs pg meta promotable=true notify=true
colocation address-with-primary inf: vip pgs:Promoted
order primary-first inf: pgs:promote vip:start symmetrical=false
order demoted-first inf: pgs:demote vip:stop symmetrical=false
`,
  prepare: async (room) => {
    // The agent writes its queries to files in the state directory, which the server's user must read.
    chmodSync(room.directory, 0o755);
    for (const { disk, name } of room.machines) {
      const follows = `host=${VIRTUAL_IP} user=postgres connect_timeout=2 application_name=${name}`;
      writeFileSync(join(disk, 'own.conf'), `primary_conninfo = '${follows}'\n`);
    }
    const synchronous = `synchronous_standby_names = 'ANY 1 (m1, m2, m3)'\ninclude '${OWN_SETTINGS}'\n`;
    await postgres.prepare(room);
    for (const machine of room.machines)
      await machine.script(`${NOT_ITSELF} && printf '%s' "$0" >> /srv/pg/data/postgresql.conf`, synchronous);
  },
  hasPromotableReplica: async ({ machines }, promoted) => {
    const heirs = machines.filter(({ name }) => name !== promoted);
    // Scores survive a restart of the primary, until its next monitor withdraws those of disconnected standbys.
    const connected = "select count(*) from pg_stat_replication where backend_start < now() - interval '4 s'";
    const primary = machines.find(({ name }) => name === promoted);
    if (Number(await primary?.exec(...postgres.client(), '-c', connected)) !== heirs.length) return false;
    const scores = heirs.map((machine) => {
      const command = join(machine.options.directory, 'state/commands/crm_attribute');
      const asks = `${command} -l forever -N ${machine.name} -n master-pg -G -q 2> /dev/null || true`;
      return machine.exec('sh', '-c', asks);
    });
    return (await Promise.all(scores)).every((score) => Number(score) > 900);
  },
  // Removes the data. PAF can neither stop nor start a crashed primary while another primary runs, so the node would be
  // fenced repeatedly.
  afterPowerLoss: ({ disk }) => rmSync(join(disk, 'pg/data'), { recursive: true, force: true }),
  repair: async (room, name) => {
    const machine = room.machine(name);
    const follows = `select count(*) from pg_stat_replication where application_name = '${name}'`;
    // PAF restarts a killed server on the same node and promotes it there again.
    const isBack = async () =>
      (await room.network.run(...CLIENT, '-c', follows)).trim() === '1' ||
      (await machine.exec(...postgres.client(), '-c', 'select not pg_is_in_recovery()')).trim() === 't';
    const hasData = existsSync(join(machine.disk, 'pg/data/PG_VERSION'));
    if (hasData && (await until('the copy', RETURN_MS, isBack).catch(() => false))) return;
    // A lost primary may have unacknowledged commits, and PAF leaves the rebuild to the administrator.
    const copy = `${PROGRAMS}/pg_basebackup -h ${VIRTUAL_IP} -U postgres -D /srv/pg/data -c fast`;
    const script = `rm -rf /srv/pg/data && su postgres -c '${copy}'`;
    await rebuildReplica(room, name, { resource: 'pg', script });
  },
};
