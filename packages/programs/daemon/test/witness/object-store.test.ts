// @module-tag system

import { createServer, type IncomingMessage, type Server } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { WitnessRequest } from '@holdfast/node';
import { afterEach, describe, expect, it } from 'vitest';
import { ObjectStore } from '../../src/witness/object-store.ts';
import { readStoreAddress } from '../../src/witness/object-store-address.ts';
import { SelfSignedCertificate } from '../self-signed-certificate.ts';

type StoreBehaviour =
  | 'honest'
  | 'ignores the condition'
  | 'checks first and writes later'
  | 'refuses'
  | 'talks nonsense'
  | 'hangs up'
  | 'keeps no connection'
  | 'has no bucket'
  | 'shows no list'
  | 'an hour ahead';

const HOUR_MS = 3_600_000;

let server: Server | undefined;

/** Starts a fake object store on the loopback address with the given behaviour. */
async function openStore(
  behaviour: StoreBehaviour,
): Promise<{ store: string; objects: Map<string, string> }> {
  const objects = new Map<string, string>();
  const served = new WeakSet<object>();
  server = createServer(async (request, response) => {
    const chunks: Buffer[] = [];
    for await (const chunk of request) chunks.push(chunk as Buffer);
    const path = request.url ?? '';
    const known = objects.get(path);
    const answer = (status: number, text = '') => response.writeHead(status).end(text);
    const wallMs = Date.now() + (behaviour === 'an hour ahead' ? HOUR_MS : 0);
    response.setHeader('date', new Date(wallMs).toUTCString());
    const isKept = served.has(request.socket);
    served.add(request.socket);
    if (behaviour === 'hangs up' || (behaviour === 'keeps no connection' && isKept)) request.socket.destroy();
    else if (Math.abs(signedAtMs(request) - wallMs) > HOUR_MS / 4)
      answer(403, '<Error><Code>RequestTimeTooSkewed</Code></Error>');
    else if (behaviour === 'has no bucket') answer(404, '<Error><Code>NoSuchBucket</Code></Error>');
    else if (behaviour === 'shows no list' && request.method === 'GET' && known === undefined)
      answer(403, '<Error><Code>AccessDenied</Code></Error>');
    else if (behaviour === 'refuses') answer(403, '<Error><Code>AccessDenied</Code></Error>');
    else if (behaviour === 'talks nonsense') answer(200, 'welcome to the hotel');
    else if (request.method === 'DELETE') answer(objects.delete(path) ? 204 : 404);
    else if (request.method === 'GET') answer(known === undefined ? 404 : 200, known);
    else if (
      known !== undefined &&
      behaviour !== 'ignores the condition' &&
      request.headers['if-none-match'] === '*'
    )
      answer(412);
    else {
      if (behaviour === 'checks first and writes later') await letOthersArrive();
      objects.set(path, Buffer.concat(chunks).toString());
      answer(200);
    }
  });
  await new Promise<void>((resolve) => server?.listen(0, '127.0.0.1', resolve));
  return { store: `http://127.0.0.1:${(server.address() as AddressInfo).port}/bucket/folder`, objects };
}

/** Waits for concurrent requests. A timer alone is not enough, because after a stall timers fire before I/O is read. */
async function letOthersArrive(): Promise<void> {
  await new Promise((resolve) => setTimeout(resolve, 100));
  for (let turn = 0; turn < 20; turn++) await new Promise((resolve) => setImmediate(resolve));
}

