// @module-tag system

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer as createWebServer, type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { json, text } from 'node:stream/consumers';
import { TLSSocket } from 'node:tls';
import { fileURLToPath } from 'node:url';
import { readConfiguration } from '@holdfast/formats';
import type { ProcessRun, ProcessRunner } from '@holdfast/ports';
import type { DaemonView } from '@holdfast/protocol';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { SelfSignedCertificate } from '../../../programs/daemon/test/self-signed-certificate.ts';
import { nodeAlert } from '../src/alert-event.ts';
import { AlertSender } from '../src/alert-sender.ts';
import { alertTargets } from '../src/alert-targets.ts';
import { isSevere } from '../src/program/message.ts';

const PROGRAM = fileURLToPath(new URL('../src/program/main.ts', import.meta.url));
const servers: Server[] = [];

afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

async function listen(server: Server): Promise<number> {
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return (server.address() as AddressInfo).port;
}

const EVENT = { kind: 'node', atMs: 0, node: 'n2', fields: { desc: 'lost' } };
const EVENTS = [
  { ...EVENT, id: 'n1-1', text: 'Node n2 is now lost' },
  { ...EVENT, id: 'n1-2', text: 'Line\r\nBcc: all@example.com' },
];

/** Runs the built-in alert program as the daemon does. */
async function run(
  by: string,
  recipient: string,
  attributes: Readonly<Record<string, string>>,
  env: Readonly<Record<string, string>> = {},
) {
  const child = spawn(process.execPath, [PROGRAM], { stdio: ['pipe', 'ignore', 'pipe'], env });
  child.stdin.end(
    JSON.stringify({ by, recipient, attributes, cluster: 'shop', member: 'n1', events: EVENTS }),
  );
  const said = text(child.stderr);
  const code = await new Promise((resolve) => child.once('close', resolve));
  return { code, said: await said };
}

test('a webhook receives the events as JSON, with the bearer token', async () => {
  const requests: { headers: IncomingHttpHeaders; body: unknown }[] = [];
  const server = createWebServer(async (request, response) => {
    requests.push({ headers: request.headers, body: await json(request) });
    response.writeHead(request.url === '/gone' ? 410 : 204);
    response.end(request.url === '/gone' ? 'no such hook' : undefined);
  });
  const port = await listen(server);
  expect(await run('webhook', `http://127.0.0.1:${port}/x`, { token: 't0' })).toEqual({ code: 0, said: '' });
  expect(requests[0]?.headers.authorization).toBe('Bearer t0');
  expect(requests[0]?.body).toMatchObject({
    text: 'shop: Node n2 is now lost\nshop: Line\r\nBcc: all@example.com',
    events: [{ id: 'n1-1', kind: 'node', time: '1970-01-01T00:00:00.000Z', desc: 'lost' }, { id: 'n1-2' }],
  });
  const refused = await run('webhook', `http://127.0.0.1:${port}/gone`, {});
  expect(refused).toEqual({ code: 1, said: '410 no such hook\n' });
});

test('the addresses that a mail server refuses reach the sender of the alert', async () => {
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.on('data', (bytes) => socket.write(bytes.includes('RCPT') ? '450 later\r\n' : '250 ok\r\n'));
    socket.write('220 test\r\n');
  });
  const runner = {
    run: async ({ args = [], input }: ProcessRun) => {
      const child = spawn(process.execPath, args);
      child.stdin.end(input);
      const [stdout, stderr, [code]] = await Promise.all([
        text(child.stdout),
        text(child.stderr),
        once(child, 'exit'),
      ]);
      return { code, stdout, stderr };
    },
  } as ProcessRunner;
  const seen = { self: 'n1' } as DaemonView;
  const sender = new AlertSender({ seen, clusterName: 'shop', runner, builtInProgram: PROGRAM });
  const statement = `alert a mail attributes server=127.0.0.1:${await listen(server)} to ops@example.com`;
  const [target] = alertTargets(readConfiguration(statement).alerts);
  const refusals: unknown[] = [];
  const attempt = { addresses: undefined, onRefused: (refused: unknown) => void refusals.push(refused) };
  const problem = await sender.deliver(target!, [{ id: '1', ...nodeAlert('n2', 'lost', 0) }], attempt);
  expect(problem).toBe('ops@example.com was deferred (450 later)');
  expect(refusals).toEqual([{ deferred: ['ops@example.com'], rejected: [] }]);
});

test('a mail server receives one mail, and event text cannot inject headers', async () => {
  let received = '';
  const server = createServer((socket) => {
    socket.write('220 test\r\n');
    let isBody = false;
    socket.on('data', (bytes) => {
      received += bytes.toString();
      if (isBody && !received.endsWith('\r\n.\r\n')) return;
      const answer = isBody ? '250 taken' : /^DATA/m.test(bytes.toString()) ? '354 go on' : '250 ok';
      isBody = answer.startsWith('354');
      socket.write(`${answer}\r\n`);
    });
  });
  const port = await listen(server);
  const attributes = { server: `127.0.0.1:${port}`, from: 'cluster@example.com' };
  expect(await run('mail', 'ops@example.com', attributes)).toEqual({ code: 0, said: '' });
  expect(received).toContain('RCPT TO:<ops@example.com>');
  expect(received).toContain('Subject: [shop] Node n2 is now lost (and 1 more)\r\n');
  const headers = received.slice(
    received.indexOf('DATA'),
    received.indexOf('\r\n\r\n', received.indexOf('DATA')),
  );
  expect(headers).not.toMatch(/^Bcc/m);
  expect(received.match(/^RCPT TO/gm)).toHaveLength(1);
});

