import { EMPTY_REVISIONED_CONFIGURATION } from '@holdfast/model';
import type { ProcessRun } from '@holdfast/ports';
import type { TypedEvent } from '@holdfast/protocol';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { clusterOf, statusOf } from '../../metrics/test/cluster-fixtures.ts';
import { AlertDispatcher } from '../src/alert-dispatcher.ts';
import type { AlertGossip } from '../src/alert-gossip.ts';
import { AlertSender } from '../src/alert-sender.ts';
import { alertTargets } from '../src/alert-targets.ts';
import type { AlertMessage } from '../src/program/message.ts';

const clusterWith = (configuration: string) => clusterOf({ status: statusOf({}), configuration });

/** Two nodes whose alert dispatchers exchange gossip instantly. Records every alert agent run. */
class TestNodes {
  readonly dispatchers = new Map<string, AlertDispatcher>();
  readonly deliveries: string[] = [];
  readonly counted: string[] = [];
  leader = 'n1';
  stdout = '';
  /** Produces the result of an alert agent run: what it prints as it fails, or undefined for success. */
  respond: (run: ProcessRun) => Promise<string | undefined> = async () => undefined;

  /** The cluster view with the current configuration. */
  seen: ReturnType<typeof clusterWith>;

  constructor(configuration: string) {
    this.seen = clusterWith(configuration);
    for (const name of ['n1', 'n2']) {
      const seen = { ...this.seen, self: name, configuration: () => this.seen.configuration() };
      const runner = {
        start: () => undefined,
        stop: async () => undefined,
        run: async (run: ProcessRun) => {
          const { CRM_alert_node: node, CRM_alert_desc: desc, CRM_alert_recipient: to } = run.environment;
          this.deliveries.push(`${name} tells ${to}: ${node} ${desc}`);
          const output = await this.respond(run);
          return { code: output === undefined ? 0 : 1, stdout: this.stdout, stderr: output ?? '' };
        },
      };
      const sender = new AlertSender({ seen, clusterName: 'shop', runner, builtInProgram: '/builtin' });
      const dispatcher = new AlertDispatcher({
        seen,
        sender,
        isLeader: () => this.leader === name,
        publish: (topic, payload) => {
          for (const [other, each] of this.dispatchers)
            if (other !== name) each.onGossip(name, topic, payload);
        },
        logger: { log: () => undefined },
        count: (alert, result, events) => void (events > 0 && this.counted.push(`${alert} ${result}`)),
      });
      this.dispatchers.set(name, dispatcher);
    }
  }

