// @module-tag soak

import type { ChildProcess } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { startWebClient, WEB_SERVER } from '../../harness/clients/web-traffic.ts';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { baseConfiguration } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { pause, until } from '../../harness/timing.ts';
import { DatabaseCluster } from '../databases/fixtures/database-cluster.ts';
import { holdfastPostgres } from '../databases/fixtures/holdfast-postgres.ts';
import { PROGRAMS } from '../databases/fixtures/postgres.ts';

const reason =
  namespacesSkipReason() ??
  (existsSync(`${PROGRAMS}/postgres`) ? undefined : 'PostgreSQL is not installed') ??
  (existsSync('/usr/sbin/nft') ? undefined : 'nftables is not installed');
if (reason) console.warn(`five nodes drain and reboot: skipped, ${reason}`);

const ROLL_MS = 900_000;

/** The pool shares the virtual IP of the database, so every node runs a balancer. */
const pool = (directory: string) => `
rsc_defaults resource-stickiness=1
primitive balancer ocf:holdfast:pool params ip=${VIRTUAL_IP} port=80 check_interval=500ms \
  op monitor interval=10min timeout=20s
clone balancers balancer
primitive web ocf:holdfast:service params command="exec python3 ${directory}/web.py" ready_tcp=127.0.0.1:8000 \
  op monitor interval=5s timeout=20s
primitive place ocf:holdfast:pool-member params pool=balancer port=8000 network=10.77.2.0/24 \
  op monitor interval=5s timeout=20s
group server web place
clone servers server
`;

describe.skipIf(reason)('five nodes with PostgreSQL and a web pool', () => {
  const databases = new DatabaseCluster(holdfastPostgres);
  const { cluster } = databases;
  const answers: string[] = [];
  let client: ChildProcess | undefined;

  beforeAll(async () => {
    await cluster.open(5);
    await holdfastPostgres.prepare(cluster);
    writeFileSync(join(cluster.directory, 'web.py'), WEB_SERVER);
    await cluster.configure(
      `${baseConfiguration(cluster)}${holdfastPostgres.configuration}${pool(cluster.directory)}`,
    );
    await cluster.settled(300_000);
    client = startWebClient(cluster.network, `http://${VIRTUAL_IP}/`, answers);
  });
  afterAll(async () => {
    client?.kill('SIGKILL');
    await cluster.close();
  });
  afterEach((context) => {
    if (context.task.result?.state === 'fail') console.error(cluster.logs(40));
  });

  test(
    'are told to drain and reboot at once: one goes at a time, and no acknowledged write is lost',
    async () => {
      const trail: string[] = [];
      /** As with `shutdown -r +1`, the command exits and the host goes down later. */
      const drainAndReboot = async (machine: Machine) => {
        await machine.holdfast('node drain --reboots --within 5min -- true', ROLL_MS);
        trail.push('down');
        await pause(3000);
        await machine.signalDaemon('TERM');
        await until(`the shutdown of ${machine.name}`, 60_000, () => !machine.daemonRuns());
        await cluster.powerOff(machine);
        await cluster.boot(machine);
        trail.push('up');
      };
      const { lost } = await databases.underWriteLoad(async () => {
        await Promise.all(cluster.machines.map(drainAndReboot));
        await until('the end of the last drain', 300_000, async () => {
          const records = await cluster.machines[0]!.client.audit();
          return records.filter(({ action }) => /^drain of \S+ completed$/.test(action)).length === 5;
        });
      });
      expect(lost).toEqual([]);
      expect(trail.join(' ')).toBe(Array.from({ length: 5 }, () => 'down up').join(' '));
      const { fencing, nodes } = await cluster.settled();
      expect(fencing.history).toEqual([]);
      expect(nodes.filter(({ standby }) => standby)).toEqual([]);
      const from = answers.length;
      await until('answers of all servers', 60_000, () =>
        cluster.machines.every(({ name }) => answers.slice(from).includes(name)),
      );
    },
    ROLL_MS + 300_000,
  );
});