/** Returns the time of a request's signature, from a header such as `20261224T114500Z`. */
function signedAtMs({ headers }: IncomingMessage): number {
  const parts = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z$/.exec(String(headers['x-amz-date'])) ?? [];
  const [, year, month, day, hour, minute, second] = parts;
  return Date.parse(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`);
}

afterEach(() => {
  server?.closeAllConnections();
  server?.close();
});

const settings = { keyId: 'key', secret: 'secret' };
const send = (member: string, action: WitnessRequest['action'], store: string) =>
  new ObjectStore(member).ask({ action, object: { store, name: 'cluster/3-7' }, settings });
const sendMarked = (member: string, action: WitnessRequest['action'], store: string) =>
  new ObjectStore(member).ask({
    action,
    object: { store, name: 'cluster/3-7', voters: ['n1', 'n2'] },
    settings,
  });

describe('a witness object with markers', () => {
  const CLAIM = '/bucket/folder/cluster/3-7';

  it.each(['honest', 'shows no list'] as const)('is won by the first claimant (%s)', async (behaviour) => {
    const { store, objects } = await openStore(behaviour);
    expect(await sendMarked('n1', 'prepare', store)).toEqual({});
    expect(await sendMarked('n2', 'look', store)).toEqual({});
    for (const member of ['n1', 'n2', 'n1'])
      expect(await sendMarked(member, 'create', store)).toEqual({ owner: 'n1' });
    expect([...objects.keys()].sort()).toEqual([CLAIM, `${CLAIM}.n1`, `${CLAIM}.n2`]);
  });

  it.each([[['']], [['', '.n1']], [['', '.n1', '.n2']]])(
    'cannot be won by the other node after %j is deleted',
    async (suffixes) => {
      const { store, objects } = await openStore('honest');
      await sendMarked('n1', 'prepare', store);
      await sendMarked('n1', 'create', store);
      for (const suffix of suffixes) objects.delete(`${CLAIM}${suffix}`);
      for (let attempt = 0; attempt < 2; attempt++)
        expect((await sendMarked('n2', 'create', store)).owner).not.toBe('n2');
    },
  );

  it('is rewritten by its winner after the object store is restored from a backup', async () => {
    const { store, objects } = await openStore('honest');
    await sendMarked('n1', 'prepare', store);
    const backup = [...objects];
    await sendMarked('n1', 'create', store);
    expect(await sendMarked('n1', 'keep', store)).toEqual({ owner: 'n1' });
    objects.clear();
    for (const [name, body] of backup) objects.set(name, body);
    expect(await sendMarked('n1', 'keep', store)).toEqual({ owner: 'n1', vanished: true });
    expect(await sendMarked('n2', 'create', store)).toEqual({ owner: 'n1' });
  });

  it('is reported as vanished if it is deleted before any tie', async () => {
    const { store, objects } = await openStore('honest');
    await sendMarked('n1', 'prepare', store);
    objects.clear();
    expect(await sendMarked('n1', 'look', store)).toEqual({ vanished: true });
  });

  it('has at most one winner in a non-atomic object store, which fails the health check', async () => {
    const { store, objects } = await openStore('checks first and writes later');
    expect(await sendMarked('n1', 'try', store)).toEqual({
      problem: expect.stringContaining('not atomic'),
      unsafe: true,
    });
    expect(objects.size).toBe(0);
    await sendMarked('n1', 'prepare', store);
    const won = await Promise.all(
      ['n1', 'n2'].map(async (name) => (await sendMarked(name, 'create', store)).owner === name),
    );
    expect(won).not.toEqual([true, true]);
  });
});

describe('the object store', () => {
  it("awards an object to the node that creates it first, even across that node's restarts", async () => {
    const { store, objects } = await openStore('honest');
    expect(await send('n2', 'look', store)).toEqual({});
    expect(await send('n1', 'create', store)).toEqual({ owner: 'n1' });
    expect(await send('n2', 'create', store)).toEqual({ owner: 'n1' });
    expect(await send('n1', 'create', store)).toEqual({ owner: 'n1' });
    expect(await send('n2', 'look', store)).toEqual({ owner: 'n1' });
    expect([...objects.keys()]).toEqual(['/bucket/folder/cluster/3-7']);
  });

  it('is left without objects after a health check', async () => {
    const { store, objects } = await openStore('honest');
    expect(await send('n1', 'try', store)).toEqual({});
    expect(objects.size).toBe(0);
  });

  it('is not trusted if it ignores If-None-Match', async () => {
    const { store } = await openStore('ignores the condition');
    const problem = 'the object store ignores If-None-Match and overwrites existing objects';
    expect(await send('n1', 'try', store)).toEqual({ problem, unsafe: true });
    expect(await send('n1', 'create', store)).toEqual({ problem });
  });

  it('reports why a request failed', async () => {
    const { store } = await openStore('refuses');
    expect(await send('n1', 'create', store)).toEqual({
      problem: 'the server returned HTTP 403 AccessDenied',
    });
    expect(await send('n1', 'look', store)).toEqual({ problem: 'the server returned HTTP 403 AccessDenied' });
    expect(await send('n1', 'look', 'bucket')).toEqual({
      problem: expect.stringContaining('invalid address "bucket": expected s3://'),
    });
  });

  it('is not trusted if it does not respond', async () => {
    const { store } = await openStore('hangs up');
    expect(await send('n1', 'look', store)).toEqual({ problem: expect.stringMatching(/./) });
  });

  it('reports an untrusted certificate and a server without TLS as distinct problems', async () => {
    const certificate = new SelfSignedCertificate();
    const secure = createSecureServer(certificate.pair, (_, response) => void response.writeHead(404).end());
    await new Promise<void>((resolve) => secure.listen(0, '127.0.0.1', resolve));
    const { port } = secure.address() as AddressInfo;
    const problem = 'the TLS certificate is not signed by a CA that this node trusts';
    expect(await send('n1', 'look', `https://127.0.0.1:${port}/shop`)).toEqual({ problem });
    secure.closeAllConnections();
    secure.close();
    certificate.remove();
    const { store } = await openStore('honest');
    const tlsProblem = 'the TLS connection failed (wrong version number)';
    expect(await send('n1', 'look', store.replace('http:', 'https:'))).toEqual({ problem: tlsProblem });
  });

  it('reports a missing bucket as an error, not as a missing object', async () => {
    const { store } = await openStore('has no bucket');
    const problem = 'the server returned HTTP 404 NoSuchBucket';
    for (const action of ['look', 'try', 'create'] as const)
      expect(await send('n1', action, store)).toEqual({ problem });
  });

  it('may close a kept-alive connection while the next request is in flight', async () => {
    const { store, objects } = await openStore('keeps no connection');
    expect(await send('n1', 'try', store)).toEqual({});
    expect(objects.size).toBe(0);
    expect(await send('n1', 'create', store)).toEqual({ owner: 'n1' });
  });

  it('works without permission to list the bucket', async () => {
    const { store, objects } = await openStore('shows no list');
    expect(await send('n1', 'look', store)).toEqual({});
    expect(objects.size).toBe(0);
    expect(await send('n1', 'create', store)).toEqual({ owner: 'n1' });
    expect(await send('n2', 'look', store)).toEqual({ owner: 'n1' });
  });

  it('works despite clock skew', async () => {
    const { store } = await openStore('an hour ahead');
    for (const action of ['look', 'try'] as const) expect(await send('n1', action, store)).toEqual({});
    expect(await send('n1', 'create', store)).toEqual({ owner: 'n1' });
  });

  it('is not trusted if the response comes from something else, such as a captive portal', async () => {
    const { store } = await openStore('talks nonsense');
    expect(await send('n1', 'create', store)).toHaveProperty('problem');
    expect(await send('n1', 'look', store)).toHaveProperty('problem');
  });
});

