// @module-tag soak

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { baseConfiguration, NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { until } from '../../harness/timing.ts';
import { AGENTS } from './fixtures/durability-suite.ts';

const EXAMPLE = join(import.meta.dirname, '../../../examples/redis/cluster.crm');
const SETTINGS = `bind * -::*
dir /srv/redis
requirepass Cache-1
masterauth Cache-1
repl-diskless-sync-delay 0
user default on >Cache-1 ~* &* +@all -client|pause
`;
/** Where the agent looks for its server. */
const AS_AGENT = '--pidfile /run/redis/redis-server.pid --unixsocket /run/redis/redis.sock';

const missing = ['/usr/bin/redis-server', `${AGENTS}/redis`].find((path) => !existsSync(path));
const reason = namespacesSkipReason() ?? (missing && `${missing} is not installed`);
if (reason) console.warn(`Redis beside existing data: skipped, ${reason}`);

describe.skipIf(reason)('the Redis example beside existing data', () => {
  const cluster = new NamespaceCluster();
  let m1: Machine;
  let m2: Machine;
  /** Each test deletes the resource, so the next one shows that no record of it has remained. */
  const id = 'cache';

  const redis = async (machine: Machine, command: string) =>
    (await machine.script(`REDISCLI_AUTH=Cache-1 redis-cli ${command}`)).trim();
  const prepare = async (appendOnly = 'yes') => {
    for (const machine of cluster.machines) {
      writeFileSync(join(machine.disk, 'redis.conf'), `${SETTINGS}appendonly ${appendOnly}\n`);
      await machine.script('rm -rf /srv/redis /run/redis; install -d -o redis /srv/redis /run/redis');
    }
  };
  const startByHand = async (machine: Machine, options = '') => {
    await machine.script(`runuser -u redis -- redis-server /srv/redis.conf --daemonize yes ${options}`);
    await until('the server', 20_000, async () => (await redis(machine, 'ping')) === 'PONG');
  };
  const leaveData = async (machine: Machine, options = '') => {
    await startByHand(machine, options);
    await redis(machine, `set owner ${machine.name}`);
    await redis(machine, 'shutdown');
  };
  const load = (edit = (text: string) => text) => {
    const [statements = ''] = /^primitive cache .*?^clone .*?$/ms.exec(readFileSync(EXAMPLE, 'utf8')) ?? [];
    const own = statements.replace('{config}', '/srv/redis.conf');
    return cluster.configure(edit(own));
  };
  const follows = async (machine: Machine) =>
    (await redis(machine, 'info replication')).includes('link_status:up');
  /** Waits for replication, and returns the value on each node. */
  const replicated = async () => {
    await until('a replica', 90_000, async () => (await follows(m1)) || follows(m2));
    // The agent disconnects the clients at the end of a promotion.
    await cluster.settled();
    return Promise.all(cluster.machines.map((each) => redis(each, 'get owner')));
  };
  const expectRefusal = async (text: RegExp) => {
    const outcome = await until('a refusal or a replica', 60_000, async () => {
      for (const each of [m1, m2])
        if (await follows(each).catch(() => false)) return `${each.name} replicates`;
      return text.exec((await m1.holdfast('status || true')).replace(/\s+/g, ' '))?.[0];
    });
    expect(outcome).toMatch(text);
  };
  const writeOncePromoted = async (machine: Machine) => {
    await until('the promotion', 60_000, async () =>
      (await cluster.status()).resources.some(({ copies = [] }) =>
        copies.some(({ node, role }) => node === machine.name && role === 'Promoted'),
      ),
    );
    expect(await redis(machine, `set owner ${machine.name}`)).toBe('OK');
  };
  const cleanUp = () => m1.holdfast(`resource cleanup ${id}`);

  beforeAll(async () => {
    await cluster.open(2);
    [m1, m2] = cluster.machines as [Machine, Machine];
    await cluster.configure(baseConfiguration(cluster));
  });
  afterAll(() => cluster.close());
  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') console.error(await m1.holdfast('status || true'));
    await m1.holdfast('node online m2');
    await m1.holdfast(`resource stop ${id}s --wait 1min`, 180_000);
    await m1.holdfast(`configure delete ${id}s ${id}`);
    for (const machine of cluster.machines) await redis(machine, 'shutdown nosave || true');
  });

  test('promotes the node with the data, although the other has empty files', async () => {
    await prepare();
    await startByHand(m1);
    await redis(m1, 'shutdown');
    await leaveData(m2);
    await load();
    expect(await replicated()).toEqual(['m2', 'm2']);
    await m1.holdfast('node standby m2 --wait 1min', 180_000);
    await writeOncePromoted(m1);
    await m1.holdfast('node online m2');
    expect(await replicated()).toEqual(['m1', 'm1']);
  });

  test('promotes nothing while two nodes have data', async () => {
    await prepare();
    for (const machine of [m1, m2]) await leaveData(machine);
    await load();
    await expectRefusal(/m1 and m2 each have data/);
    await m1.script('mv /srv/redis /srv/redis.old; install -d -o redis /srv/redis');
    await cleanUp();
    expect(await replicated()).toEqual(['m2', 'm2']);
  });

  test('promotes no empty instance while the node with the data is in standby', async () => {
    await prepare();
    await leaveData(m2);
    await m1.holdfast('node standby m2');
    await load();
    await until('a refusal or a promotion', 60_000, async () => {
      const { failures, resources } = await cluster.status();
      return failures.length > 0 || resources.some(({ role }) => role === 'Promoted');
    });
    expect(await m1.holdfast('status || true')).toMatch(/m2\s+has\s+data/);
    await m1.holdfast('node online m2');
    await cleanUp();
    expect(await replicated()).toEqual(['m2', 'm2']);
  });

  test('refuses a snapshot that Redis would ignore, and a server that runs outside the cluster', async () => {
    await prepare();
    await leaveData(m2, '--appendonly no');
    await load();
    await expectRefusal(/Redis would ignore the data of the snapshot/);
    await startByHand(m2, '--appendonly no');
    await cleanUp();
    await expectRefusal(/server that the cluster did not start/);
    await redis(m2, 'config set appendonly yes');
    await until('the file', 20_000, async () => /aof_rewrite_in_progress:0/.test(await redis(m2, 'info')));
    await redis(m2, 'shutdown');
    await cleanUp();
    expect(await replicated()).toEqual(['m2', 'm2']);
  });

  test('keeps the running server with the data as the primary, although an empty one runs too', async () => {
    await prepare();
    for (const machine of [m1, m2]) await startByHand(machine, AS_AGENT);
    await redis(m2, 'set owner m2');
    await load();
    expect(await replicated()).toEqual(['m2', 'm2']);
  });

  test('replaces no data on a node that joins later, nor from a primary that has lost its files', async () => {
    await prepare();
    await leaveData(m2);
    await m1.holdfast('node standby m2');
    await m2.script('mv /srv/redis /srv/away');
    await load();
    await writeOncePromoted(m1);
    await m2.script('mv /srv/away /srv/redis');
    await m1.holdfast('node online m2');
    await expectRefusal(/data that would be replaced by that of m1/);
    await m2.script('rm -r /srv/redis/*');
    await cleanUp();
    expect(await replicated()).toEqual(['m1', 'm1']);
    await m1.holdfast(`resource stop ${id}s --wait 1min`, 180_000);
    await m1.script('rm -r /srv/redis/*');
    await m1.holdfast(`resource start ${id}s`);
    await expectRefusal(/the last primary has no append-only file/);
    await m1.holdfast(`configure property redis_replication: ${id}_REPL_INFO=m2`);
    await cleanUp();
    expect(await replicated()).toEqual(['m1', 'm1']);
  });

  test('does not promote an empty last primary over data that was copied to another node', async () => {
    await prepare();
    await load();
    await replicated();
    const other = (await follows(m1)) ? m1 : m2;
    await m1.holdfast(`resource stop ${id}s --wait 1min`, 180_000);
    await leaveData(other);
    await m1.holdfast(`resource start ${id}s`);
    await expectRefusal(/the last primary is empty, but m\d has data/);
    await m1.holdfast(`configure property redis_replication: ${id}_REPL_INFO=${other.name}`);
    expect(await replicated()).toEqual([other.name, other.name]);
  });

  test('restarts after every key has been deleted', async () => {
    await prepare();
    await leaveData(m2);
    await load();
    await replicated();
    for (const command of ['set more 1', 'flushall', 'bgrewriteaof']) await redis(m2, command);
    await until('the file', 20_000, async () => /aof_rewrite_in_progress:0/.test(await redis(m2, 'info')));
    await m1.holdfast(`resource restart ${id}s`, 180_000);
    expect(await replicated()).toEqual(['', '']);
  });

  const unsafe = (text: string) => text.replace(/wait_last_known_master=true|migration-threshold=1/g, '');

  test('meta cache-only takes effect: without it, unsafe settings are refused', async () => {
    await prepare('no');
    await load(unsafe);
    await expectRefusal(/"appendonly yes".* and wait_last_known_master=true and migration-threshold=1/);
    await m1.holdfast(`resource meta ${id} set cache-only true`);
    await cleanUp();
    expect(await replicated()).toEqual(['', '']);
  });

  test('starts with unsafe settings if it has had a primary under Pacemaker or an earlier version', async () => {
    await prepare('no');
    for (const machine of [m1, m2]) await leaveData(machine);
    const record = `property redis_replication: ${id}_REPL_INFO=m2`;
    await load((text) => `${text.replace('migration-threshold=1', '')}\n${record}`);
    expect(await replicated()).toEqual(['m2', 'm2']);
  });
});
