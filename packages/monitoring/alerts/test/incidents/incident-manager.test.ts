// @module-tag system

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  type FenceReport,
  type NodeReport,
  type ResourceReport,
  type StatusReport,
  statusWarning,
  warningFields,
} from '@holdfast/protocol';
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { node, resource } from '../../../metrics/test/cluster-fixtures.ts';
import { IncidentWorld, NAMES } from './incident-world.ts';

let world: IncidentWorld;
beforeEach(async () => {
  vi.useFakeTimers();
  world = new IncidentWorld();
  await world.pass(10);
});
afterEach(async () => {
  await world.close();
  vi.useRealTimers();
});

const down = (id: string, more: Partial<ResourceReport> = {}) =>
  resource(id, [], { sinceMs: Date.now(), reason: 'no node can run it', ...more });
const starting = (id: string) =>
  resource(id, [{ role: 'Starting' }], { role: 'Starting', sinceMs: Date.now() });
const failure = (id: string, operation: string, failCount = 1) => {
  return { resource: id, node: 'n1', operation, rcCode: 1, exitReason: 'bad', failCount, atMs: Date.now() };
};
const withNode3 = (more: Partial<NodeReport>) => [node('n1'), node('n2'), node('n3', more)];
const fencingOfNode3 = (error?: string): StatusReport['fencing'] => {
  const report: FenceReport = {
    ...{ target: 'n3', targetIncarnation: 1, action: 'reboot', device: 'ipmi', requestedBy: 'n1' },
    ...{ reason: 'lost', atMs: Date.now(), state: 'pending', ...(error === undefined ? {} : { error }) },
  };
  return { configured: true, unsafe: false, pending: [report], history: [] };
};
const unfenced = (error?: string) => ({
  nodes: withNode3({ state: 'unclean', sinceMs: Date.now() }),
  fencing: fencingOfNode3(error),
  resources: ['vip', 'app'].map((id) => down(id, { blocked: true })),
});

