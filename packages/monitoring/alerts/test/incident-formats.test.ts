import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { Incident } from '@holdfast/protocol';
import { afterEach, expect, test } from 'vitest';
import type { AlertMessage } from '../src/program/message.ts';
import { postWebhook } from '../src/program/webhook.ts';
import { incidentMessage, OPEN, RESOLVED } from './incident-fixtures.ts';

const SINCE = '2023-11-14T22:13:20.000Z';
const UNTIL = '2023-11-14T22:16:40.000Z';
const RUNBOOK = '/usr/share/doc/holdfast/runbooks/service-does-not-start.md';
const HUGE: Incident = {
  ...OPEN,
  summary: '<😀'.repeat(3000),
  cause: '&'.repeat(600_000),
  help: 'x'.repeat(9000),
  nodes: Array.from({ length: 32 }, (_, index) => `${'n'.repeat(60)}${index}`),
  resources: Array.from({ length: 5000 }, (_, index) => `${'r'.repeat(200)}${index}`),
};

let server: Server | undefined;
afterEach(() => void server?.close());

/** Starts an HTTP server that records its requests. Under `/refuse` it responds with 400 and quotes the body. */
async function receiver<Body>(by: AlertMessage['by'], attributes: AlertMessage['attributes'] = {}) {
  const requests: { url: string; authorization: string | undefined; raw: string; body: Body }[] = [];
  const listening = createServer(async (request, response) => {
    const { url = '', headers } = request;
    const raw = await text(request);
    requests.push({ url, authorization: headers.authorization, raw, body: JSON.parse(raw) });
    response.writeHead(url === '/refuse' ? 400 : 202).end(raw.slice(0, 1000));
  });
  server = listening;
  await new Promise<void>((resolve) => listening.listen(0, '127.0.0.1', resolve));
  const origin = `http://127.0.0.1:${(listening.address() as AddressInfo).port}`;
  const post = async (incident: Incident, path = '/', more: Partial<AlertMessage> = {}) => {
    await postWebhook(incidentMessage(incident, { by, recipient: origin + path, attributes, ...more }));
    return requests.at(-1)!;
  };
  return { post, requests };
}

test('a webhook keeps the fields of events and adds the incident', async () => {
  const { post } = await receiver('webhook');
  const { id, code, severity, summary, cause, help, resources } = OPEN;
  const common = { id, code, severity, summary, cause, help, runbook: RUNBOOK, resources, since: SINCE };
  const time = '1970-01-01T00:00:00.000Z';
  expect((await post(OPEN)).body).toEqual({
    text: '[shop] CRITICAL: app is not running',
    cluster: 'shop',
    member: 'n1',
    events: [{ id: 'i4k7m2p-opened', kind: 'incident', time, node: 'n1', text: summary }],
    incident: { ...common, status: 'open', nodes: ['n1'] },
  });
  expect((await post(RESOLVED)).body).toMatchObject({
    text: '[shop] RESOLVED after 3 min 20 s: app is not running',
    incident: { ...common, status: 'resolved', nodes: ['n1', 'n2'], resolved: UNTIL, durationSeconds: 200 },
  });
});

test('the runbook of a webhook is null if the code has none', async () => {
  const { post } = await receiver('webhook');
  expect((await post({ ...OPEN, code: 'CLOCK_SKEW' })).body).toMatchObject({ incident: { runbook: null } });
});

test('the body of a webhook for events has no trace of incidents', async () => {
  const { post } = await receiver('webhook');
  const events = [{ id: '1', kind: 'node', atMs: 0, node: 'n2', text: 'lost', fields: { desc: 'lost' } }];
  expect((await post(OPEN, '/', { events })).raw).toBe(
    '{"text":"shop: lost","cluster":"shop","member":"n1","events":[{"id":"1","kind":"node",' +
      '"time":"1970-01-01T00:00:00.000Z","node":"n2","text":"lost","desc":"lost"}]}',
  );
  await expect(post(OPEN, '/', { events, by: 'slack' })).rejects.toThrow('slack sends only incidents');
});

interface SlackBody {
  readonly text: string;
  readonly blocks: readonly { readonly text: { readonly type: string; readonly text: string } }[];
}

