import { createServer, type IncomingHttpHeaders, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { afterEach, expect, test } from 'vitest';
import { postWebhook } from '../src/program/webhook.ts';

interface Received {
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: unknown;
}

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

/** Starts an HTTP server that records its requests. */
async function receiver(
  respond: (url: string, response: ServerResponse) => void = (_, response) => void response.end(),
  address = { host: '127.0.0.1', port: 0 },
) {
  const requests: Received[] = [];
  const server = createServer(async (request, response) => {
    const { url = '', headers } = request;
    requests.push({ url, headers, body: await json(request) });
    respond(url, response);
  });
  servers.push(server);
  await new Promise<void>((resolve, reject) => server.once('error', reject).listen(address, resolve));
  return { host: `${address.host}:${(server.address() as AddressInfo).port}`, requests };
}

const TEXT = '<!channel> a & b <http://x|y>';

function post(recipient: string, attributes: Readonly<Record<string, string>> = {}): Promise<void> {
  const event = { id: 'n1-1', kind: 'node', atMs: 0, node: 'n2', text: TEXT, fields: { desc: TEXT } };
  const sender = { cluster: 'shop', member: 'n1' };
  return postWebhook({ by: 'webhook', recipient, attributes, ...sender, events: [event] });
}

const basic = (login: string) => `Basic ${Buffer.from(login).toString('base64')}`;

test('the text is escaped for Slack, and the events are not', async () => {
  const { host, requests } = await receiver();
  await post(`http://${host}/`);
  expect(requests[0]?.body).toMatchObject({
    text: 'shop: &lt;!channel&gt; a &amp; b &lt;http://x|y&gt;',
    events: [{ text: TEXT, desc: TEXT }],
  });
});

test('a login in the URL is sent as basic authentication', async () => {
  const { host, requests } = await receiver();
  await post(`http://ann:p%2Fw@100%@${host}/hook`);
  expect(requests).toMatchObject([{ url: '/hook', headers: { authorization: basic('ann:p/w@100%') } }]);
  await expect(post(`http://ann:pw@${host}/`, { token: 't0' })).rejects.toThrow('"token" cannot be used');
});

test('a port that browsers block is allowed', async () => {
  // The port is fixed, so the address depends on the process.
  const own = `127.${(process.pid >> 8) & 0xff}.${process.pid & 0xff}.2`;
  const { host, requests } = await receiver(undefined, { host: own, port: 10080 });
  await post(`http://${host}/`);
  expect(requests).toHaveLength(1);
});

test('307 and 308 are followed, with credentials only within the origin', async () => {
  const other = await receiver();
  const first = await receiver((url, response) => {
    if (url === '/old') response.writeHead(308, { location: '/new' }).end();
    else response.writeHead(307, { location: `http://${other.host}/last` }).end();
  });
  await post(`http://${first.host}/old`, { token: 't0' });
  const requests = [...first.requests, ...other.requests];
  expect(requests.map(({ url, headers }) => [url, headers.authorization])).toEqual([
    ['/old', 'Bearer t0'],
    ['/new', 'Bearer t0'],
    ['/last', undefined],
  ]);
  expect(other.requests[0]?.body).toEqual(first.requests[0]?.body);
});

test('a redirect loop and a redirect that would lose the body are failures', async () => {
  const { host, requests } = await receiver((url, response) => {
    response.writeHead(url === '/loop' ? 307 : 302, { location: '/loop' }).end();
  });
  await expect(post(`http://${host}/moved`)).rejects.toThrow('302 redirect not followed');
  expect(requests).toHaveLength(1);
  await expect(post(`http://${host}/loop`)).rejects.toThrow('more than 5 times');
  expect(requests).toHaveLength(7);
});

test('a proxy receives a request for an http:// URL in absolute form', async () => {
  const target = await receiver();
  const proxy = await receiver();
  await post(`http://ann:pw@${target.host}/x`, { proxy: `http://bob:pw2@${proxy.host}` });
  const headers = { authorization: basic('ann:pw'), 'proxy-authorization': basic('bob:pw2') };
  expect(proxy.requests).toMatchObject([{ url: `http://${target.host}/x`, headers }]);
  await expect(post(`http://${target.host}/x`, { proxy: proxy.host })).rejects.toThrow('the proxy is not');
  expect(target.requests).toEqual([]);
});

test('an error contains neither the password nor the path, even if the server repeats them', async () => {
  const { host } = await receiver((url, response) => {
    response.writeHead(404).end(`Cannot POST ${url}: no hook T0PSECRET for hunter2`);
  });
  await expect(post(`http://ann:hunter2@${host}/api/T0PSECRET`)).rejects.toThrow(
    /^404 Cannot POST \.\.\.: no hook \.\.\. for \.\.\.$/,
  );
  await expect(post(`http://ann:hunter/2@${host}/T0PSECRET`)).rejects.toThrow(
    /^the recipient is not a valid http:\/\/ or https:\/\/ URL$/,
  );
});

test.each([
  [400, {}, { isInvalid: true }],
  [503, {}, { isUnavailable: true }],
  [429, { 'retry-after': '7' }, { retryAfterMs: 7000 }],
  [
    503,
    { date: 'Wed, 21 Oct 2015 07:28:00 GMT', 'retry-after': 'Wed, 21 Oct 2015 07:28:20 GMT' },
    { retryAfterMs: 20_000 },
  ],
])('the status %i with the headers %j tells the queue how to continue', async (status, headers, refusal) => {
  const { host } = await receiver((_, response) => void response.writeHead(status, headers).end());
  await expect(post(`http://${host}/`)).rejects.toMatchObject({ refusal });
});
