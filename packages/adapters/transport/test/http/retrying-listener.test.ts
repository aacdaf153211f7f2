import { createServer } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { afterEach, expect, test, vi } from 'vitest';
import { RetryingListener } from '../../src/http/retrying-listener.ts';

const server = createServer();
afterEach(() => void server.close());

test('an accept error does not make the server listen twice, which would crash the daemon', async () => {
  const listen = vi.spyOn(server, 'listen');
  const listening = new Promise((resolve) => server.once('listening', resolve));
  const address = new RetryingListener({
    host: '127.0.0.1',
    port: 0,
    server,
    subject: 'test',
    logger: { log: () => undefined },
    retryMs: 10,
  });
  address.start();
  await listening;
  server.emit('error', new Error('accept ENFILE'));
  await setTimeout(50);
  address.stop();
  expect(listen).toHaveBeenCalledTimes(1);
});
