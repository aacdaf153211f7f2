import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { ServerResponse } from 'node:http';
import { type AddressInfo, connect, createServer, type NetConnectOpts } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { ControlClient } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import { afterEach, expect, test, vi } from 'vitest';
import { BalancerListener } from '../../../../monitoring/health-checks/src/balancer-listener.ts';
import { MetricsListener } from '../../../../monitoring/metrics/src/metrics-listener.ts';
import { ControlServer, type ControlServerOptions } from '../../src/control/control-server.ts';
import { WatchStreams } from '../../src/control/watch-streams.ts';

const host = '127.0.0.1';
const cleanups: (() => unknown)[] = [];

afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
  vi.restoreAllMocks();
});

async function listenOnTcp(
  Listener: typeof MetricsListener | typeof BalancerListener,
): Promise<NetConnectOpts> {
  const placeholder = createServer().listen(0, host);
  await once(placeholder, 'listening');
  const { port } = placeholder.address() as AddressInfo;
  await once(placeholder.close(), 'close');
  await new Promise<void>((resolve) => {
    const logger = { log: () => resolve() };
    const listener = new Listener({
      host,
      port,
      logger,
      name: 'n1',
      text: async () => 'up 1',
      view: async () => null,
    });
    cleanups.push(() => listener.stop());
    listener.start();
  });
  return { host, port };
}

async function listenOnSocket(options: Partial<ControlServerOptions> = {}): Promise<{ path: string }> {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-paced-'));
  const path = join(directory, 'socket');
  const answer = async () => ({ ok: true, value: null }) as const;
  const watch = new WatchStreams({ status: answer, wallMs: Date.now });
  const handlers = { 'GET /metrics': answer, 'POST /v1/preview': answer };
  const server = new ControlServer({
    socketPath: path,
    handlers,
    watch,
    logger: { log: () => undefined },
    ...options,
  });
  await server.start();
  cleanups.push(
    () => rmSync(directory, { recursive: true }),
    () => server.stop(),
  );
  return { path };
}

test.each([
  ['the metrics port', () => listenOnTcp(MetricsListener)],
  ['the load balancer port', () => listenOnTcp(BalancerListener)],
  ['the control socket', () => listenOnSocket()],
])('%s serves all pipelined requests, a few in each turn of the event loop', async (_name, listen) => {
  const address = await listen();
  const answers = vi.spyOn(ServerResponse.prototype, 'writeHead');
  const [connections, requests] = [4, 300];
  for (let count = 0; count < connections; count++) {
    const socket = connect(address).resume();
    cleanups.push(() => socket.destroy());
    socket.write('GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n'.repeat(requests));
  }
  let maxInOneTurn = 0;
  for (let seen = 0; seen < connections * requests; seen = answers.mock.calls.length) {
    await setImmediate();
    maxInOneTurn = Math.max(maxInOneTurn, answers.mock.calls.length - seen);
  }
  expect(maxInOneTurn).toBeLessThanOrEqual(connections);
});

test('a body with too many JSON values is refused before it is parsed', async () => {
  const body = (count: number) => Array.from({ length: count }, () => ({}));
  const denied = () =>
    Promise.reject(new HoldfastError('ACCESS_DENIED', { user: 'alice', problem: 'send that' }));
  const restricted = new ControlClient({ socketPath: (await listenOnSocket({ maySendLarge: denied })).path });
  await expect(restricted.preview(body(20_000))).rejects.toMatchObject({ code: 'ACCESS_DENIED' });
  await expect(restricted.preview(['{},"'.repeat(100_000)])).resolves.toBeNull();
  const free = new ControlClient({ socketPath: (await listenOnSocket()).path });
  await expect(free.preview(body(20_000))).resolves.toBeNull();
  await expect(free.preview(body(200_000))).rejects.toMatchObject({ code: 'REQUEST_TOO_LARGE' });
});
