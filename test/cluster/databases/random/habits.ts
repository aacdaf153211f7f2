import type { Machine } from '../../../harness/namespaces/machine.ts';
import { VIRTUAL_IP } from '../../../harness/rack/rack.ts';
import { pause } from '../../../harness/timing.ts';
import { BACKUP_USER, OutsideReplica } from '../fixtures/outside-replica.ts';
import { PROGRAMS } from '../fixtures/postgres.ts';
import { anyNode, FAULTS, type Fault, runningServer, type Step, someReplicas } from './faults.ts';

function isPostgres({ cluster }: Step): boolean {
  return cluster.engine.name === 'PostgreSQL';
}

/** Runs a program until the returned function closes its input. */
function hold(node: Machine, program: readonly [string, ...string[]], input = ''): () => Promise<unknown> {
  const { stdin } = node.spawnInteractive(...program);
  stdin?.on('error', () => undefined).write(input);
  return async () => stdin?.end();
}

/** Opens a session of the application's user. */
function openSession({ cluster }: Step, node: Machine, statements: string): () => Promise<unknown> {
  return hold(node, cluster.database.client(node.options.addresses[0]), `${statements};\n`);
}

/** What people do to a database in ordinary use. A habit begins before an episode's faults, and outlasts them. */
export const HABITS: Readonly<Record<string, Fault>> = {
  'an outside replica': {
    inject: async (step, repairs) => {
      const { cluster, primary, replicas, choices } = step;
      const host = choices.pick(replicas);
      if (isPostgres(step)) {
        const receive = `${PROGRAMS}/pg_receivewal --synchronous -h ${VIRTUAL_IP} -U postgres -D /srv/outside`;
        const script = `mkdir -p /srv/outside; ${receive} & read -r end; kill $!; rm -r /srv/outside`;
        repairs.hardware.push(hold(host, ['sh', '-c', script]));
        return;
      }
      const outside = new OutsideReplica(host, cluster.engine);
      // A fault may have taken its host down.
      repairs.hardware.push(() => outside.stop().catch(() => undefined));
      await cluster.query(primary, BACKUP_USER);
      await outside.start((statement) => cluster.query(primary, statement));
      await outside.receive({ acknowledges: true });
    },
  },
  'a dump': {
    inject: async (step, repairs) => {
      const lock = isPostgres(step)
        ? 'begin isolation level repeatable read; select count(*) from written'
        : 'lock tables written read local';
      for (const replica of someReplicas(step)) repairs.hardware.push(openSession(step, replica, lock));
    },
  },
  'a long transaction and DDL': {
    inject: async (step, repairs) => {
      const { cluster, primary, replicas } = step;
      const table = `${isPostgres(step) ? '' : 'app.'}report_${Date.now()}`;
      const open = (node: Machine, statements: string) =>
        repairs.hardware.push(hold(node, cluster.database.client(), `begin; ${statements};\n`));
      await cluster.query(primary, `create table ${table} (a int)`);
      await pause(1000);
      // A report on a replica keeps it from applying the change of the table.
      open(step.choices.pick(replicas), `select count(*) from ${table}`);
      await pause(1000);
      await cluster.query(primary, `alter table ${table} add b int; insert into ${table} values (1, 1)`);
      open(primary, Array(17).fill(`insert into ${table} select * from ${table}`).join('; '));
    },
  },
  'exhausted connections': {
    inject: async (step, repairs) => {
      const { cluster } = step;
      const node = anyNode(step);
      const [, limit] = (await cluster.query(node, cluster.engine.readServer)).split(/\s+/);
      const script = `exec 3<&0; for each in $(seq ${limit}); do "$@" <&3 > /dev/null 2>&1 & sleep 0.03; done; wait`;
      // The test's own clients need connections to the next primary.
      repairs.transient.push(
        hold(node, ['sh', '-c', script, 'sh', ...cluster.database.client(node.options.addresses[0])]),
      );
    },
  },
  'a full volume': FAULTS['full disk']!,
  // Debian's packages shut the server down, and leave its start to a unit that is disabled.
  'a package upgrade': {
    inject: async (step) => {
      const node = anyNode(step);
      await node.exec('kill', isPostgres(step) ? '-INT' : '-TERM', await runningServer(step, node));
    },
  },
};
