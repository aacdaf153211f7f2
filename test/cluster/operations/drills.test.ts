// @module-tag soak

import { existsSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { DrillKind, DrillReport } from '../../../packages/libraries/client/src/index.ts';
import { missingLines, readGuide, stepsOf } from '../../harness/guide-steps.ts';
import { baseConfiguration, NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { until } from '../../harness/timing.ts';

const reason = namespacesSkipReason();
if (reason) console.warn(`drills in network namespaces: skipped, ${reason}`);
const noStateful = !existsSync('/usr/lib/ocf/resource.d/pacemaker/Stateful');
if (noStateful)
  console.warn('the drill of a promoted role: skipped, ocf:pacemaker:Stateful is not installed');

const SERVER = `require('net').createServer((s) => s.end()).listen(8080, '${VIRTUAL_IP}')`;

describe.skipIf(reason)('drills on three nodes', () => {
  const cluster = new NamespaceCluster();

  beforeAll(async () => {
    await cluster.open(3);
    const web = `
primitive web ocf:holdfast:service params command="exec ${process.execPath} -e \\"${SERVER}\\"" \\
  op monitor interval=2s timeout=20s
group site vip web
primitive each ocf:holdfast:service params command="exec sleep 100000" op monitor interval=10s
clone eachs each
rsc_defaults resource-stickiness=1
`;
    await cluster.configure(baseConfiguration(cluster) + web);
    await cluster.settled();
  }, 120_000);

  afterAll(() => cluster.close());

  /** Returns the reports of finished drills from any node that is powered on. */
  async function reports(): Promise<DrillReport[]> {
    const client = cluster.machines.find(({ poweredOn }) => poweredOn)!.client;
    const { events } = await client.history({ sinceMs: 0, untilMs: Date.now(), words: ['drill-ended'] });
    return events
      .filter(({ event }) => event === 'drill-ended')
      .map(({ fields }) => fields as unknown as DrillReport);
  }

  function reportOf(id: string): Promise<DrillReport> {
    return until(`the report of ${id}`, 90_000, async () => (await reports()).find((each) => each.id === id));
  }

  async function startDrill(kind: DrillKind, from: string) {
    await until('a forecast', 20_000, async () => (await cluster.status()).forecast);
    const request = { resource: 'web', kind, probe: `${VIRTUAL_IP}:8080` };
    const answer = await cluster.machine(from).client.drill(request);
    if (!('id' in answer)) throw new Error('it was put in the calendar');
    return answer;
  }

  /** Checks that the service is back on `home` and that the drill left no constraint or record. */
  async function expectRestored(home: string | undefined): Promise<void> {
    await cluster.settled();
    expect(await cluster.holderOf('web')).toBe(home);
    const text = JSON.stringify(await cluster.machines[0]!.client.configuration());
    expect(text).not.toContain('cli-');
    expect(text).not.toContain('drill-running');
  }

  test('a move drill measures the outage that a client sees, and moves the service back', async () => {
    const home = (await cluster.holderOf('web')) ?? '';
    const beganMs = Date.now();
    const { id, runner } = await startDrill('move', home);
    expect(runner).not.toBe(home);
    const report = await reportOf(id);
    expect(report).toMatchObject({ outcome: 'done', differences: [] });
    // A busy host may cause more than one outage per phase.
    expect([...new Set(report.silences.map(({ during }) => during))]).toEqual(['drill', 'return']);
    const longestMs = Math.max(...report.silences.map(({ lastedMs }) => lastedMs));
    // The virtual IP is back before the service that listens on it.
    expect(longestMs).toBeGreaterThan((cluster.observer?.longestSilenceMs(beganMs) ?? 0) - 500);
    await expectRestored(home);
  });

  test('the commands of the guide print what it shows', async () => {
    const home = await cluster.holderOf('web');
    const undated = (text: string) => text.replace(/\d{8}T\d{6}|\d{4}-\d\d-\d\d \d\d:\d\d/g, 'DATE');
    const section = undated(readGuide('drills.md', 'Run a drill'))
      .replaceAll('192.0.2.10:80', `${VIRTUAL_IP}:8080`)
      .replace(/service(?=[ -])/g, 'site')
      .replaceAll('address stops', 'vip stops')
      .replaceAll('server stops', 'web stops');
    const steps = stepsOf(section);
    expect(steps).toHaveLength(2);
    await until('a forecast', 20_000, async () => (await cluster.status()).forecast);
    for (const step of steps) {
      const output = await cluster.machine(step.node).holdfast(step.command.replace('holdfast ', ''), 90_000);
      expect(missingLines(step, undated(output)), output).toEqual([]);
    }
    await expectRestored(home);
  });

  test('a drill reports a service that does not respond after its return', async () => {
    const home = (await cluster.holderOf('web')) ?? '';
    const firewall = (action: string) =>
      cluster.machine(home).script(`iptables ${action} INPUT -p tcp --dport 8080 -j REJECT`);
    const { id } = await startDrill('move', home);
    await firewall('-I');
    const { differences } = await reportOf(id).finally(() => firewall('-D'));
    expect(differences).toEqual(['web is not responding after its return']);
  });

  test('a node drill resets the node, which returns with all its resources and constraints', async () => {
    const home = await cluster.holderOf('web');
    await cluster.configure(`primitive other ocf:holdfast:service params command="exec sleep 100001"
location cli-prefer-other other role=Started inf: ${home}`);
    await until('its start', 30_000, async () => (await cluster.holderOf('other')) === home);
    await cluster.settled();
    const { id } = await startDrill('node', 'm1');
    expect(await reportOf(id)).toMatchObject({ outcome: 'done', differences: [] });
    expect(await cluster.machine('m1').holdfast('configure show')).toContain('cli-prefer-other');
    await cluster.machine('m1').holdfast('resource clear other');
    await expectRestored(home);
  });

  test('another node rolls a drill back when the node that runs it loses power', async () => {
    const home = await cluster.holderOf('web');
    const { id, runner } = await startDrill('move', 'm1');
    await until('the service elsewhere', 30_000, async () => {
      const now = await cluster.holderOf('web');
      return now !== undefined && now !== home;
    });
    await cluster.powerOff(cluster.machine(runner));
    const report = await reportOf(id);
    expect(report.outcome).toBe('interrupted');
    await expectRestored(home);
  });

  test('a scheduled kill drill runs once, regardless of the leader, and records no failure', async () => {
    const home = await cluster.holderOf('web');
    const leader = (await cluster.status()).leader ?? '';
    const { client } = cluster.machines.find(({ name }) => name !== leader)!;
    const before = (await reports()).length;
    const when = new Date(Date.now() + 6000).toISOString().slice(0, 19).replace('T', ' ');
    const request = { resource: 'web', kind: 'kill', probe: `${VIRTUAL_IP}:8080` } as const;
    await client.drill({ ...request, when, zone: 'UTC' });
    const report = await until('its report', 120_000, async () => (await reports()).at(before));
    expect(report).toMatchObject({ outcome: 'done', differences: [] });
    expect(report.silences.length).toBeGreaterThan(0);
    expect((await cluster.status()).failures).toEqual([]);
    await expectRestored(home);
    expect((await reports()).length).toBe(before + 1);
  });

  test.skipIf(noStateful)(
    'a move drill of a promoted role stops no instance, and moves the role back',
    async () => {
      const { client } = cluster.machine('m1');
      await cluster.configure(`primitive db ocf:pacemaker:Stateful op monitor interval=5s op monitor role=Promoted interval=6s
clone dbs db meta promotable=true`);
      const promoted = async () =>
        (await cluster.status()).resources
          .flatMap(({ copies = [] }) => copies)
          .find(({ role }) => role === 'Promoted')?.node;
      const home = await until('a promoted instance', 60_000, promoted);
      await cluster.settled();
      await until('a forecast', 20_000, async () => (await cluster.status()).forecast);
      const sinceMs = Date.now();
      const answer = await client.drill({ resource: 'dbs', kind: 'move', probe: `${VIRTUAL_IP}:8080` });
      if (!('id' in answer)) throw new Error('it was put in the calendar');
      expect(await reportOf(answer.id)).toMatchObject({ outcome: 'done', differences: [] });
      const { events } = await client.history({ sinceMs, untilMs: Date.now(), words: ['operation-ended'] });
      const operations = events.flatMap(({ fields: { resource, operation } }) =>
        String(resource).startsWith('db') && operation !== 'monitor' ? [operation] : [],
      );
      expect(operations).toEqual(['demote', 'promote', 'demote', 'promote']);
      expect(await promoted()).toBe(home);
      for (const { name } of cluster.machines) {
        await cluster.configure(`location primary dbs role=Promoted inf: ${name}`);
        await until('the promotion', 30_000, async () => (await promoted()) === name);
        expect(await cluster.machine('m1').holdfast('drill dbs --kind node --dry-run')).toMatch(
          new RegExp(`effects:\n.*${name}`),
        );
      }
    },
  );
});