describe('a resource that is down', () => {
  test('gives one alert for all affected resources, with the failure as its cause, and one with the duration', async () => {
    const resources = [down('vip', { parents: ['shop'] }), down('app', { parents: ['shop'] })];
    world.show({ resources, failures: [failure('app', 'start')] });
    await world.pass(9);
    expect(world.messages).toEqual([]);
    await world.pass(111);
    expect(world.received.map(({ incident }) => incident)).toMatchObject([
      {
        severity: 'critical',
        summary: 'app, vip are not running',
        cause: 'bad (start failed on n1); no node can run it',
        help: 'holdfast resource cleanup app',
      },
    ]);
    expect(world.openOn('n3')).toHaveLength(1);
    world.show({});
    await world.pass(20);
    expect(world.messages).toEqual(['opened RESOURCE_DOWN', 'resolved RESOURCE_DOWN']);
    const { sinceMs, resolvedMs = 0 } = world.received[1]!.incident;
    expect(resolvedMs - sinceMs).toBeCloseTo(120_000, -4);
    expect(world.openOn('n3')).toEqual([]);
  });

  test('stays one incident while retries bring it up for a moment', async () => {
    for (let round = 0; round < 5; round++) {
      world.show({ resources: [down('app')] });
      await world.pass(15);
      world.show({ resources: [starting('app')] });
      await world.pass(15);
      world.show({});
      await world.pass(3);
    }
    expect(world.messages).toEqual(['opened RESOURCE_DOWN']);
  });

  test('has its own incident if it fails later, unless it is in the same group', async () => {
    const resources = [down('app', { parents: ['shop'] })];
    for (const next of [down('vip', { parents: ['shop'] }), down('mail'), undefined]) {
      world.show({ resources: [...resources] });
      await world.pass(20);
      if (next) resources.push(next);
    }
    expect(world.openOn('n2').map((each) => each.resources)).toEqual([['app', 'vip'], ['mail']]);
    expect(world.messages).toHaveLength(2);
  });

  test('alerts again if it fails after it has recovered from an incident that is still open', async () => {
    const reports = down('reports', { parents: ['all'] });
    for (const db of [[down('db', { parents: ['all'] })], [], [down('db', { parents: ['all'] })]]) {
      world.show({ resources: [reports, ...db] });
      await world.pass(30);
    }
    expect(world.received.map(({ incident }) => incident.resources)).toEqual([['reports', 'db'], ['db']]);
  });

  test('is not reported during a slow start, until that takes five minutes', async () => {
    world.show({ resources: [starting('db')] });
    await world.pass(290);
    expect(world.messages).toEqual([]);
    await world.pass(20);
    expect(world.received[0]?.incident.summary).toBe('db is starting on n1');
  });

  test('is not reported in maintenance mode, which is itself reported after an hour', async () => {
    world.show({ resources: [down('db', { maintenance: true, managed: false })] });
    await world.pass(3590);
    expect(world.messages).toEqual([]);
    await world.pass(20);
    expect(world.messages).toEqual(['opened MAINTENANCE_LEFT_ON']);
  });

  test('is reported if it crashes again and again, although each outage is short', async () => {
    for (let count = 1; count <= 8; count++) {
      expect(world.messages).toHaveLength(count > 3 ? 1 : 0);
      world.show({ resources: [resource('app', [{}])], failures: [failure('app', 'monitor', count)] });
      await world.pass(40);
    }
    expect(world.received[0]?.incident.summary).toBe('app fails repeatedly');
    await world.pass(60);
    expect(world.messages).toEqual(['opened RESOURCE_DOWN', 'resolved RESOURCE_DOWN']);
  });

  test('is not resolved by maintenance mode, which hides the failures of a crash loop', async () => {
    for (let count = 1; count <= 4; count++) {
      world.show({ resources: [resource('app', [{}])], failures: [failure('app', 'monitor', count)] });
      await world.pass(5);
    }
    world.show({ resources: [resource('app', [{}], { maintenance: true, managed: false })] });
    await world.pass(600);
    expect(world.messages).toEqual(['opened RESOURCE_DOWN']);
    world.show({ resources: [resource('app', [{}])] });
    await world.pass(20);
    expect(world.messages).toEqual(['opened RESOURCE_DOWN', 'resolved RESOURCE_DOWN']);
  });

  test('keeps its incident through renames, a change of leader and an undo', async () => {
    for (const [step, id] of ['app', 'web', 'shop', 'app', 'web'].entries()) {
      if (step === 2) world.elect('n2');
      world.show({ resources: [down(id)] });
      await world.pass(30);
      expect(world.messages).toEqual(['opened RESOURCE_DOWN']);
      expect(world.openOn('n3')[0]?.resources).toContain(id);
    }
    world.show({ resources: [resource('web', [{}])] });
    await world.pass(20);
    expect(world.messages).toEqual(['opened RESOURCE_DOWN', 'resolved RESOURCE_DOWN']);
  });

  test('does not pass its incident on to a resource of another agent that replaces it', async () => {
    for (const each of [down('app'), down('mail', { agent: 'systemd:postfix' })]) {
      world.show({ resources: [each] });
      await world.pass(30);
    }
    expect(world.openOn('n1').map((each) => each.resources)).toEqual([['mail']]);
    expect(world.messages).toHaveLength(3);
  });

  test('opens at most twenty incidents when hundreds fail one after another', async () => {
    const resources: ResourceReport[] = [];
    for (let count = 0; count < 30; count++) {
      resources.push(down(`r${count}`));
      world.show({ resources: [...resources] });
      await world.pass(15);
    }
    expect(world.messages).toHaveLength(20);
    expect(world.openOn('n1').flatMap((each) => each.resources)).toHaveLength(30);
  });
});

