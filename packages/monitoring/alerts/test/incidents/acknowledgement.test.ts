import { IncidentLedger, parseLedger } from '@holdfast/health';
import { statusWarning, warningFields } from '@holdfast/protocol';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { resource } from '../../../metrics/test/cluster-fixtures.ts';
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

const PAGER = 'alert p pagerduty attributes token=x to http://127.0.0.1/p';
const acknowledge = (name: string, by = 'ann') =>
  world.manager(name).acknowledge(world.openOn(name)[0]!.id, by);
const ranTwice = (atMs: number) =>
  statusWarning('RAN_TWICE', 'twice', { resources: ['web'], key: `web ${atMs}`, atMs });
const resources = [resource('web', [{}], { parents: ['shop'] })];

async function loseWeb(): Promise<void> {
  world.show({ resources: [resource('web', [], { sinceMs: Date.now(), reason: 'no node can run it' })] });
  await world.pass(20);
}

test('an acknowledgement reaches all nodes and PagerDuty, stops reminders and survives a restart', async () => {
  world.configure(`${PAGER}\nalert a alertmanager to http://127.0.0.1/a`);
  await loseWeb();
  await acknowledge('n3');
  await acknowledge('n2', 'bob');
  await world.pass(700);
  expect(world.messages).toEqual([
    'opened RESOURCE_DOWN',
    'opened RESOURCE_DOWN',
    'acknowledged RESOURCE_DOWN',
  ]);
  for (const name of NAMES) await world.stop(name);
  for (const name of NAMES) world.start(name);
  for (const name of NAMES) expect(world.openOn(name)).toMatchObject([{ acknowledged: { by: 'ann' } }]);
  world.elect('n2');
  world.show({ resources });
  await world.pass(30);
  expect(world.messages.slice(3)).toEqual(['resolved RESOURCE_DOWN', 'resolved RESOURCE_DOWN']);
  await expect(world.manager('n1').acknowledge(world.received[0]!.incident.id, 'ann')).rejects.toMatchObject({
    code: 'NO_OPEN_INCIDENT',
  });
});

test('both sides of a partition can acknowledge, and the first counts', async () => {
  world.configure(PAGER);
  await loseWeb();
  world.isolated.add('n3');
  world.elect('n1');
  await acknowledge('n3', 'zoe');
  await world.pass(8);
  expect(world.received.at(-1)).toMatchObject({ from: 'n3', id: expect.stringContaining('acknowledged') });
  await acknowledge('n1');
  world.isolated.clear();
  world.elect('n1');
  await world.pass(5);
  for (const name of NAMES) expect(world.openOn(name)[0]?.acknowledged?.by).toBe('zoe');
});

test('an acknowledgement closes the incident of a past event, and a second occurrence opens another', async () => {
  world.show({ resources, ...warningFields([ranTwice(1)]) });
  await world.pass(20);
  expect((await acknowledge('n2')).resolvedMs).toBeDefined();
  await world.pass(60);
  for (const name of NAMES) await world.stop(name);
  for (const name of NAMES) world.start(name);
  world.elect('n3');
  expect(world.manager('n3').undismissed([ranTwice(1), ranTwice(2)])).toEqual([ranTwice(2)]);
  world.show({ resources, ...warningFields([ranTwice(1), ranTwice(2)]) });
  await world.pass(60);
  expect(world.messages).toEqual(['opened RAN_TWICE', 'resolved RAN_TWICE', 'opened RAN_TWICE']);
});

test.each([
  ['web', true],
  ['shop', true],
  [undefined, true],
  ['other', false],
])('a cleanup of %s closes it: %s', async (name, isClosed) => {
  world.show({ resources, ...warningFields([ranTwice(1)]) });
  await world.pass(20);
  world.manager('n2').onCleanup(name);
  await world.pass(20);
  expect(world.openOn('n3')).toHaveLength(isClosed ? 0 : 1);
});

test('deleting the resource closes it for good', async () => {
  for (const present of [resources, [], resources]) {
    world.show({ resources: present, ...warningFields([ranTwice(1)]) });
    await world.pass(20);
  }
  expect(world.messages).toEqual(['opened RAN_TWICE', 'resolved RAN_TWICE']);
});

test('a ledger of 0.10.0 is read, and its lack of dismissed warnings calls for no answer', () => {
  const ledger = new IncidentLedger();
  ledger.merge({ entries: [], finished: [], dismissed: [['RAN_TWICE web 1', 1]] });
  expect(ledger.isAheadOf(parseLedger({ entries: [], finished: [] })!)).toBe(false);
  expect(ledger.isAheadOf({ entries: [], finished: [], dismissed: [] })).toBe(true);
  expect(parseLedger({ entries: [], finished: [], dismissed: [[1]] })).toBeUndefined();
});

test('an outage of the cluster is one message, except for a pager, which must be triggered first', async () => {
  world.configure(`${PAGER}\nalert s slack to http://127.0.0.1/s`);
  const about = {
    summary: 'down',
    cause: null,
    help: null,
    nodes: [],
    resources: [],
    sinceMs: 1,
    resolvedMs: 2,
  };
  world
    .manager('n1')
    .reportOutage({ incident: { code: 'CLUSTER_OUTAGE', severity: 'critical', ...about }, outages: [] });
  await world.pass(10);
  world.elect('n2');
  await world.pass(60);
  const sent = world.received.map(({ id, recipient }) => `${recipient.at(-1)} ${id.split('-')[1]}`);
  expect(sent.sort()).toEqual(['p opened', 'p resolved', 's resolved']);
});
