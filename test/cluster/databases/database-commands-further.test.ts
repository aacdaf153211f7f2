// @module-tag soak
// @module-tag slow

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { until } from '../../harness/timing.ts';
import {
  describeCommands,
  LONGEST_MS,
  MARIADB,
  POSTGRES,
  testSwitchover,
} from './fixtures/commands-suite.ts';
import { holdfastPostgres } from './fixtures/holdfast-postgres.ts';

for (const subject of [POSTGRES, MARIADB]) {
  const { database, clone, settings, data, lowersPrimaryFirst } = subject;
  const id = database.resource;

  describeCommands(subject, (commands) => {
    const { databases, cluster, overlaps, run, limitOn, configure, awaitHealthy, underLoad } = commands;

    // The system tier switches PostgreSQL over.
    if (subject !== POSTGRES) testSwitchover(commands);

    test('a new primary stays when the constraint that moved it is deleted at once', async () => {
      const { primary, replica } = await awaitHealthy();
      await cluster.configure(`location briefly ${clone} role=Promoted 5000: ${replica.name}`);
      await until(
        'the promotion',
        60_000,
        async () => (await databases.roles()).get(replica.name) === 'Promoted',
      );
      const operations = [{ kind: 'delete', entityKind: 'constraint', id: 'briefly' }];
      await primary.client.change({ change: { operations } });
      for (const endMs = Date.now() + 10_000; Date.now() < endMs; await setTimeout(200))
        expect(await databases.promoted()).toBe(replica.name);
    });

    test.each(['move', 'node'])('a %s drill returns the primary to its node', async (kind) => {
      const { primary, other } = await awaitHealthy();
      const output = await underLoad(other, `drill ${id} --kind ${kind} --yes`);
      expect(output).toContain('exit 0');
      expect(output).not.toContain('no downtime');
      expect((await awaitHealthy()).primary.name).toBe(primary.name);
      expect((await cluster.status()).failures).toEqual([]);
    });

    test('commands that cannot succeed are refused, and change nothing', async () => {
      const { primary, replica, other } = await awaitHealthy();
      const refuses = async (command: string, problem: string) =>
        expect((await run(primary, `${command} --wait 2`)).replace(/\s+/g, ' ')).toMatch(
          new RegExp(`${problem}.*exit 1 $`),
        );
      await cluster.configure(`location never ${clone} role=Promoted -inf: ${replica.name}`);
      await refuses(`db switchover --to ${replica.name}`, 'constraints prevent promotion');
      expect(await run(primary, 'db switchover --dry-run')).toContain(`to ${other.name}`);
      await cluster.configure(`location rather ${clone} role=Promoted 5000: ${primary.name}`);
      await refuses('db switchover', 'would move the primary back');
      // The agent reads a ban only now and then, so it could otherwise report the mark after the deletion.
      const isMarked = async () => (await primary.holdfast('db status')).includes('never promoted');
      await until('the mark of the banned replica', 60_000, isMarked);
      await primary.holdfast('configure delete never rather');
      await until('the end of the mark', 60_000, async () => !(await isMarked()));
      for (const what of ['maintenance on', `node maintenance ${replica.name}`]) {
        // Commits did not wait for the banned replica. Until they do, the primary is safe to lose without it.
        await awaitHealthy();
        await primary.holdfast(what);
        try {
          const status = await primary.holdfast('db status');
          expect(status).toContain('may be out of date');
          expect(status).not.toMatch(new RegExp(`safe to lose:.*${primary.name}`));
          for (const command of ['switchover', 'restart', `reinit ${replica.name}`])
            await refuses(`db ${command}`, 'maintenance');
        } finally {
          // The later tests would each wait for their timeouts.
          await primary.holdfast(
            what === 'maintenance on' ? 'maintenance off' : `node ready ${replica.name}`,
          );
        }
      }
      expect(await databases.promoted()).toBe(primary.name);
    });

    test('a switchover that is interrupted after the demotion does not switch back', async () => {
      const { primary, replica } = await awaitHealthy();
      const { lost } = await databases.underWriteLoad(async () => {
        const pidFile = '/run/switchover.pid';
        const command = primary.holdfast(
          `db switchover --to ${replica.name} 2>&1 & echo $! > ${pidFile}; wait $!; echo "exit $?"`,
        );
        await until('the promotion', 30_000, async () => {
          return (await databases.roles()).get(replica.name) === 'Promoted';
        });
        await primary.exec('sh', '-c', `kill $(cat ${pidFile})`);
        expect(await command).toMatch(/stays preferred.*exit 143/s);
      });
      expect(lost).toEqual([]);
      for (const endMs = Date.now() + 40_000; Date.now() < endMs; await setTimeout(500))
        expect(await databases.promoted()).toBe(replica.name);
      await awaitHealthy();
      expect(await underLoad(primary, 'db switchover')).toContain('exit 0');
    });

    test('the running database can be renamed, and renamed back', async () => {
      const { primary } = await awaitHealthy();
      const { lost } = await databases.underWriteLoad(async () => {
        for (const [from, to] of [
          [id, 'orders'],
          ['orders', id],
        ]) {
          await primary.holdfast(`configure rename ${from} ${to} --force --yes`, LONGEST_MS);
          await until(`a primary of ${to}`, 180_000, async () => {
            const { resources } = await cluster.status();
            const isPromoted = resources
              .find((each) => each.id === to)
              ?.copies?.some(({ role }) => role === 'Promoted');
            return isPromoted && (await primary.holdfast('db status')).includes('any one of');
          });
          expect((await primary.holdfast('configure show')).match(/replication-of-\w+=/g)).toEqual([
            `replication-of-${to}=`,
          ]);
        }
      });
      expect(lost).toEqual([]);
      expect(overlaps()).toEqual([]);
    });

    test('a replica takes over from a primary that died while its daemon was down', async () => {
      const { primary } = await awaitHealthy();
      const { lost } = await databases.underWriteLoad(async () => {
        await primary.holdfast('maintenance on');
        const pid = String(await databases.serverPid(primary.name));
        // A change that is larger than the state causes a snapshot, from which the daemon then starts.
        for (const letter of 'xy') await cluster.configure(`rsc_defaults filler=${letter.repeat(60_000)}`);
        await primary.signalDaemon('TERM');
        await until('the exit of the daemon', 60_000, () => !primary.daemonRuns());
        await primary.exec('kill', '-KILL', pid);
        // The probe is the only action that sees the server gone.
        primary.startDaemon();
        await primary.awaitDaemon();
        await until('the probe', 30_000, async () => !(await databases.roles()).has(primary.name));
        await primary.holdfast(`node standby ${primary.name}`);
        await until('the status to drop the dead server', 30_000, async () => {
          const text = await primary.holdfast('db status');
          return text.includes(' replica ') && !text.includes(`${primary.name}  primary`);
        });
        await primary.holdfast('maintenance off');
      });
      expect(lost).toEqual([]);
      expect(overlaps()).toEqual([]);
      expect(await databases.promoted()).not.toBe(primary.name);
      await primary.holdfast(`node online ${primary.name}`);
    });

    test('a node that was off during a rename returns without restarting the others', async () => {
      const { primary, replica, other } = await awaitHealthy();
      const pids = () => Promise.all([primary, other].map((each) => databases.serverPid(each.name)));
      const shows = (pattern: RegExp) =>
        until(`${pattern}`, 180_000, async () => pattern.test(await primary.holdfast('db status')));
      cluster.power.keepsOff.add(replica.name);
      await cluster.powerOff(replica);
      await until('the fencing', 60_000, async () =>
        (await cluster.status()).nodes.some(({ state }) => state === 'fenced'),
      );
      await primary.holdfast(`configure rename ${id} orders --force --yes`, LONGEST_MS);
      await until('the new promotion', 180_000, async () => {
        const instances = (await cluster.status()).resources.find((each) => each.id === 'orders')?.copies;
        return instances?.some(({ role }) => role === 'Promoted');
      });
      await shows(/^orders:.*replicating from m\d; synchronous/s);
      const before = await pids();
      cluster.power.keepsOff.delete(replica.name);
      await cluster.boot(replica);
      await shows(/any one of m\d, m\d, m\d/);
      expect(await pids()).toEqual(before);
      await primary.holdfast(`configure rename orders ${id} --force --yes`, LONGEST_MS);
    });

    test('the database recovers from the deletion of its replication record', async () => {
      const { primary } = await awaitHealthy();
      const { lost } = await databases.underWriteLoad(async () => {
        await primary.holdfast(`configure delete replication-of-${id}`);
        await until('a new record', 120_000, async () =>
          (await primary.holdfast('configure show')).includes(`replication-of-${id}=`),
        );
      });
      expect(lost).toEqual([]);
      await primary.holdfast(`resource cleanup ${id}`);
      await awaitHealthy();
      expect(await underLoad(primary, 'db switchover')).toContain('exit 0');
    });

    test('a restart raises a setting with one switchover', async () => {
      const { primary } = await awaitHealthy();
      configure('max_connections = 170');
      await until('the pending restart', 30_000, async () => {
        return (
          (await primary.holdfast('db status')).match(/restart pending \(max_connections=170\)/g)?.length ===
          3
        );
      });
      const output = await underLoad(primary, 'db restart');
      expect(output).toContain('exit 0');
      expect(output.match(/switching over/g)).toHaveLength(1);
      expect(await Promise.all(cluster.machines.map(limitOn))).toEqual([170, 170, 170]);
      expect(await primary.holdfast('db status')).not.toContain('pending');
      expect(await primary.holdfast('db status')).not.toContain('do not wait for any replica');
    });

    test('a restart lowers a setting', async () => {
      const { primary } = await awaitHealthy();
      configure('max_connections = 60');
      expect(await underLoad(primary, 'db restart')).toContain('exit 0');
      expect(await Promise.all(cluster.machines.map(limitOn))).toEqual([60, 60, 60]);
      expect((await databases.promoted()) === primary.name).toBe(lowersPrimaryFirst);
    });

    test('a restart does not switch over when only the primary has a changed setting', async () => {
      const { primary } = await awaitHealthy();
      configure('max_connections = 180', [primary]);
      // PostgreSQL standbys must run with the primary's value, so the value in their own files stays pending.
      const end = lowersPrimaryFirst ? /has not applied max_connections.*exit 1/s : /exit 0/;
      const output = await underLoad(primary, 'db restart');
      expect(output).toContain('without a switchover');
      expect(output).toMatch(end);
      expect(await databases.promoted()).toBe(primary.name);
      expect(await limitOn(primary)).toBe(180);
      configure('max_connections = 180');
    });

    test('a restart stops at the first server that does not start', async () => {
      const { primary, replica, other } = await awaitHealthy();
      const pids = () => Promise.all([primary, other].map((each) => databases.serverPid(each.name)));
      const before = await pids();
      const path = join(replica.disk, settings);
      const sound = readFileSync(path, 'utf8');
      configure(database === holdfastPostgres ? "shared_preload_libraries = 'absent'" : 'absent_option = 1', [
        replica,
      ]);
      expect(await underLoad(primary, 'db restart')).toMatch(
        new RegExp(`on ${replica.name} failed.*exit 1\n`, 's'),
      );
      expect(await pids()).toEqual(before);
      writeFileSync(path, sound);
      await primary.holdfast(`resource cleanup ${id}`);
    });

    test('reinit replaces a replica that does not start, and keeps its data', async () => {
      const { primary, replica } = await awaitHealthy();
      await primary.holdfast(`node standby ${replica.name}`);
      await until('the stop', 60_000, async () => !(await databases.roles()).has(replica.name));
      writeFileSync(join(replica.disk, data.parent, data.name, data.vital), 'damaged');
      await primary.holdfast(`node online ${replica.name}`);
      await until('the failure', 120_000, async () =>
        (await cluster.status()).failures.some(({ node }) => node === replica.name),
      );
      expect(await run(primary, `db reinit ${replica.name}`)).toContain('exit 0');
      const aside = readdirSync(join(replica.disk, data.parent)).filter((each) => each.includes('.aside-'));
      expect(aside).toHaveLength(1);
      await awaitHealthy();
      expect(await underLoad(primary, `db switchover --to ${replica.name}`)).toContain('exit 0');
    });

    test('the database returns when the command and the target are lost in a switchover', async () => {
      const { primary, replica } = await awaitHealthy();
      const { lost } = await databases.underWriteLoad(async () => {
        const command = run(replica, `db switchover --to ${replica.name}`).catch(() => '');
        await until(
          'the demotion',
          30_000,
          async () => (await databases.roles()).get(primary.name) !== 'Promoted',
        );
        await cluster.powerOff(replica);
        await command;
      });
      expect(lost).toEqual([]);
      expect(overlaps()).toEqual([]);
      await databases.repair(replica.name);
      await awaitHealthy();
      expect(await run(primary, 'db restart --wait 1')).toMatch(/another db command.*exit 1/s);
      await primary.holdfast(`resource clear ${clone}`);
      await awaitHealthy();
      expect(await underLoad(primary, 'db switchover')).toContain('exit 0');
    });
  });
}