describe('a lost node', () => {
  test('that cannot be fenced gives one incident, which lasts until its resources are back', async () => {
    world.show(unfenced('no route to host'));
    await world.pass(600);
    expect(world.received.map(({ incident }) => incident)).toMatchObject([
      {
        code: 'FENCING_FAILED',
        summary: 'n3 is lost and not fenced; vip, app are blocked',
        cause: 'fencing failed: no route to host',
        resources: ['vip', 'app'],
      },
    ]);
    const nodes = withNode3({ state: 'fenced' });
    world.show({ nodes, resources: [starting('app')] });
    await world.pass(60);
    expect(world.messages).toHaveLength(1);
    world.show({ nodes });
    await world.pass(60);
    expect(world.messages).toEqual(['opened FENCING_FAILED', 'resolved FENCING_FAILED']);
    await world.pass(200);
    expect(world.messages.at(-1)).toBe('opened NODE_DOWN');
  });

  test('whose resources cannot start after the fencing gets an incident for them before the first ends', async () => {
    world.show(unfenced('no route to host'));
    await world.pass(60);
    world.show({ nodes: withNode3({ state: 'fenced' }), resources: [down('app')] });
    await world.pass(60);
    expect(world.messages).toEqual([
      'opened FENCING_FAILED',
      'opened RESOURCE_DOWN',
      'resolved FENCING_FAILED',
    ]);
  });

  test('that is fenced slowly gives only a warning, which also stands for the lost redundancy', async () => {
    world.show(unfenced());
    await world.pass(40);
    const forecast = [{ member: 'n1', quorum: false, proof: true, stops: [] }];
    world.show({ nodes: withNode3({ state: 'fenced' }), forecast });
    await world.pass(5);
    expect(world.messages).toEqual(['opened NODE_DOWN']);
    await world.pass(900);
    world.show({});
    await world.pass(20);
    expect(world.messages).toEqual(['opened NODE_DOWN', 'resolved NODE_DOWN']);
  });

  test('is not reported if it was stopped cleanly and returns within five minutes', async () => {
    world.show({ nodes: withNode3({ state: 'offline' }) });
    await world.pass(280);
    world.show({});
    await world.pass(600);
    expect(world.messages).toEqual([]);
  });
});

describe('the loss of quorum', () => {
  test('is reported by the remaining node, and resolved by another leader', async () => {
    await world.stop('n1');
    await world.stop('n2');
    world.elect(null);
    await world.pass(120);
    expect(world.received).toMatchObject([
      {
        from: 'n3',
        incident: {
          summary: expect.stringMatching(/^NO QUORUM: n3 cannot start resources/),
          cause: 'No contact with n1 and n2.',
          help: 'If they are lost: holdfast cluster recover --help',
        },
      },
    ]);
    world.start('n1');
    world.elect('n1');
    world.show({ nodes: [node('n1'), node('n2', { state: 'fenced' }), node('n3')] });
    await world.pass(60);
    expect(world.messages).toEqual(['opened NO_QUORUM', 'resolved NO_QUORUM']);
    expect(world.received[1]?.from).toBe('n1');
  });

  test('is resolved although the isolated node that reported it has been restarted', async () => {
    world.isolated.add('n3');
    world.elect('n1');
    await world.pass(20);
    await world.stop('n3');
    world.isolated.clear();
    world.start('n3');
    world.elect('n1');
    await world.pass(30);
    expect(world.messages).toEqual(['opened NO_QUORUM', 'resolved NO_QUORUM']);
  });

  test('does not resolve other incidents, about which nothing is known', async () => {
    world.show({ resources: [down('app')] });
    await world.pass(20);
    world.elect(null);
    await world.pass(120);
    expect(world.messages).toEqual(['opened RESOURCE_DOWN', 'opened NO_QUORUM']);
  });

  test('is not reported for an election', async () => {
    world.elect(null);
    await world.pass(5);
    world.elect('n2');
    await world.pass(60);
    expect(world.messages).toEqual([]);
  });
});

