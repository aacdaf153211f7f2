import { join } from 'node:path';
import { MAKE_DATABASE, PROGRAMS, postgres, SETTINGS } from './postgres.ts';
import type { ReplicatedDatabase } from './replicated-database.ts';

const { repair: _byHand, ...shared } = postgres;

/** The agent finds Debian's PostgreSQL without `bindir`. */
const BINDIR = process.env.HOLDFAST_POSTGRES ? `bindir=${PROGRAMS}` : '';

/** PostgreSQL with `ocf:holdfast:postgres`. One node has data, and the agent builds the standbys itself. */
export const holdfastPostgres: ReplicatedDatabase = {
  ...shared,
  configuration: `
primitive pg ocf:holdfast:postgres params pgdata=/srv/pg/data ${BINDIR} \
  op start timeout=60s op stop timeout=60s op promote timeout=60s op demote timeout=60s op notify timeout=30s \
  op monitor interval=3s timeout=30s op monitor interval=2s role=Promoted timeout=30s on-fail=demote
clone pgs pg meta promotable=true notify=true
colocation address-with-primary inf: vip pgs:Promoted
order primary-first inf: pgs:promote vip:start
`,
  hasPromotableReplica: async (room, promoted) => {
    // A standby has every commit once the replication record shows that commits wait for it.
    const command = join(room.machine(promoted).options.directory, 'state/commands/crm_attribute');
    const asks = `${command} -t crm_config -s replication-of-pg -n replication-of-pg -G -q 2> /dev/null || true`;
    const record = await room.machine(promoted).exec('sh', '-c', asks);
    return record.includes(` primary=${promoted} `) && / wait=[1-9]/.test(record);
  },
  prepare: async ({ machines: [first, ...others] }) => {
    await first?.script(MAKE_DATABASE, SETTINGS);
    for (const machine of others)
      await machine.exec('install', '-d', '-o', 'postgres', '/srv/pg', '/srv/pg/socket');
  },
};
