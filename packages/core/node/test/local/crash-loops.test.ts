// @module-tag system

import { setTargetRole } from '@holdfast/formats';
import { CrmCluster, FENCING } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

const monitored = (id: string, rest = '') => `primitive ${id} ocf:test:Dummy op monitor interval=1s ${rest}`;
/** Without the threshold, the service would move to another node instead of waiting. */
const WEB = `${monitored('web', 'meta migration-threshold=0')}\nlocation near web 100: n3`;

/** A cluster in which one service dies on n3 soon after each start. */
class Looping extends CrmCluster {
  readonly starts: number[] = [];
  isBroken = true;
  readonly #id: string;

  constructor(text: string, id = 'web') {
    super(`${FENCING}\nrsc_defaults resource-stickiness=1`);
    this.#id = id;
    this.onRun = (host, { operation, resource }) => {
      // The simulated agent has no roles, so an injected exit code 8 stands in for "running promoted".
      if (operation === 'promote') this.faults.set(`${host} monitor ${resource}`, 8);
      if (operation === 'demote') this.faults.delete(`${host} monitor ${resource}`);
      if (host !== 'n3' || resource !== id || operation !== 'start') return;
      this.starts.push(this.nowMs);
      this.after(300, () => this.isBroken && this.crash());
    };
    this.load(text, 0);
  }