describe('lesser problems', () => {
  test('lost redundancy stays open while the forecast is being computed', async () => {
    const harmless = { member: 'n2', quorum: true, proof: true, stops: [] };
    world.show({
      forecast: [{ ...harmless, member: 'n1', proof: false, stops: [{ resource: 'db' }] }, harmless],
    });
    await world.pass(310);
    expect(world.received[0]?.incident.summary).toContain(
      'A failure of n1 would stop db: n1 cannot be fenced',
    );
    world.show({ forecast: undefined as never });
    await world.pass(60);
    expect(world.messages).toEqual(['opened NO_REDUNDANCY']);
  });

  test('a lasting status warning opens an incident with its code, and a chosen configuration does not', async () => {
    const degraded = statusWarning('DATABASE_DEGRADED', 'Replication is broken.', { resources: ['pg'] });
    world.show(warningFields([degraded, statusWarning('UNSAFE_RECOVERY', 'Unsafe.')]));
    await world.pass(600);
    expect(world.messages).toEqual(['opened DATABASE_DEGRADED']);
  });

  test('a broken link stays one incident when its node becomes the leader', async () => {
    const links = [{ link: 1, up: false, lastHeardMs: null }];
    world.show({ nodes: withNode3({ links }) });
    await world.pass(320);
    world.elect('n3');
    world.show({ nodes: [node('n1', { links }), node('n2', { links }), node('n3', { links: [] })] });
    await world.pass(400);
    expect(world.messages).toEqual(['opened LINK_DOWN']);
  });

  test('a warning about a resource stays one incident when its nodes change', async () => {
    for (const nodes of [['n1', 'n2'], ['n1']]) {
      world.show(warningFields([statusWarning('DRBD_STANDALONE', 'r0', { nodes, resources: ['r0'] })]));
      await world.pass(30);
    }
    expect(world.messages).toEqual(['opened DRBD_STANDALONE']);
  });

  test('each early warning of a node alerts once, while its figures change', async () => {
    const disk = (rest: string) => `n1: the disk of the state directory is ${rest}.`;
    const memory = 'n1: 91 % of the memory is in use.';
    for (const texts of [
      [disk('85 % full')],
      [disk('90 % full and will be full in about 3 hours'), memory],
    ]) {
      world.show(
        warningFields(
          texts.map((text, at) => statusWarning('EARLY_WARNING', text, { nodes: ['n1'], key: `n1 ${at}` })),
        ),
      );
      await world.pass(30);
    }
    expect(world.received.map(({ incident }) => incident.summary)).toEqual([disk('85 % full'), memory]);
  });

  test('the delays are cluster options', async () => {
    world.configure('property incident-maintenance-delay=20s\nalert s slack to http://127.0.0.1/');
    const text = 'The cluster is in maintenance mode.';
    const remedy = { purpose: 'To turn it off', arguments: ['maintenance', 'off'] };
    world.show(warningFields([statusWarning('CLUSTER_MAINTENANCE', text, { remedy })]));
    await world.pass(25);
    expect(world.received[0]?.incident).toMatchObject({
      summary: 'The cluster is in maintenance mode.',
      help: 'holdfast maintenance off',
    });
  });
});