describe('a server with a certificate from a private CA', () => {
  let company: SelfSignedCertificate;
  beforeAll(() => {
    company = new SelfSignedCertificate();
  });
  afterAll(() => company.remove());

  test('receives a webhook only if the host trusts that CA', async () => {
    const port = await listen(createSecureServer(company.pair, (_, response) => response.end()));
    const url = `https://127.0.0.1:${port}/`;
    expect(await run('webhook', url, {}, { SSL_CERT_FILE: company.file })).toEqual({ code: 0, said: '' });
    const said = expect.stringMatching(/certificate; add .* trust store of this host\s*$/);
    expect(await run('webhook', url, {})).toEqual({ code: 1, said });
  });

  test('is reached through a tunnel of the proxy, and cannot redirect a webhook to http://', async () => {
    const reached: string[] = [];
    const plain = createWebServer((_, response) => response.end(() => reached.push('plain')));
    const location = `http://127.0.0.1:${await listen(plain)}/`;
    const port = await listen(
      createSecureServer(company.pair, (_, response) => response.writeHead(308, { location }).end()),
    );
    const tunnels = createWebServer().on('connect', (request: IncomingMessage, client: Socket) => {
      reached.push(request.url ?? '');
      const onwards = connect(port, '127.0.0.1', () => {
        client.write('HTTP/1.1 200 Connected\r\n\r\n');
        client.pipe(onwards).pipe(client);
      });
      for (const socket of [client, onwards]) socket.on('error', () => undefined);
    });
    const proxy = `http://127.0.0.1:${await listen(tunnels)}`;
    const trust = { SSL_CERT_FILE: company.file };
    expect(await run('webhook', `https://127.0.0.1:${port}/`, { proxy }, trust)).toEqual({
      code: 1,
      said: '308 redirect not followed: it leads from https:// to http://\n',
    });
    expect(reached).toEqual([`127.0.0.1:${port}`]);
  });

  test('receives mail over TLS, and a password only if the host trusts that CA', async () => {
    const received: string[] = [];
    /** Serves a minimal SMTP session and upgrades it to TLS on STARTTLS. */
    const serveSmtp = (socket: Socket, offers: string): void => {
      let isBody = false;
      socket.on('error', () => undefined);
      socket.on('data', (bytes) => {
        const line = bytes.toString();
        received.push(`${offers === 'STARTTLS' ? 'open' : 'encrypted'} ${line}`);
        if (/^STARTTLS/.test(line)) {
          socket.write('220 go on\r\n');
          socket.removeAllListeners('data');
          serveSmtp(new TLSSocket(socket, { ...company.pair, isServer: true }), 'AUTH PLAIN');
        } else if (/^EHLO/.test(line)) socket.write(`250-test\r\n250 ${offers}\r\n`);
        else if (/^AUTH/.test(line)) socket.write('235 welcome\r\n');
        else if (isBody && !line.endsWith('\r\n.\r\n')) return;
        else {
          isBody = /^DATA/.test(line);
          socket.write(isBody ? '354 go on\r\n' : '250 ok\r\n');
        }
      });
    };
    const port = await listen(
      createServer((socket) => {
        socket.write('220 test\r\n');
        serveSmtp(socket, 'STARTTLS');
      }),
    );
    const server = `127.0.0.1:${port}`;
    const login = { server, user: 'shop', password: 'secret' };
    expect(await run('mail', 'ops@example.com', { server })).toEqual({ code: 0, said: '' });
    expect(received.join('')).toMatch(/encrypted MAIL FROM/);
    expect(await run('mail', 'ops@example.com', login)).toEqual({
      code: 1,
      said: expect.stringMatching(/certificate/),
    });
    expect(received.join('')).not.toContain('AUTH');
    expect(await run('mail', 'ops@example.com', login, { SSL_CERT_FILE: company.file })).toEqual({
      code: 0,
      said: '',
    });
    expect(received.join('')).toMatch(/encrypted AUTH PLAIN/);
  });
});

test('failures, fencing and node loss count as bad events for the mail subject', () => {
  const ok = { task: 'start', rc: '0', target_rc: '0' };
  const events = [
    { ...EVENT, kind: 'resource', fields: ok },
    { ...EVENT, fields: { desc: 'member' } },
    { ...EVENT, kind: 'resource', fields: { ...ok, rc: '1' } },
    { ...EVENT, kind: 'fencing' },
    EVENT,
  ];
  expect(events.map((each) => isSevere({ id: 'x', text: '', ...each }))).toEqual([
    false,
    false,
    true,
    true,
    true,
  ]);
});

test('an unreachable mail server is reported with the connection error', async () => {
  const server = createServer();
  const port = await listen(server);
  servers.splice(0);
  await new Promise((resolve) => server.close(resolve));
  const { code, said } = await run('mail', 'ops@example.com', { server: `127.0.0.1:${port}` });
  expect([code, said]).toEqual([1, expect.stringContaining('ECONNREFUSED')]);
});