  crash(): void {
    this.faults.delete(`n3 monitor ${this.#id}`);
    this.host('n3').active.delete(this.#id);
  }

  /** Runs until the service has just begun to wait for 16 s. */
  reachLongWait(): this {
    while (this.starts.length < 8) expect(this.awaitStart(20_000)).toBe(true);
    this.takeOperations();
    this.run(2000);
    expect(this.resource(this.#id)?.backoff).toMatchObject([{ node: 'n3', failures: 8 }]);
    return this;
  }

  awaitStart(withinMs: number): boolean {
    const { length } = this.starts;
    return this.run(withinMs, () => this.starts.length > length);
  }
}

describe('a service that keeps failing soon after its start', () => {
  test('is restarted at once three times, and then after pauses that double up to a minute', () => {
    const cluster = new Looping(WEB);
    cluster.run(200_000);
    // Each run lasts one monitor interval.
    const pauses = cluster.starts
      .slice(1)
      .map((atMs, at) => Math.round((atMs - (cluster.starts[at] ?? 0)) / 1000) - 1);
    expect(pauses).toEqual([0, 0, 0, 1, 2, 4, 8, 16, 32, 60, 60]);
  });

  test('is stopped at once, and the status says until when it waits', () => {
    const cluster = new Looping(WEB).reachLongWait();
    expect(cluster.takeOperations().at(-1)).toBe('n3 stop web');
    const { role, reason, reasonParts, backoff } = cluster.resource('web') ?? {};
    expect({ role, reasonParts }).toEqual({
      role: 'Stopped',
      reasonParts: { retry: 'next retry in 16 s on n3' },
    });
    expect([reason, backoff]).toMatchObject(['it failed 8 times in quick succession', [{ node: 'n3' }]]);
  });

  test('is restarted at once again after it has run stably', () => {
    const cluster = new Looping(WEB).reachLongWait();
    cluster.isBroken = false;
    cluster.run(50_000);
    expect(cluster.resource('web')).not.toHaveProperty('backoff');
    cluster.crash();
    expect(cluster.awaitStart(1200)).toBe(true);
  });

  test.each<[string, (cluster: Looping) => void]>([
    ['a cleanup', (cluster) => cluster.submit({ kind: 'cleanup', resource: 'web', origin: 'test' })],
    ['an explicit start', (cluster) => cluster.edit((draft) => setTargetRole(draft, 'web', 'Started'), 0)],
    [
      'a start of its group',
      (cluster) => cluster.edit((draft) => setTargetRole(draft, 'site', 'Started'), 0),
    ],
  ])('is started at once after %s', (_, act) => {
    const cluster = new Looping(`${WEB}\ngroup site web`).reachLongWait();
    act(cluster);
    expect(cluster.awaitStart(500)).toBe(true);
  });

  test('fails over without a wait, to another node and back', () => {
    const cluster = new Looping(WEB).reachLongWait();
    cluster.load('rsc_defaults resource-stickiness=0\nlocation other web 200: n2', 500);
    expect(cluster.where('web')).toEqual(['n2']);
    cluster.kill('n2', true);
    expect(cluster.awaitStart(4000)).toBe(true);
  });

  test('fails over when its node is lost during the wait', () => {
    const cluster = new Looping(WEB).reachLongWait();
    cluster.kill('n3', true);
    expect(cluster.run(4000, () => cluster.where('web').length === 1)).toBe(true);
    expect(cluster.resource('web')).not.toHaveProperty('backoff');
  });

  test('keeps its wait under a new leader', () => {
    const cluster = new Looping(WEB).reachLongWait();
    expect(cluster.leader()?.name).toBe('n1');
    cluster.kill('n1', true);
    expect(cluster.awaitStart(10_000)).toBe(false);
    expect(cluster.resource('web')?.backoff).toMatchObject([{ failures: 8 }]);
    expect(cluster.awaitStart(7000)).toBe(true);
  });

  test('stops only the later members of its group, and holds up nothing else', () => {
    const others = ['disk', 'vip', 'log'].map((id) => monitored(id)).join('\n');
    const cluster = new Looping(
      `${WEB}\n${others}\ngroup site disk web vip\norder soft Optional: site log`,
    ).reachLongWait();
    expect(cluster.takeOperations().slice(-2)).toEqual(['n3 stop vip', 'n3 stop web']);
    expect(cluster.resource('vip')?.reason).toContain('web');
    cluster.host(cluster.where('log')[0] ?? '').active.delete('log');
    cluster.crash();
    cluster.host('n3').active.delete('disk');
    cluster.run(2000);
    expect(['disk', 'web', 'vip', 'log'].map((id) => cluster.where(id).length)).toEqual([1, 0, 0, 1]);
    cluster.isBroken = false;
    cluster.takeOperations();
    cluster.run(15_000);
    expect(cluster.takeOperations()).toEqual(['n3 start web', 'n3 start vip']);
  });

  test.each([
    ['clone', 'clone top db meta promotable=true notify=true'],
    ['cloned group', `${monitored('disk')}\ngroup pair disk db\nclone top pair meta promotable=true`],
  ])('leaves the promoted role of its %s, and what depends on that, to another instance', (_, clone) => {
    const cluster = new Looping(
      `${monitored('db', 'op monitor interval=900ms role=Promoted')}\n${clone}\n${monitored('vip')}
      location first top rule role=Promoted 100: #uname eq n3
      location second top rule role=Promoted 50: #uname eq n2
      colocation with-primary inf: vip top:Promoted
      order after-primary Mandatory: top:promote vip:start`.replace(/^ +/gm, ''),
      'db',
    ).reachLongWait();
    expect(cluster.ownershipRecords()).toEqual(expect.arrayContaining(['db#promoted@n2', 'vip@n2']));
    expect(cluster.where('db')).toEqual(['n1', 'n2']);
    expect(cluster.resource('db')?.lacking).toBe(1);
    expect(cluster.where('vip')).toEqual(['n2']);
    cluster.takeOperations();
    cluster.load('property cluster-recheck-interval=2s', 5000);
    expect(cluster.takeOperations()).toEqual([]);
  });

  test.each([true, false])(
    'does not keep the dependants of its clone down on other nodes (interleave=%s)',
    (interleave) => {
      const cluster = new Looping(
        `${monitored('web')}\n${monitored('app')}\nclone webs web\nclone apps app meta interleave=${interleave}
order first Mandatory: webs apps\ncolocation together inf: apps webs`,
      ).reachLongWait();
      expect([cluster.where('web'), cluster.where('app')]).toEqual([
        ['n1', 'n2'],
        ['n1', 'n2'],
      ]);
    },
  );

  test('lets a resource that is colocated with its clone move to another instance', () => {
    const text = `${monitored('web')}\n${monitored('vip')}\nclone webs web\nlocation near vip 100: n3`;
    const cluster = new Looping(`${text}\ncolocation together inf: vip webs`).reachLongWait();
    expect(cluster.where('vip')).toEqual([expect.stringMatching(/n1|n2/)]);
    expect(cluster.awaitStart(17_000)).toBe(true);
  });

  describe('that is the preferred primary', () => {
    const looping = () =>
      new Looping(
        `${monitored('db', 'op monitor interval=900ms role=Promoted')}\nclone top db meta promotable=true
location first top rule role=Promoted 100: #uname eq n3\nlocation second top rule role=Promoted 50: #uname eq n2`,
        'db',
      ).reachLongWait();

    test('gets the role back only after it has run stably', () => {
      const cluster = looping();
      cluster.takeOperations();
      expect(cluster.awaitStart(17_000)).toBe(true);
      cluster.isBroken = false;
      cluster.run(295_000);
      expect(cluster.takeOperations()).toEqual(['n3 start db']);
      cluster.run(7000);
      expect(cluster.takeOperations()).toEqual(['n2 demote db', 'n3 promote db']);
    });

    test('is promoted at once if the other nodes give up the role', () => {
      const cluster = looping();
      cluster.awaitStart(17_000);
      cluster.isBroken = false;
      cluster.load('location away top rule role=Promoted -inf: #uname ne n3', 2000);
      expect(cluster.ownershipRecords()).toContain('db#promoted@n3');
    });
  });

  test('does not wait if migration-threshold will move it', () => {
    const cluster = new Looping(
      `${monitored('web', 'meta migration-threshold=9')}\nlocation near web 100: n3`,
    );
    cluster.run(15_000);
    expect([cluster.starts.length, cluster.where('web')]).toEqual([9, [expect.stringMatching(/n1|n2/)]]);
  });

  test('also waits if its start keeps failing without being fatal', () => {
    const cluster = new Looping('property start-failure-is-fatal=false');
    cluster.faults.set('n3 start web', 1);
    cluster.load(WEB, 20_000);
    expect(cluster.starts.length).toBe(8);
  });

  test('also waits if its promotion keeps failing, and another instance is promoted meanwhile', () => {
    const cluster = new Looping(WEB, 'none');
    cluster.onRun = (host, { operation }) => {
      if (operation === 'promote')
        cluster.faults.set(host === 'n3' ? 'n3 promote db' : `${host} monitor db`, host === 'n3' ? 1 : 8);
    };
    cluster.load(
      `${monitored('db', 'op monitor interval=900ms role=Promoted')}\nclone top db meta promotable=true
location first top rule role=Promoted 100: #uname eq n3\nlocation second top rule role=Promoted 50: #uname eq n2`,
      25_000,
    );
    expect(cluster.takeOperations().filter((each) => each === 'n3 promote db').length).toBeLessThan(10);
    expect(cluster.ownershipRecords()).toContain('db#promoted@n2');
  });

  test('stays monitored, and is not stopped, if its failures are handled by a demotion', () => {
    const db = monitored('db', 'op monitor interval=900ms role=Promoted on-fail=demote');
    const cluster = new Looping(
      `${db}\nclone top db meta promotable=true\nlocation first top rule role=Promoted 100: #uname eq n3`,
    );
    for (let failures = 0; failures < 8; failures++) {
      cluster.run(2000);
      cluster.takeOperations();
      cluster.faults.set('n3 monitor db', 9);
      cluster.run(1000);
      expect(cluster.takeOperations()).toEqual(['n3 demote db', 'n3 promote db']);
    }
  });
});
