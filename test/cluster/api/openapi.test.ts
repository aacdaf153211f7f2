// @module-tag soak

import { rmSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { ControlClient } from '@holdfast/client';
import { ConfigurationDraft, readStatements } from '@holdfast/formats';
import { changeToJson, diffConfigurations, EMPTY_CONFIGURATION } from '@holdfast/model';
import { CONTROL_PATHS, type ControlApi, type RequestOf } from '@holdfast/protocol';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { killNodes } from '../../../packages/programs/lab/src/dev-supervisor.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { ROOT } from '../../harness/paths.ts';
import { until } from '../../harness/timing.ts';
import { ApiChecker } from './api-checker.ts';

/** Objects of the kinds that the example lacks. */
const MORE = `
rsc_template directory ocf:holdfast:data-directory
primitive idle @directory params directory=/nonexistent utilization cpu=1 op monitor interval=1h
clone idlers idle meta target-role=Stopped
location idle-by-day idlers rule 10: #uname eq n1 and date spec hours=0-23
order in-turn Optional: data web endpoint
rsc_ticket idle-needs-a site-a: idlers
tag all-idle idlers
fencing_topology n3: fence
role watcher read xpath:"/cib"
acl_target alice watcher
alert log /bin/true to /dev/null
`;

function changeOf(text: string): unknown {
  const draft = new ConfigurationDraft();
  draft.update(readStatements(text), 'create');
  return changeToJson(diffConfigurations(EMPTY_CONFIGURATION, draft.configuration()));
}

describe('docs/openapi.json against real daemons', () => {
  const checker = new ApiChecker();
  let cluster: LoopbackCluster;
  let n1: ControlClient;
  let n2: ControlClient;

  beforeAll(async () => {
    cluster = await startLoopbackCluster({
      example: join(ROOT, 'examples/first-cluster'),
      restartDelayMs: 600_000,
    });
    const clientOf = async (index: number) =>
      new ControlClient({ socketPath: await checker.proxy(cluster.record.members[index]!.socket) });
    [n1, n2] = await Promise.all([clientOf(0), clientOf(1)]);
    await until('the service', 60_000, async () => {
      const { resources } = await n1.status();
      return resources.length > 0 && resources.every(({ role }) => role === 'Started');
    });
  });

  afterEach(() => expect(checker.takeProblems()).toEqual([]));

  afterAll(async () => {
    checker.close();
    await cluster?.close();
  });

  /** Calls a route for which the client has no method. */
  function post<K extends keyof ControlApi>(name: K, body: RequestOf<K>): Promise<unknown> {
    const path = CONTROL_PATHS[name].split(' ')[1];
    return new Promise((resolve, reject) => {
      request({ socketPath: n1.socketPath, method: 'POST', path }, (answer) => resolve(json(answer)))
        .on('error', reject)
        .end(JSON.stringify(body));
    });
  }

  test('the check rejects an undocumented field, also in a nested object', async () => {
    const value = await n1.status();
    const nodes = value.nodes.map((node) => ({ ...node, surprise: 1 }));
    checker.checkResponse(CONTROL_PATHS.status, 200, { ok: true, value: { ...value, nodes } });
    expect(checker.takeProblems()).toEqual([expect.stringContaining('surprise')]);
  });

  test('changes, with the watch stream and an error', async () => {
    const watching = (async () => {
      for await (const _ of n1.watch({ signal: AbortSignal.timeout(30_000) }))
        if (checker.seen.has('event event') && checker.seen.has('event status')) return;
    })();
    const change = changeOf(MORE);
    await n2.preview(change);
    await n2.change({ change, dryRun: true });
    await n2.change({ change });
    const large = ['a', 'b'].map(
      (id) =>
        `rsc_template ${id} Dummy params ${Array.from({ length: 30 }, (_, at) => `p${at}=${'x'.repeat(3000)}`).join(' ')}`,
    );
    await n1.change({ change: changeOf(large.join('\n')), dryRun: true, check: 'warn' });
    for (const lifetime of ['forever', 'reboot'] as const)
      await n1.attribute({ node: 'n2', name: lifetime, value: '1', lifetime });
    await n1.siteTicket({ id: 'site-a', change: { granted: 'true' } });
    for (const value of ['mine', null]) await n1.claim({ name: 'lock', copy: '', value });
    await n1.memberVote('n2', true);
    await n1.timing({ toleranceMs: 1000 });
    await n1.memberAddresses('n2', cluster.record.members[1]!.addresses);
    await post('dlmView', {});
    await n1.drain({ step: 'clear', id: 'clear' });
    await post('dlm', { batch: { session: 'test', first: 1, operations: [], acknowledged: 0 } });
    await n1.drill({ resource: 'site', kind: 'move', probe: 'monitor', when: 'first Sun 03:00' });
    await until('the scheduled drill', 10_000, async () => (await n1.drills()).planned.length > 0);
    await n1.stopDrill('site-move');
    await expect(n1.cleanup({ node: 'nowhere' })).rejects.toMatchObject({ code: 'NO_SUCH_OBJECT' });
    await watching;
  });

  test('dashboard tokens and the CA', async () => {
    const { id, token } = await n1.addDashboardToken({ name: 'alice', roles: ['viewer'], validMs: 60_000 });
    await until('the token', 10_000, async () => (await n1.dashboardTokens()).length > 0);
    await new ControlClient({ socketPath: n1.socketPath, token }).dashboardVisitor();
    await n1.revokeDashboardToken(id);
    await n1.dashboardAuthority({
      certificate: 'c',
      key: 'k',
      names: ['n1'],
      signsUntilMs: Date.now() + 60_000,
    });
    await until('the CA', 10_000, async () => (await n1.dashboardAuthorityReport()) !== null);
    await n1.endDashboardAuthority();
  });

  test('queries, after a failure', async () => {
    const node = await until('the resource', 20_000, async () => {
      const visitors = (await n1.status()).resources.find(({ id }) => id === 'visitors');
      return visitors?.role === 'Started' && visitors.nodes[0];
    });
    await n1.fail({ resource: 'visitors', node });
    await until('the failure', 10_000, async () => (await n1.status()).failures.length > 0);
    const period = { sinceMs: 0, untilMs: Date.now() };
    const agents = ['ocf:holdfast:service', 'ocf:acme:missing'];
    for (const client of [n1, n2])
      await Promise.all([
        client.daemon(),
        client.configuration(),
        client.localConfiguration(),
        client.state(),
        client.preview(),
        client.explain({ resource: 'web' }),
        client.audit(),
        client.metrics(),
        client.history(period),
      ]);
    await Promise.all([
      n1.support(period),
      n1.describeAgents(agents),
      n1.machines(agents, { secrets: true }),
      n1.pullImage({ node: 'n2', runtime: 'podman', image: '-invalid', pull: false }),
      n1.reload({ resource: 'web', node: 'n2' }),
      n1.databaseSetup({ node: 'n2', engine: 'postgres', resource: 'pg', step: 'unknown', parameters: {} }),
      n1.testAlerts(),
    ]);
    // The example's web server stands for an object store that fails the test.
    await n1.tryWitnessStore({ store: `http://${cluster.record.endpoint}/bucket/folder` });
    const { id } = await n1.transition();
    await until('the saved input', 10_000, () => n1.historyInput(id));
    await n1.historyVersion((await n1.configuration()).counter);
    await n1.cleanup({ resource: 'visitors', refresh: true });
  });

  test('the loss of nodes', async () => {
    await n1.development({ dropPeers: [] });
    await expect(n1.acknowledgeIncident('inosuch')).rejects.toMatchObject({ code: 'NO_OPEN_INCIDENT' });
    await n1.fence({ node: 'n3', action: 'off' }, { timeoutMs: 30_000 });
    await until('the confirmation', 20_000, () =>
      n1.confirmFenced({ node: 'n3', operator: 'alice', reason: 'test' }).then(() => true),
    );
    const { id } = await until('an incident', 30_000, async () => (await n1.status()).incidents?.[0]);
    await n1.acknowledgeIncident(id);
    await until('the removal', 20_000, async () => (await n1.removeMember('n3')).state === 'removed');
    killNodes([cluster.record.members[1]!]);
    await until('the loss of quorum', 20_000, async () => !(await n1.status()).quorate);
    await n1.state();
    await until('the recovery', 20_000, () =>
      n1.recover({ survivor: 'n1', operator: 'alice', reason: 'test' }),
    );
    await until('the status after the recovery', 20_000, async () => (await n1.status()).quorate);
  });

  test('a new cluster', async () => {
    const members = cluster.record.members.slice(0, 2);
    killNodes(members);
    await until('the exit', 10_000, () => members.every(({ name }) => !cluster.supervisor.pidOf(name)));
    for (const member of members) {
      rmSync(join(member.directory, 'state'), { recursive: true });
      cluster.supervisor.start(member);
    }
    for (const client of [n1, n2]) await until('the daemon', 30_000, () => client.daemon());
    await n1.init({ clusterName: 'second' });
    await until('a leader', 30_000, async () => (await n1.status()).leader !== null);
    await n2.join((await n1.token({ name: 'n2', voter: false })).token);
    await until('the start of the leave', 30_000, () => n2.leave());
    await until('the start of the shutdown', 30_000, () => n1.stopAll().then(() => true));
  });

  test('every route has succeeded', () => {
    const routes = Object.values(CONTROL_PATHS);
    expect(
      routes.filter((route) => !checker.seen.has(route)),
      'call these routes in this file',
    ).toEqual([]);
  });
});
