// @module-tag soak

import { copyFileSync, existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { portOf } from '../../../packages/programs/lab/src/machines/virtual-switch.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { ROOT } from '../../harness/paths.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { addressOf } from '../../harness/rack/switch.ts';
import { pause, SHIPPED_TIMING, until } from '../../harness/timing.ts';
import { DatabaseCluster } from './fixtures/database-cluster.ts';
import { holdfastPostgres } from './fixtures/holdfast-postgres.ts';
import { PROGRAMS } from './fixtures/postgres.ts';

const reason =
  namespacesSkipReason() ?? (existsSync(`${PROGRAMS}/postgres`) ? undefined : 'PostgreSQL is not installed');
if (reason) console.warn(`a whole stack: skipped, ${reason}`);

/** The recovery promise (L12). Milliseconds. */
const PROMISE_MS = 120_000;
const FRONT = addressOf('public', 101);

const server = (id: string, port: number, more = '') =>
  `primitive ${id} ocf:test:shop params port=${port} database=${VIRTUAL_IP} op monitor interval=2s timeout=20s ${more}`;

const STACK = `
${server('app', 8000, 'utilization memory=1')}
${server('worker', 8001)}
primitive front ocf:holdfast:vip params ip=${FRONT} op monitor interval=10s timeout=20s
group shop app worker front
order database-first Optional: vip shop
rsc_defaults resource-stickiness=1000 start-retry-interval=10s`;

/** Places orders one after another, and prints the number of each or `failed`. */
const CUSTOMER = `
import itertools, sys, time, urllib.request
for order in itertools.count(1):
    try: urllib.request.urlopen('http://%s:8000/%d' % (sys.argv[1], order), timeout=12); print(order, flush=True)
    except BrokenPipeError: break
    except Exception: print('failed', flush=True)
    time.sleep(0.5)
`;

describe.skipIf(reason)('PostgreSQL, an application and its address', { timeout: 600_000 }, () => {
  const databases = new DatabaseCluster(holdfastPostgres);
  const { cluster } = databases;
  const names = ['m1', 'm2', 'm3'];
  const answers: string[] = [];
  let customer: { kill(): void } | undefined;

  const holder = (id: string) => until(`${id} to run`, PROMISE_MS, () => cluster.holderOf(id));
  const report = async (id: string) => (await cluster.status()).resources.find((each) => each.id === id);
  const pidOf = async (node: string, id: string) =>
    (await cluster.machine(node).exec('cat', `/run/${id}.pid`)).trim();
  const breakAgent = (node: string) => cluster.machine(node).script('echo if > /srv/shop-agent.local');
  const agentIsBroken = () =>
    until('the broken agent', 30_000, async () => (await report('app'))?.isAgentBroken);

  /** Waits until orders succeed, and checks that the database has every order that was acknowledged. */
  async function expectOrders(): Promise<void> {
    const seen = answers.length;
    await until(
      'orders',
      PROMISE_MS,
      () => answers.length > seen + 5 && !answers.slice(-5).includes('failed'),
    );
    const acknowledged = answers.filter((each) => each !== 'failed');
    const stored = new Set((await databases.queryPrimary(holdfastPostgres.readAll)).split(/\s+/));
    expect(acknowledged.filter((each) => !stored.has(each))).toEqual([]);
  }

  /** Checks that no order fails during an event, or in the time that the cluster needs to react to it. */
  async function expectNoOutage(event: () => Promise<unknown>): Promise<void> {
    const seen = answers.length;
    await event();
    await pause(10_000);
    await expectOrders();
    expect(answers.slice(seen)).not.toContain('failed');
  }

  beforeAll(async () => {
    const agents = join(cluster.directory, 'ocf');
    mkdirSync(join(agents, 'test'), { recursive: true });
    copyFileSync(join(import.meta.dirname, 'fixtures/shop-agent.sh'), join(agents, 'test/shop'));
    await databases.open({ ...SHIPPED_TIMING, agentDirs: [join(ROOT, 'resource-agents/dist/ocf'), agents] });
    await databases.ready();
    await until('a table', PROMISE_MS, () => databases.queryPrimary(holdfastPostgres.empty));
    await cluster.configure(`${STACK}\nlocation shop-here shop 100: ${await databases.promoted()}`);
    customer = cluster.network.followClient('python3', ['-c', CUSTOMER, FRONT], (line) => answers.push(line));
    await expectOrders();
  }, 600_000);

  afterAll(() => {
    customer?.kill();
    return databases.close();
  });

  afterEach((context) => {
    if (context.task.result?.state === 'fail') console.error(cluster.logs(60));
  });

  test('stay up beside a broken agent, while node standby fails', async () => {
    const node = await holder('app');
    await cluster.configure(`location primary-elsewhere pgs role=Promoted -inf: ${node}`);
    await until(
      'another primary',
      PROMISE_MS,
      async () => ![node, undefined].includes(await cluster.holderOf('vip')),
    );
    await expectOrders();
    await expectNoOutage(async () => {
      await breakAgent(node);
      await agentIsBroken();
      await expect(cluster.machine(node).holdfast(`node standby ${node}`)).rejects.toThrow(/agent/);
    });
    await cluster.machine(node).holdfast(`node online ${node}`);
    await cluster.machine(node).script('rm /srv/shop-agent.local');
    await cluster.machine(node).holdfast('configure delete primary-elsewhere');
    await databases.repair(node);
    await cluster.settled();
  });

  test('return to the node on which the application crashed twice, if the worker starts nowhere else', async () => {
    const node = await holder('app');
    const others = names.filter((name) => name !== node).map((name) => cluster.machine(name));
    for (const other of others) await other.script('touch /srv/unstartable-worker');
    for (let crashes = 0; crashes < 2; crashes++) {
      // The recovery can be over between two orders.
      const pid = await pidOf(node, 'app');
      await cluster.machine(node).exec('kill', '-9', pid);
      await until('a restart', PROMISE_MS, async () => (await pidOf(node, 'app')) !== pid);
      await expectOrders();
    }
    expect(await holder('front')).toBe(node);
    for (const other of others) await other.script('rm /srv/unstartable-worker');
    await cluster.machine(node).holdfast('resource cleanup');
    await cluster.settled();
  });

  test.each(['front', 'vip'])('recover from crashes while the node of %s has no uplink', async (address) => {
    // The examples use this agent. The fixture's IPaddr2 does not check the link, which is a known issue.
    await cluster.configure(
      `primitive vip ocf:holdfast:vip params ip=${VIRTUAL_IP} op monitor interval=10s timeout=20s`,
    );
    await cluster.settled();
    await databases.ready();
    const node = await holder(address);
    const setUplink = (state: 'up' | 'down') =>
      cluster.network.run('ip', 'link', 'set', portOf(cluster.machine(node), 'public'), state);
    await setUplink('down');
    onTestFinished(async () => {
      await setUplink('up');
      await cluster.machine(node).holdfast('resource cleanup');
      await databases.repair(node);
    });
    await expectOrders();
    expect([await holder('front'), await holder('vip')]).not.toContain(node);

    const host = await holder('app');
    const pid = await pidOf(host, 'app');
    await cluster.machine(host).exec('kill', '-9', pid);
    await until('a restart', PROMISE_MS, async () => (await pidOf(await holder('app'), 'app')) !== pid);
    await expectOrders();
    await databases.killServer(await databases.ready());
    await expectOrders();
    expect([await holder('front'), await holder('vip')]).not.toContain(node);
    const status = await cluster.machine(host).holdfast('status');
    expect(status).toMatch(new RegExp(`failed on ${node} .*\\s+the link of eth2 is down`));
  });

  describe('beside a replica that cannot be fenced', () => {
    let lost = '';

    test('keep running, although the lost node held the service with the highest priority', async () => {
      const [node, primary] = [await holder('app'), await databases.ready()];
      const [third = '', second = ''] = names
        .filter((name) => name !== node)
        .sort((a, b) => Number(a === primary) - Number(b === primary));
      lost = third;
      await cluster.configure(`
${names.map((name) => `node ${name} utilization memory=1`).join('\n')}
${server('reports', 8002, 'utilization memory=1 meta priority=10')}
${server('mail', 8003, 'utilization memory=1 meta priority=5')}
location reports-here reports 100: ${lost}
location mail-here mail 100: ${second}
property placement-strategy=utilization`);
      await until(
        'the services',
        PROMISE_MS,
        async () => (await holder('reports')) === lost && holder('mail'),
      );
      // Commits would wait if the other replica were still rejoining after the previous test.
      await cluster.machine(node).holdfast('status --wait well --within 2min');
      await expectOrders();
      await expectNoOutage(async () => {
        cluster.power.dead = true;
        await cluster.cut(cluster.machine(lost));
        await until('a failed fencing', PROMISE_MS, async () =>
          (await cluster.status()).fencing.history.some(({ state }) => state === 'failed'),
        );
      });
      expect([await holder('app'), await holder('mail')]).toEqual([node, second]);
    });

    test('start no service that the lost node has not probed', async () => {
      const machine = cluster.machine(await holder('app'));
      const added = server('by-hand', 8004);
      await machine.script(`echo '${added}' > /srv/added.crm`);
      await machine.holdfast('configure load update /srv/added.crm');
      await pause(15_000);
      expect(await report('by-hand')).toMatchObject({
        nodes: [],
        reason: `it may be running on ${lost}, which is lost and has not probed it`,
      });
    });

    test('recover from two crashes of the primary', async () => {
      // Orders that succeed after the kill prove a recovery, and the second one that the monitors have resumed.
      for (let crashes = 0; crashes < 2; crashes++) {
        await databases.killServer(await holder('vip'));
        await expectOrders();
      }
    });

    test('start what was blocked once the node is fenced', async () => {
      cluster.power.dead = false;
      await cluster.machine(await holder('app')).holdfast(`node fence ${lost}`);
      await cluster.heal(cluster.machine(lost));
      await holder('by-hand');
      await databases.repair(lost);
      await cluster.machine(lost).holdfast('resource stop reports mail by-hand');
      await cluster.configure('property placement-strategy=default');
      await expectOrders();
    });
  });

  test('resume on two hosts after the UPS client of each has stopped the cluster', async () => {
    const primary = await databases.ready();
    await Promise.all(
      cluster.machines.map(async (machine, at) => {
        await pause(at * 1000);
        await machine.holdfast('cluster stop --all', PROMISE_MS).catch(() => undefined);
        await cluster.powerOff(machine);
      }),
    );
    const off = names.findLast((name) => name !== primary) ?? '';
    for (const name of names) if (name !== off) await cluster.boot(cluster.machine(name));
    await expectOrders();
    await cluster.boot(cluster.machine(off));
    await databases.repair(off);
  });

  test('stop serving when their ticket expires beside a broken agent', async () => {
    const node = await holder('app');
    const machine = cluster.machine(names.find((name) => name !== node) ?? '');
    await machine.holdfast('ticket grant main --force');
    await cluster.configure('rsc_ticket shop-ticket main: shop loss-policy=stop');
    await breakAgent(node);
    await agentIsBroken();
    const fenced = cluster.power.executed.length;
    const expires = Math.ceil(Date.now() / 1000) + 15;
    await machine.holdfast(
      `tool crm_ticket --ticket main --set-attr expires --attr-value ${expires} --force`,
    );
    await until('the fencing', PROMISE_MS, () => cluster.power.executed[fenced]?.machine === node);
    const seen = answers.length + 1;
    await until('further orders', 60_000, () => answers.length > seen + 2);
    expect(new Set(answers.slice(seen))).toEqual(new Set(['failed']));
  });
});
