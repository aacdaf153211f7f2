import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterEach, expect, test } from 'vitest';
import { MetricsListener } from '../src/metrics-listener.ts';

let listener: MetricsListener | undefined;
const logged: string[] = [];
const host = '127.0.0.1';

afterEach(async () => {
  await listener?.stop();
  logged.length = 0;
});

/** Listens on a free port, and returns that port with the server that occupies it. */
async function takenPort() {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, host, resolve));
  return { server, port: (server.address() as AddressInfo).port };
}

function listen(port: number, render: () => Promise<string>): Promise<void> {
  return new Promise((resolve) => {
    const log = ({ event }: { event: string }) => {
      logged.push(event);
      if (event === 'metrics-listening') resolve();
    };
    listener = new MetricsListener({ host, port, name: 'n1', text: render, logger: { log }, retryMs: 50 });
    listener.start();
  });
}

async function freePort(): Promise<number> {
  const { server, port } = await takenPort();
  await new Promise((resolve) => server.close(resolve));
  return port;
}

test('serves metrics, adds the node name on request, and serves no other path', async () => {
  const port = await freePort();
  let made = 0;
  await listen(port, async () => `a ${++made}\n`);
  const ask = async (path: string) => {
    const response = await fetch(`http://${host}:${port}${path}`);
    return [response.status, response.headers.get('content-type'), await response.text()];
  };
  const type = 'text/plain; version=0.0.4; charset=utf-8';
  expect(await ask('/metrics')).toEqual([200, type, 'a 1\n']);
  expect((await ask('/metrics?node_uname_info=1'))[2]).toMatch(
    /^a 1\n# .*\n# .*\nnode_uname_info\{nodename="n1"\} 1\n$/,
  );
  expect((await ask('/v1/status'))[0]).toBe(404);
});

test('an invalid request closes its connection without affecting the listener', async () => {
  const port = await freePort();
  await listen(port, async () => 'a 1\n');
  for (const line of ['GET // HTTP/1.0', 'GET http://[ HTTP/1.0', 'PUT /metrics HTTP/1.0', '\u0000\u0001']) {
    const socket = connect(port, host);
    socket.end(`${line}\r\n\r\n`);
    expect(await text(socket)).toMatch(/^HTTP\/1\.1 40[04]/);
  }
  expect((await fetch(`http://${host}:${port}/metrics`)).status).toBe(200);
});

test('retries an address that is in use and logs the problem only once', async () => {
  const { server, port } = await takenPort();
  const listening = listen(port, async () => 'a 1\n');
  await new Promise((resolve) => setTimeout(resolve, 200));
  server.close();
  await listening;
  expect(logged).toEqual(['metrics-unavailable', 'metrics-listening']);
});