  event(at: string, name: string, fields: object): void {
    const event = {
      event: name,
      fields,
      atMs: Date.now(),
      level: 'info',
      message: '',
    } as unknown as TypedEvent;
    this.dispatchers.get(at)?.onEvent(event);
  }
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const lost = (node: string) => ({ node, incarnation: 1, unsafe: false, silentMs: 1 });
const HOURS_MS = 3_600_000;

test('an event is delivered once per cluster, or by every node with every-member=true', async () => {
  const members = new TestNodes('alert a /x to one to { all meta every-member=true }');
  members.event('n1', 'member-lost', lost('n3'));
  await vi.advanceTimersByTimeAsync(1_000);
  expect(members.deliveries.sort()).toEqual([
    'n1 tells all: n3 lost',
    'n1 tells one: n3 lost',
    'n2 tells all: n3 lost',
  ]);
});

test('the leader delivers the pending alerts of a lost node', async () => {
  const members = new TestNodes('alert a /x to one');
  members.respond = () => new Promise(() => undefined);
  members.event('n1', 'member-lost', lost('n3'));
  await vi.advanceTimersByTimeAsync(1_000);
  members.dispatchers.get('n1')?.stop();
  members.leader = 'n2';
  members.respond = async () => undefined;
  members.event('n2', 'member-lost', lost('n1'));
  await vi.advanceTimersByTimeAsync(1_000);
  expect(members.deliveries).toEqual([
    'n1 tells one: n3 lost',
    'n2 tells one: n3 lost',
    'n2 tells one: n1 lost',
  ]);
  // The takeover is complete, so another departure of n1 redelivers nothing.
  members.event('n2', 'member-left', { node: 'n1', incarnation: 1 });
  await vi.advanceTimersByTimeAsync(1_000);
  expect(members.deliveries.slice(3)).toEqual(['n2 tells one: n1 lost']);
});

test('a takeover does not redeliver to a notified recipient because another recipient failed', async () => {
  const members = new TestNodes('alert a /x to slow to fast');
  members.respond = async ({ environment }) =>
    environment.CRM_alert_recipient === 'slow' ? 'no' : undefined;
  members.event('n1', 'member-lost', lost('n3'));
  await vi.advanceTimersByTimeAsync(1_000);
  members.dispatchers.get('n1')?.stop();
  members.event('n2', 'member-lost', lost('n1'));
  await vi.advanceTimersByTimeAsync(1_000);
  expect(members.deliveries.filter((each) => each.startsWith('n2')).sort()).toEqual([
    'n2 tells fast: n1 lost',
    'n2 tells slow: n3 lost',
  ]);
});

test('a node that was absent when an alert was queued can still take it over as leader', async () => {
  const members = new TestNodes('alert a /x to one');
  members.respond = () => new Promise(() => undefined);
  const late = members.dispatchers.get('n2')!;
  members.dispatchers.delete('n2');
  members.event('n1', 'member-lost', lost('n2'));
  await vi.advanceTimersByTimeAsync(1_000);
  members.dispatchers.set('n2', late);
  members.event('n2', 'leader-changed', { leader: 'n1', term: 1 });
  await vi.advanceTimersByTimeAsync(5_000);
  members.leader = 'n2';
  members.event('n2', 'member-left', { node: 'n1', incarnation: 1 });
  await vi.advanceTimersByTimeAsync(1_000);
  expect(members.deliveries).toEqual(['n1 tells one: n2 lost', 'n2 tells one: n2 lost']);
});

test('a new leader delivers the gossiped pending alerts of departed nodes exactly once', async () => {
  const members = new TestNodes('alert a /x to one');
  const [target] = alertTargets(members.seen.configuration().configuration.alerts);
  const about = { kind: 'node', atMs: 1, node: 'n5', fields: { desc: 'lost' }, text: 'x' };
  const deliveries = { id: 'n9-1', to: target?.key, ...about };
  members.dispatchers
    .get('n2')
    ?.onGossip('n9', 'alerts', { life: 'x', begun: [deliveries], settled: [], troubles: [] });
  members.dispatchers
    .get('n1')
    ?.onGossip('n9', 'alerts', { life: 'x', begun: [deliveries], settled: [], troubles: [] });
  members.event('n1', 'leader-changed', { leader: 'n1', term: 2 });
  await vi.advanceTimersByTimeAsync(5_000);
  // The loss of n9 is reported only at this point, after its pending alert has been delivered.
  members.event('n1', 'member-lost', lost('n9'));
  await vi.advanceTimersByTimeAsync(60_000);
  expect(members.deliveries).toEqual(['n1 tells one: n5 lost', 'n1 tells one: n9 lost']);
});

test('a failed delivery is retried immediately when the alert configuration changes', async () => {
  const members = new TestNodes('alert a /x attributes server=old to one');
  members.respond = async ({ environment }) => (environment.server === 'old' ? 'no route' : undefined);
  members.event('n2', 'member-lost', lost('n3'));
  await vi.advanceTimersByTimeAsync(80_000);
  const warnings = () =>
    members.dispatchers
      .get('n2')
      ?.warnings()
      .map(({ text }) => text);
  expect(warnings()).toEqual([expect.stringContaining('no route')]);
  members.seen = clusterWith('alert a /x attributes server=new to one');
  expect(warnings()).toHaveLength(1);
  await vi.advanceTimersByTimeAsync(1_000);
  expect(warnings()).toEqual([]);
  expect(members.counted).toEqual(['a told']);
});

test('a node that shuts down does not withdraw its undelivered alerts', async () => {
  const members = new TestNodes('alert a mail to one');
  members.event('n1', 'member-lost', lost('n3'));
  await vi.advanceTimersByTimeAsync(1_000);
  members.event('n1', 'member-lost', lost('n4'));
  members.seen = { ...members.seen, configuration: () => EMPTY_REVISIONED_CONFIGURATION };
  expect(members.dispatchers.get('n1')?.warnings()).toEqual([]);
  await vi.advanceTimersByTimeAsync(1_000);
  members.dispatchers.get('n1')?.stop();
  members.seen = clusterWith('alert a mail to one');
  members.counted.length = 0;
  members.event('n2', 'member-left', { node: 'n1', incarnation: 1 });
  await vi.advanceTimersByTimeAsync(20_000);
  expect(members.counted).toEqual(['a told', 'a told']);
});

test('a failover produces two mails: one for the first event and one for all the rest', async () => {
  const members = new TestNodes('alert a mail to one');
  const mails: number[] = [];
  members.respond = async ({ input = '' }) => {
    mails.push(JSON.parse(input).events.length);
    return undefined;
  };
  for (const node of ['n3', 'n4', 'n5', 'n6']) {
    members.event('n1', 'member-lost', lost(node));
    await vi.advanceTimersByTimeAsync(1_000);
  }
  expect(mails).toEqual([1]);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(mails).toEqual([1, 3]);
});

test('a hanging recipient does not delay other recipients', async () => {
  const members = new TestNodes('alert a /x to slow to fast');
  members.respond = ({ environment }) =>
    environment.CRM_alert_recipient === 'slow' ? new Promise(() => undefined) : Promise.resolve(undefined);
  for (const name of ['n3', 'n4', 'n5']) members.event('n1', 'member-lost', lost(name));
  await vi.advanceTimersByTimeAsync(1_000);
  expect(members.deliveries.filter((each) => each.includes('fast'))).toHaveLength(3);
  expect(members.deliveries.filter((each) => each.includes('slow'))).toHaveLength(1);
});

test('a failed delivery is retried and then abandoned, and every node warns about it', async () => {
  const members = new TestNodes('alert a /x to https://chat.example.com/secret');
  members.respond = async () => 'connection refused';
  members.event('n1', 'member-lost', lost('n3'));
  await vi.advanceTimersByTimeAsync(HOURS_MS);
  expect(members.deliveries).toHaveLength(93);
  expect(members.counted).toEqual(['a given_up']);
  for (const dispatcher of members.dispatchers.values())
    expect(dispatcher.warnings().map(({ text }) => text)).toEqual([
      expect.stringMatching(
        new RegExp(
          '^Alert a to chat\\.example\\.com/\\.\\.\\.: 1 event was dropped as undeliverable, ' +
            'most recently at .*: connection refused \\(exit code 1\\)\\.$',
        ),
      ),
    ]);
  await vi.advanceTimersByTimeAsync(25 * HOURS_MS);
  expect(members.dispatchers.get('n1')?.warnings()).toEqual([]);
  expect(members.dispatchers.get('n2')?.warnings()).toEqual([]);
});

test('every node warns about a failing recipient before the event is abandoned', async () => {
  const members = new TestNodes('alert a /x to one');
  members.respond = async () => 'connection refused';
  members.event('n1', 'member-lost', lost('n3'));
  await vi.advanceTimersByTimeAsync(20_000);
  for (const dispatcher of members.dispatchers.values())
    expect(dispatcher.warnings().map(({ text }) => text)).toEqual([
      expect.stringContaining('connection refused'),
    ]);
});

test('the queue of undelivered events is bounded', async () => {
  const members = new TestNodes('alert a /x to one');
  members.respond = () => new Promise(() => undefined);
  for (let count = 0; count < 2_500; count += 1) members.event('n1', 'member-lost', lost('n3'));
  expect(members.counted).toHaveLength(500);
});

test('a removed recipient gets no more alerts, and a corrected one gets the queued alerts', async () => {
  const members = new TestNodes('alert a /x to old to new');
  members.respond = async () => 'no';
  members.event('n1', 'member-lost', lost('n3'));
  await vi.advanceTimersByTimeAsync(1_000);
  members.seen = clusterWith('alert a /x attributes server=right to new');
  members.respond = async ({ environment }) => (environment.server === 'right' ? undefined : 'no');
  members.event('n1', 'member-lost', lost('n4'));
  await vi.advanceTimersByTimeAsync(HOURS_MS);
  expect(members.deliveries.slice(2)).toEqual(['n1 tells new: n3 lost', 'n1 tells new: n4 lost']);
  expect(members.counted).toEqual(['a told', 'a told']);
});

test('malformed gossip is ignored', () => {
  const members = new TestNodes('alert a /x to { one meta every-member=true }');
  const dispatcher = members.dispatchers.get('n1');
  const event = { id: 'x', kind: 'node', atMs: 1, node: 'n2', text: 't', fields: { desc: 1 } };
  for (const payload of [
    null,
    7,
    {},
    { life: 'x', begun: [event], settled: [], troubles: [] } as unknown as AlertGossip,
  ])
    dispatcher?.onGossip('n2', 'alerts', payload);
  expect(members.deliveries).toEqual([]);
});

/** Lets a mail server refuse addresses in the first attempt. Returns the addresses and nodes of each attempt. */
function refuseOnce(members: TestNodes, refused: { deferred: string[]; rejected: string[] }): string[] {
  const attempts: string[] = [];
  members.respond = async ({ input = '' }) => {
    const { addresses = ['all'], events } = JSON.parse(input) as AlertMessage;
    attempts.push(`${addresses.join()}: ${events.map(({ node }) => node).join()}`);
    members.stdout = attempts.length > 1 ? '' : JSON.stringify(refused);
    return attempts.length > 1 ? undefined : 'refused';
  };
  return attempts;
}

test('a mail is retried only for deferred addresses, and later events still go to all', async () => {
  const members = new TestNodes('alert a mail to "ops@x.example,busy@x.example"');
  const attempts = refuseOnce(members, { deferred: ['busy@x.example'], rejected: [] });
  members.event('n1', 'member-lost', lost('n3'));
  await vi.advanceTimersByTimeAsync(1_000);
  expect(members.counted).toEqual([]);
  members.event('n1', 'member-lost', lost('n4'));
  await vi.advanceTimersByTimeAsync(60_000);
  expect(attempts).toEqual(['all: n3', 'all: n4', 'busy@x.example: n3']);
  expect(members.counted).toEqual(['a told', 'a told']);
  expect(members.dispatchers.get('n1')?.warnings()).toEqual([]);
});

test.each([[[]], [['busy@x.example']]])(
  'a mail with a rejected address is reported as dropped, not as delivered (deferred: %j)',
  async (deferred: readonly string[]) => {
    const members = new TestNodes('alert a mail to "gone@x.example,busy@x.example"');
    const attempts = refuseOnce(members, { deferred: [...deferred], rejected: ['gone@x.example'] });
    members.event('n1', 'member-lost', lost('n3'));
    await vi.advanceTimersByTimeAsync(60_000);
    expect(attempts).toEqual(['all: n3', ...deferred.map((address) => `${address}: n3`)]);
    expect(members.counted).toEqual(['a given_up']);
    expect(
      members.dispatchers
        .get('n1')
        ?.warnings()
        .map(({ text }) => text),
    ).toEqual([expect.stringMatching(/1 event was dropped as undeliverable.*: refused\.$/)]);
  },
);

test('a deleted alert reports that once, and a renamed one does not', async () => {
  const members = new TestNodes('alert a /x to one\nalert b /x to two');
  const changed = () => {
    for (const name of ['n1', 'n2']) members.event(name, 'configuration-changed', {});
  };
  changed();
  members.seen = clusterWith('alert c /x to two');
  changed();
  await vi.advanceTimersByTimeAsync(1000);
  expect(members.deliveries).toEqual(['n1 tells one: n1 alert-deleted']);
});