it.each([
  ['s3://shop/ha?region=eu-central-1', 'https://shop.s3.eu-central-1.amazonaws.com/ha/', 'eu-central-1'],
  ['s3://shop', 'https://shop.s3.us-east-1.amazonaws.com/', 'us-east-1'],
  ['s3://Shop/HA', 'https://shop.s3.us-east-1.amazonaws.com/HA/', 'us-east-1'],
  ['s3://Shop.example.com/HA', 'https://s3.us-east-1.amazonaws.com/shop.example.com/HA/', 'us-east-1'],
  ['s3://shop?region=us-gov-west-1', 'https://shop.s3.us-gov-west-1.amazonaws.com/', 'us-gov-west-1'],
  ['s3://shop?region=cn-north-1', 'https://shop.s3.cn-north-1.amazonaws.com.cn/', 'cn-north-1'],
  ['s3://a.b?region=eusc-de-east-1', 'https://s3.eusc-de-east-1.amazonaws.eu/a.b/', 'eusc-de-east-1'],
  [' https://nas.example:9000/shop/ha/ ', 'https://nas.example:9000/shop/ha/', undefined],
  ['https://nas.example/shop?region=garage', 'https://nas.example/shop/', 'garage'],
])('parses the address %s', (text, folder, region) => {
  expect(readStoreAddress(text)).toEqual({ folder, region });
});

it.each(['', 'shop', 'ftp://nas/shop', 'https://user:word@nas/shop', 'https://nas/shop?sig=1'])(
  'rejects "%s" as an address',
  (text) => expect(() => readStoreAddress(text)).toThrow('expected s3://BUCKET/PREFIX'),
);