describe('delivery', () => {
  test('a receiver that was down gets both messages in order from the next leader', async () => {
    world.isReceiverDown = true;
    world.show({ resources: [down('app')] });
    await world.pass(20);
    world.show({});
    await world.pass(20);
    await world.stop('n1');
    world.isReceiverDown = false;
    world.elect('n2');
    await world.pass(10);
    expect(world.messages).toEqual(['opened RESOURCE_DOWN', 'resolved RESOURCE_DOWN']);
  });

  test('an incident survives a restart of all nodes, and a node that was away does not reopen it', async () => {
    world.show({ resources: [down('app')] });
    await world.pass(20);
    for (const name of NAMES) await world.stop(name);
    for (const name of ['n1', 'n2']) world.start(name);
    world.elect('n2');
    await world.pass(30);
    world.show({});
    await world.pass(30);
    world.start('n3');
    world.elect('n3');
    await world.pass(60);
    expect(world.messages).toEqual(['opened RESOURCE_DOWN', 'resolved RESOURCE_DOWN']);
    expect(world.openOn('n3')).toEqual([]);
  });

  test('a receiver that was down for hours learns of an incident that is still open', async () => {
    world.isReceiverDown = true;
    world.show({ resources: [down('app')] });
    await world.pass(2 * 3600);
    world.isReceiverDown = false;
    await world.pass(1600);
    expect(world.messages).toEqual(['opened RESOURCE_DOWN']);
  });

  test('an isolated node does not remind Alertmanager of an incident that the others have resolved', async () => {
    world.configure('alert am alertmanager to http://127.0.0.1/');
    world.show({ resources: [down('app')] });
    await world.pass(20);
    world.isolated.add('n3');
    world.elect('n1');
    world.show({});
    await world.pass(700);
    expect(world.messages.filter((each) => each.endsWith('RESOURCE_DOWN'))).toEqual([
      'opened RESOURCE_DOWN',
      'resolved RESOURCE_DOWN',
    ]);
  });

  test('a new recipient learns of open incidents, and Alertmanager is reminded of them', async () => {
    world.show({ resources: [down('app')] });
    await world.pass(20);
    world.configure('alert am alertmanager to http://127.0.0.1/am');
    await world.pass(610);
    world.show({});
    await world.pass(20);
    const phases = world.received.map(({ id, recipient }) => `${id.split('-')[1]} ${recipient.slice(17)}`);
    // The second message tells the former recipient that its alert was deleted.
    expect(world.received[1]?.incident.code).toBe('ALERT_UNDELIVERED');
    expect(phases).toEqual(['opened ', 'opened ', 'opened am', 'opened am', 'opened am', 'resolved am']);
  });

  test('an alert for events gets no incidents, and a healthy cluster does not gossip', async () => {
    world.configure('alert old webhook to http://127.0.0.1/');
    world.show({ resources: [down('app')] });
    await world.pass(20);
    expect(world.openOn('n2')).toHaveLength(1);
    world.show({});
    await world.pass(20);
    const before = world.gossipCount;
    await world.pass(600);
    expect([world.messages, world.gossipCount]).toEqual([[], before]);
  });

  test('a damaged file is reported and replaced by what the other nodes know', async () => {
    world.show({ resources: [down('app')] });
    await world.pass(20);
    await world.stop('n1');
    mkdirSync(join(world.folder, 'n1'), { recursive: true });
    writeFileSync(join(world.folder, 'n1/incidents.json'), '{"entries":[{}],"finished":[]}');
    world.start('n1');
    world.elect('n1');
    await world.pass(60);
    expect(world.logged.map(({ event }) => event)).toEqual(['incident-opened', 'history-lost']);
    expect(world.messages).toEqual(['opened RESOURCE_DOWN']);
  });

  test('under random faults every incident is opened once and resolved once', async () => {
    const step = fc.record({
      kind: fc.constantFrom('break', 'repair', 'elect', 'restart', 'receiver'),
      name: fc.constantFrom(...NAMES),
      seconds: fc.integer({ min: 1, max: 25 }),
    });
    for (const { kind, name, seconds } of await fc.sample(step, { numRuns: 300, seed: 38 })) {
      if (kind === 'break' || kind === 'repair')
        world.show(kind === 'break' ? { resources: [down('app')] } : {});
      if (kind === 'receiver') world.isReceiverDown = !world.isReceiverDown;
      if (kind === 'restart') {
        await world.stop(name);
        world.start(name);
      }
      if (kind === 'restart' || kind === 'elect') world.elect(name);
      await world.pass(seconds);
    }
    world.isReceiverDown = false;
    world.show({});
    await world.pass(1000);
    const opened = world.logged.filter(({ event }) => event === 'incident-opened');
    const byIncident = Map.groupBy(world.received, ({ incident }) => incident.id);
    expect(opened.length).toBeGreaterThan(10);
    expect(byIncident.size).toBe(opened.length);
    for (const [id, all] of byIncident)
      expect(all.map((each) => each.id)).toEqual([`${id}-opened`, `${id}-resolved`]);
  });
});

test.each([
  [25, ['opened NO_QUORUM', 'resolved NO_QUORUM']],
  [70, ['opened NO_QUORUM', 'opened RESOURCE_DOWN', 'resolved NO_QUORUM', 'resolved RESOURCE_DOWN']],
])('an outage that outlasts the loss of quorum by %i s gives %j', async (seconds, messages) => {
  for (const name of ['n2', 'n3']) await world.stop(name);
  world.elect(null);
  await world.pass(30);
  world.start('n2');
  // A new leader waits for the absent node before it starts anything.
  world.show({ nodes: withNode3({ state: 'pending' }), resources: [down('app', { reason: null })] });
  world.elect('n1');
  await world.pass(seconds);
  world.show({});
  await world.pass(30);
  expect(world.messages).toEqual(messages);
});