test("Slack receives an agent's text only as plain text or within code", async () => {
  const { post } = await receiver<SlackBody>('slack');
  const markup = '<!channel> `\n```\n@all [a](http://x)';
  const { body, raw } = await post({ ...RESOLVED, summary: markup, cause: markup });
  expect(raw).not.toMatch(/[<>]/);
  expect(body.text).toMatch(/^`\[shop\] RESOLVED after 3 min 20 s: [^`\n]+`\n```\nCause: [^`]+\n```$/);
  expect(body.blocks.map((block) => block.text.type)).toEqual(['plain_text', 'plain_text', 'plain_text']);
  expect(body.blocks[0]?.text.text).toBe('[shop] RESOLVED after 3 min 20 s');
});

test("a huge incident stays within Slack's limits and keeps the command for its details", async () => {
  const { post } = await receiver<SlackBody>('slack');
  const { body } = await post(HUGE, '/', { cluster: 'c'.repeat(200) });
  const texts = body.blocks.map((block) => block.text.text);
  expect(texts[0]?.length).toBeLessThanOrEqual(150);
  expect(Math.max(...texts.map(({ length }) => length))).toBeLessThanOrEqual(3000);
  expect(body.text.length).toBeLessThanOrEqual(4000);
  expect(texts[2]).toContain('holdfast history incident i4k7m2p');
  expect([body.text, ...texts].join()).not.toMatch(/\p{Cs}|&(?!amp;|lt;)/u);
});

test('PagerDuty receives a trigger and a resolve with the same key from different nodes', async () => {
  const { post } = await receiver('pagerduty', { token: 'R0UTINGKEY\n' });
  const keys = { routing_key: 'R0UTINGKEY', dedup_key: 'holdfast-u-1-i4k7m2p' };
  expect(await post(OPEN, '/v2/enqueue')).toMatchObject({
    url: '/v2/enqueue',
    authorization: undefined,
    body: {
      ...keys,
      event_action: 'trigger',
      payload: {
        summary: '[shop] CRITICAL: app is not running',
        source: 'shop',
        severity: 'critical',
        timestamp: SINCE,
        class: 'RESOURCE_DOWN',
        custom_details: { cause: OPEN.cause, help: OPEN.help, resources: 'app', runbook: RUNBOOK },
      },
    },
  });
  expect((await post(RESOLVED, '/', { member: 'n2' })).body).toEqual({ ...keys, event_action: 'resolve' });
});

test("a huge incident stays within PagerDuty's limits", async () => {
  const { post } = await receiver<{ payload: { summary: string } }>('pagerduty', { token: 'R0UTINGKEY' });
  const { body, raw } = await post(HUGE);
  expect(body.payload.summary.length).toBeLessThanOrEqual(1024);
  expect(Buffer.byteLength(raw)).toBeLessThan(512_000);
});

test('the routing key is required, and is removed from an error that quotes it', async () => {
  const { post, requests } = await receiver('pagerduty', { token: 'R0UTINGKEY' });
  await expect(post(OPEN, '/', { attributes: {} })).rejects.toThrow('"token" must be set');
  expect(requests).toEqual([]);
  await expect(post(OPEN, '/refuse')).rejects.toThrow('400 {"routing_key":"...","dedup_key"');
});

test.each([
  ['', '/api/v2/alerts'],
  ['/prefix/?tenant=1', '/prefix/api/v2/alerts?tenant=1'],
  ['/prefix/api/v2/alerts/', '/prefix/api/v2/alerts'],
])('the path "%s" of an Alertmanager becomes %s', async (path, url) => {
  const { post, requests } = await receiver('alertmanager', { token: 't0' });
  await post(OPEN, path);
  expect(requests).toMatchObject([{ url, authorization: 'Bearer t0' }]);
});

test('Alertmanager receives constant labels, and an end that never precedes the start', async () => {
  const { post } = await receiver<{ endsAt: string }[]>('alertmanager');
  const labels = { alertname: 'HoldfastResourceDown', severity: 'critical', cluster: 'shop' };
  const common = { labels: { ...labels, incident: OPEN.id }, startsAt: SINCE };
  const { body } = await post(OPEN);
  const annotations = { summary: OPEN.summary, nodes: 'n1', runbook: RUNBOOK };
  expect(body).toMatchObject([{ ...common, annotations }]);
  expect(Date.parse(body[0]!.endsAt) - Date.now()).toBeGreaterThan(29 * 24 * 3_600_000);
  expect((await post(RESOLVED, '/', { member: 'n2' })).body).toEqual([
    { ...common, endsAt: UNTIL, annotations: expect.objectContaining({ nodes: 'n1, n2', member: 'n2' }) },
  ]);
  const early = { ...OPEN, resolvedMs: OPEN.sinceMs - 1 };
  expect((await post(early)).body).toMatchObject([{ startsAt: SINCE, endsAt: SINCE }]);
});
