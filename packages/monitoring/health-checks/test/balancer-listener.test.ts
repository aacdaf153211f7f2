// @module-tag system

import { once } from 'node:events';
import { createServer, type IncomingMessage, request } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { setImmediate } from 'node:timers/promises';
import type { StatusReport } from '@holdfast/protocol';
import { afterEach, expect, test } from 'vitest';
import { BalancerListener } from '../src/balancer-listener.ts';

const host = '127.0.0.1';
let listener: BalancerListener | undefined;
let standby = false;

afterEach(async () => {
  await listener?.stop();
  standby = false;
});

async function listen(): Promise<number> {
  const probe = createServer();
  await new Promise<void>((resolve) => probe.listen(0, host, resolve));
  const { port } = probe.address() as AddressInfo;
  await new Promise((resolve) => probe.close(resolve));
  const copies = [{ id: 'db', node: 'n1', role: 'Promoted', failed: false }];
  const view = async () => ({
    status: {
      answeredBy: 'n1',
      nodes: [{ name: 'n1', state: 'online', standby, maintenance: false }],
      resources: [{ id: 'db', parents: [], managed: true, disabled: false, nodes: ['n1'], copies }],
    } as unknown as StatusReport,
    replicationOf: () => undefined,
  });
  await new Promise<void>((resolve) => {
    const log = ({ event }: { event: string }) => (event === 'balancers-listening' ? resolve() : undefined);
    listener = new BalancerListener({ host, port, view, logger: { log } });
    listener.start();
  });
  return port;
}

/** Sends an HAProxy agent check and returns the response, which extends to the end of the connection. */
function agentCheck(port: number, question: string): Promise<string> {
  const socket = connect(port, host);
  if (question !== '') socket.write(question);
  return text(socket);
}

test('one port serves both HTTP requests and agent checks', async () => {
  const port = await listen();
  // Avoid fetch: its first call compiles its parser after connecting, which may look like a silent agent check.
  const ask = async (path: string, method = 'GET') => {
    const [response] = (await once(request({ host, port, path, method }).end(), 'response')) as [
      IncomingMessage,
    ];
    return response.resume().statusCode;
  };
  expect(
    await Promise.all([ask('/primary'), ask('/primary', 'OPTIONS'), ask('/replica'), ask('/x')]),
  ).toEqual([200, 200, 503, 404]);
  expect(await ask('/primary', 'DELETE')).toBe(404);
  expect(await agentCheck(port, 'db/primary\n')).toBe('ready up\n');
  expect(await agentCheck(port, 'db/replica\n')).toBe('down #db is promoted\n');
});

test('a client that sends nothing gets the state of the node, including standby', async () => {
  const port = await listen();
  expect(await agentCheck(port, '')).toBe('ready up\n');
  standby = true;
  await new Promise((resolve) => setTimeout(resolve, 150));
  expect(await agentCheck(port, '')).toBe('drain up #standby\n');
});

test('a request that arrives during an event loop stall is not mistaken for a silent client', async () => {
  const port = await listen();
  const socket = connect(port, host);
  await once(socket, 'connect');
  // Yield, so that the listener accepts the connection and starts its timer.
  for (let turn = 0; turn < 3; turn++) await setImmediate();
  socket.write('db/replica\n');
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300);
  expect(await text(socket)).toBe('down #db is promoted\n');
});

test('invalid input closes only its own connection', async () => {
  const port = await listen();
  for (const bytes of ['\u0000\u0001\u0002\n', 'GET \r\n\r\n', `${'x'.repeat(5000)}\n`])
    await agentCheck(port, bytes);
  expect(await agentCheck(port, 'db\n')).toBe('ready up\n');
});

test('clients that hold many connections do not lock out a load balancer', async () => {
  const port = await listen();
  const hogs = Array.from({ length: 300 }, () => connect(port, host).on('error', () => undefined));
  for (const hog of hogs) hog.write('GET /primary HTTP/1.1\r\nhost: x\r\n\r\n');
  await Promise.all(
    hogs.map((hog) => new Promise((resolve) => hog.once('data', resolve).once('close', resolve))),
  );
  expect(await agentCheck(port, 'db/primary\n')).toBe('ready up\n');
  for (const hog of hogs) hog.destroy();
});

test('a client that never finishes its request is disconnected after a few seconds', async () => {
  const socket = connect(await listen(), host);
  socket.write('GET /primary HTTP/1.1\r\n');
  const dripping = setInterval(() => socket.write('a: b\r\n'), 200);
  socket.on('error', () => undefined).resume();
  await new Promise((resolve) => socket.once('close', resolve));
  clearInterval(dripping);
}, 25_000);
