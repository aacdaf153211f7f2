import { readConfiguration } from '@holdfast/formats';
import { expect, test } from 'vitest';
import { alertEnvironment } from '../src/alert-environment.ts';
import { alertsOf, nodeAlert } from '../src/alert-event.ts';
import { type AlertTarget, alertTargets, shownRecipient } from '../src/alert-targets.ts';

const targets = (text: string) => alertTargets(readConfiguration(text).alerts);
const one = (text: string) => targets(text)[0] as AlertTarget;
const attribute = (name: string) => ({
  ...nodeAlert('n1', '', 0),
  kind: 'attribute' as const,
  fields: { attribute_name: name, attribute_value: '1' },
});

test('recipients inherit the settings of the alert and can override them', () => {
  const found = targets(`alert a /x attributes color=red size=1 meta timeout=5s to one \\
    to { two attributes color=blue meta timeout=1min timestamp-format=%s every-member=yes }`);
  expect(found).toMatchObject([
    { recipient: 'one', attributes: { color: 'red', size: '1' }, timeoutMs: 5_000, everyMember: false },
    { recipient: 'two', attributes: { color: 'blue', size: '1' }, timeoutMs: 60_000, everyMember: true },
  ]);
  expect(found.map(({ timestampFormat }) => timestampFormat)).toEqual(['%H:%M:%S.%06N', '%s']);
  expect(one('alert a /x')).toMatchObject({ recipient: undefined, timeoutMs: 30_000 });
  expect(targets('alert a /x meta enabled=false to one')).toEqual([]);
});

test('without a select clause, all events except attribute changes are delivered', () => {
  const all = one('alert a /x to y');
  expect([all.selects(nodeAlert('n1', 'lost', 0)), all.selects(attribute('x'))]).toEqual([true, false]);
  const some = one('alert a /x select fencing attributes { x } to y');
  expect([nodeAlert('n1', 'lost', 0), attribute('x'), attribute('z')].map(some.selects)).toEqual([
    false,
    true,
    false,
  ]);
  expect(one('alert a /x select attributes to y').selects(attribute('z'))).toBe(true);
});

test("alert agents receive Pacemaker's environment variables", () => {
  const target = one('alert a /x attributes who=me to /tmp/log');
  const atMs = 1_700_000_000_042;
  const fields = { resource: 'web', operation: 'monitor', node: 'n1', intervalMs: 10_000, reason: 'gone' };
  const codes = { rcCode: 7, targetRc: 0, opStatus: 0, failed: true, tookMs: 12.4, transition: null };
  const event = {
    event: 'operation-ended',
    level: 'debug',
    message: '',
    fields: { ...fields, ...codes },
    atMs,
  } as const;
  const [facts] = alertsOf(event, false);
  const sender = { version: '2.1.5', sequence: 3, numberOf: () => '17' };
  expect(alertEnvironment(target, { id: 'n1-1', ...facts! }, sender)).toEqual({
    who: 'me',
    HOLDFAST_alert_id: 'n1-1',
    CRM_alert_kind: 'resource',
    CRM_alert_version: '2.1.5',
    CRM_alert_recipient: '/tmp/log',
    CRM_alert_node: 'n1',
    CRM_alert_node_sequence: '3',
    CRM_alert_timestamp_epoch: '1700000000',
    CRM_alert_timestamp_usec: '042000',
    CRM_alert_desc: 'not running',
    CRM_alert_task: 'monitor',
    CRM_alert_rsc: 'web',
    CRM_alert_interval: '10000',
    CRM_alert_status: '0',
    CRM_alert_target_rc: '0',
    CRM_alert_rc: '7',
    CRM_alert_exec_time: '12',
  });
  const node = alertEnvironment(target, { id: 'n1-2', ...nodeAlert('n2', 'lost', atMs) }, sender);
  expect(node).toMatchObject({ CRM_alert_kind: 'node', CRM_alert_nodeid: '17', CRM_alert_desc: 'lost' });
});

test('a URL recipient is displayed with its host name only', () => {
  const shown = (recipient: string) => shownRecipient({ ...one('alert a /x'), recipient });
  expect(shown('https://user:pw@hooks.example.com/T0/secret?x=1')).toBe('hooks.example.com/...');
  expect(shown('ops@example.com')).toBe('ops@example.com');
  expect(shown('/var/log/x')).toBe('/var/log/x');
});

test.each([
  ['https://ann:p@ss@chat.example.com/secret', 'chat.example.com/...'],
  ['https://ann:pa/ss@chat.example.com/secret', '(invalid URL)'],
  ['chat.example.com/secret', '(invalid URL)'],
  ['secret:file:/etc/chat-url', 'secret:file:/etc/chat-url'],
])('the webhook %s is shown without its password and path', (recipient, shown) => {
  expect(shownRecipient({ ...one('alert a webhook'), recipient })).toBe(shown);
});
