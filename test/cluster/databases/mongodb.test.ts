// @module-tag soak
// @module-tag slow

import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { MONGODB_DIRECTORY } from '../../../resource-agents/test/installed-mongodb.ts';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { baseConfiguration, NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { pause, until } from '../../harness/timing.ts';
import { CONFIGURATION, openMongodbNodes } from './fixtures/holdfast-mongodb.ts';

const reason =
  namespacesSkipReason() ??
  (MONGODB_DIRECTORY ? undefined : 'there is no mongod in PATH or HOLDFAST_MONGODB');
if (reason) console.warn(`MongoDB replica sets: skipped, ${reason}`);

const CLIENT = join(import.meta.dirname, 'fixtures/mongodb-client.ts');
const ENOUGH_WRITES = 30;

describe.skipIf(reason)('a MongoDB replica set with a key file and TLS', () => {
  const cluster = new NamespaceCluster();
  const certificate = join(cluster.directory, 'tls.pem');
  const client = (...words: string[]) => cluster.network.run(process.execPath, CLIENT, certificate, ...words);
  const command = async (body: object) => JSON.parse(await client('command', JSON.stringify(body)));
  const configOfSet = async () => (await command({ replSetGetConfig: 1 })).config;
  const holdfast = (words: string) => cluster.machines.find(({ poweredOn }) => poweredOn)!.holdfast(words);
  const othersThan = (machine: Machine) => cluster.machines.filter((each) => each !== machine);
  const dataOf = ({ disk }: Machine) => join(disk, 'mongo');
  const pidOf = (machine: Machine) => readFileSync(join(dataOf(machine), 'mongod.lock'), 'utf8').trim();
  const prints = (words: string, pattern: string | RegExp) =>
    until(`${pattern} in ${words}`, 75_000, async () => {
      const output = (await holdfast(`${words} 2>&1 || true`)).replace(/\s+/g, ' ');
      expect(output, output).toMatch(pattern);
      return output;
    });
  /** Waits until all members are healthy, and returns the primary. */
  const awaitHealthy = async () => {
    const output = await prints('db status', /(?=.* primary \d).*safe to lose: any one of m1, m2, m3/);
    return cluster.machine(/(m\d) primary/.exec(output)![1]!);
  };
  /** A clean shutdown empties the lock file. */
  const stopped = (machine: Machine) => until('mongod to stop', 90_000, () => pidOf(machine) === '');
  const standby = async (machine: Machine) => {
    await holdfast(`node standby ${machine.name}`);
    await stopped(machine);
  };
  const online = ({ name }: Machine) => holdfast(`node online ${name}`);
  /** Stops the resource, and returns when each member exited. */
  const stopAll = async () => {
    await holdfast('resource stop mongo --wait 0');
    const times = await Promise.all(
      cluster.machines.map((each) => stopped(each).then(() => performance.now())),
    );
    return times.sort((a, b) => a - b);
  };
  let setId: string;

  /** Writes during an event, and checks that the same set has every acknowledged write. */
  async function underWrites(event: (primary: Machine) => Promise<unknown>): Promise<void> {
    const primary = await awaitHealthy();
    const writes: { id: string; atMs: number }[] = [];
    const writer = cluster.network.followClient(process.execPath, [CLIENT, certificate, 'write'], (id) =>
      writes.push({ id, atMs: performance.now() }),
    );
    try {
      await until('writes', 60_000, () => writes.length > ENOUGH_WRITES);
      await event(primary);
      await pause(500);
      const before = writes.length;
      await until('writes afterwards', 120_000, () => writes.length > before + ENOUGH_WRITES);
    } finally {
      writer.kill('SIGKILL');
    }
    const kept = new Set((await client('read')).split('\n'));
    expect(writes.filter(({ id }) => !kept.has(id))).toEqual([]);
    expect((await configOfSet()).settings.replicaSetId).toBe(setId);
    const pauseMs = Math.max(...writes.map(({ atMs }, at) => atMs - (writes[at - 1]?.atMs ?? atMs)));
    console.log(`${writes.length} acknowledged writes, none lost; longest pause ${Math.round(pauseMs)} ms`);
  }

  beforeAll(async () => {
    writeFileSync(certificate, await openMongodbNodes(cluster));
  });
  afterAll(() => cluster.close());
  afterEach((context) => {
    if (context.task.result?.state === 'fail') console.error(cluster.logs(12));
  });

  test('is initiated with all nodes, and not before the last one is running', async () => {
    await holdfast('node standby m3');
    await cluster.configure(`${baseConfiguration(cluster)}${CONFIGURATION}`);
    await prints('status', 'the clone requires "meta ordered=true"');
    await holdfast('resource meta mongo-set set ordered true');
    await holdfast('resource cleanup mongo');
    const waiting = await prints('status', 'the replica set is not initiated: only 2 of 3 instances');
    expect(waiting).toContain('1 of 2 resources has a problem');
    await online(cluster.machine('m3'));
    const primary = await awaitHealthy();
    await primary.exec(process.execPath, CLIENT, certificate, 'create-user');
    const { members, settings } = await configOfSet();
    expect(members.map(({ host }: { host: string }) => host).sort()).toEqual([
      'm1:27017',
      'm2:27017',
      'm3:27017',
    ]);
    setId = settings.replicaSetId;
    await prints('status', 'The cluster can survive the failure of any 1 of 3 nodes');
    console.log(await holdfast('db status'));
  });

  test("steps down when the primary's node is put in standby, and then warns about its majority", async () => {
    const primary = await awaitHealthy();
    const [next = primary] = othersThan(primary);
    expect(await holdfast(`node standby ${primary.name} --dry-run 2>&1`)).not.toContain(
      'no majority for writes',
    );
    await underWrites(standby);
    // Without a step-down, the new primary would have waited for its election timeout of 10 s.
    const { electionCandidateMetrics } = await command({ replSetGetStatus: 1 });
    expect(electionCandidateMetrics.lastElectionReason).toMatch(/^stepUpRequest/);
    await prints('db status', /2 of 3 voting members healthy, 2 needed.*safe to lose: none/);
    const status = await prints('status', `member ${primary.name}:27017 on ${primary.name} is not running`);
    expect(status).toMatch(/A failure of m\d would .*leave mongo without a promoted instance/);
    await prints(`node standby ${next.name} --dry-run`, 'mongo has no majority for writes (1 of 3');
    console.log(await holdfast('status || true'), await holdfast('db status'));
    await online(primary);
  });

  describe('keeps every acknowledged write', () => {
    test('when the primary loses power, and does not count its vote meanwhile', async () => {
      await underWrites(async (primary) => {
        cluster.power.keepsOff.add(primary.name);
        await cluster.powerOff(primary);
        await prints('db status', /2 of 3 voting.*safe to lose: none/);
        await prints('status', `member ${primary.name}:27017 on ${primary.name} is not running`);
        await prints(
          `node standby ${othersThan(primary)[0]?.name} --dry-run`,
          'mongo has no majority for writes',
        );
      });
      cluster.power.keepsOff.clear();
      for (const machine of cluster.machines) await cluster.boot(machine);
    });

    test('when all nodes lose power, and the secondaries boot first', async () => {
      await underWrites(async (primary) => {
        await Promise.all(cluster.machines.map((machine) => cluster.powerOff(machine)));
        cluster.power.keepsOff.add(primary.name);
        await Promise.all(othersThan(primary).map((machine) => cluster.boot(machine)));
      });
      cluster.power.keepsOff.clear();
      for (const machine of cluster.machines) await cluster.boot(machine);
    });

    test('when the primary is cut off from the other nodes, but not from its clients', async () => {
      await underWrites(async (primary) => {
        await cluster.cut(primary);
        await until('its fencing', 60_000, () => !primary.poweredOn);
      });
    });

    test('when the primary hangs, which is killed and started again', async () => {
      await underWrites(async (primary) => {
        const pid = pidOf(primary);
        await primary.exec('kill', '-STOP', pid);
        await prints('status', 'it did not respond within 10 s');
        await until('another process', 60_000, () => ![pid, ''].includes(pidOf(primary)));
      });
      await holdfast('resource cleanup mongo');
    });

    test('when a member is wiped, which synchronizes again', async () => {
      await underWrites(async (primary) => {
        await standby(primary);
        rmSync(dataOf(primary), { recursive: true });
        await online(primary);
        await awaitHealthy();
      });
    });

    test('in maintenance mode and across a restart of the daemons, with the same processes', async () => {
      await underWrites(async () => {
        const pids = cluster.machines.map(pidOf);
        await holdfast('maintenance on');
        for (const machine of cluster.machines) {
          await machine.signalDaemon('TERM');
          await until('the daemon to exit', 60_000, () => !machine.daemonRuns());
          machine.startDaemon();
          await machine.awaitDaemon();
          await cluster.settled();
        }
        await holdfast('maintenance off');
        await awaitHealthy();
        await pause(7000);
        expect(cluster.machines.map(pidOf)).toEqual(pids);
      });
    });

    test('when no node has its data mounted: the members stop one at a time, and no second set is initiated', async () => {
      await underWrites(async () => {
        const [first = 0, second = 0, third = 0] = await stopAll();
        expect(Math.min(second - first, third - second)).toBeGreaterThan(3000);
        for (const machine of cluster.machines) renameSync(dataOf(machine), `${dataOf(machine)}.away`);
        await holdfast('resource start mongo --wait 0');
        await prints('db status', /(lacks the data of the replica set, and there is no primary.*){3}/);
        await pause(7000);
        await prints('db status', /(no primary to copy it from.*){3}/);
        await holdfast('resource stop mongo --wait 1min');
        for (const machine of cluster.machines) {
          expect(existsSync(dataOf(machine))).toBe(false);
          renameSync(`${dataOf(machine)}.away`, dataOf(machine));
        }
        // Without the record, the set is an existing one that the cluster adopts.
        await holdfast('configure delete replication-of-mongo');
        await holdfast('resource start mongo --wait 0');
      });
      await prints('configure show', /replication-of-mongo="?initiated=true/);
    });

    test('when a member is removed and an empty node is added, both by hand', async () => {
      await underWrites(async (primary) => {
        const [node = primary] = othersThan(primary);
        const host = `${node.name}:27017`;
        const { members } = await configOfSet();
        const others = members.filter((each: { host: string }) => each.host !== host);
        const reconfigure = async (wanted: object[]) => {
          const { _id, version } = await configOfSet();
          await command({ replSetReconfig: { _id, version: version + 1, members: wanted } });
        };
        await reconfigure(others);
        await prints(
          'db status',
          new RegExp(`2 of 2 voting.*${node.name} removed.*safe to lose: ${node.name} $`),
        );
        await standby(node);
        rmSync(dataOf(node), { recursive: true });
        await online(node);
        await prints('status', `run rs.add("${host}") on the primary`);
        await reconfigure([...others, { _id: 9, host }]);
        await awaitHealthy();
      });
    });
  });

  test('is initiated again, once, when all nodes are empty and the record is deleted', async () => {
    await stopAll();
    for (const machine of cluster.machines) rmSync(dataOf(machine), { recursive: true });
    await holdfast('resource start mongo --wait 0');
    await prints('db status', /(lacks the data of the replica set, and there is no primary.*){3}/);
    // From here on, the monitors of all three nodes race to initiate the set.
    await holdfast('configure delete replication-of-mongo');
    await awaitHealthy();
    const initiations = ({ disk }: Machine) =>
      readFileSync(join(disk, 'mongo.log'), 'utf8').match(/replSetInitiate admin command received/g) ?? [];
    // One of the two initiations is from the first start.
    expect(cluster.machines.flatMap(initiations)).toHaveLength(2);
  });
});
