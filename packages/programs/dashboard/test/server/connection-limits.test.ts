import { createServer } from 'node:http';
import { type AddressInfo, connect, createServer as createTcpServer } from 'node:net';
import { expect, it } from 'vitest';
import { limitConnections } from '../../src/server/connection-limits.ts';

it('disconnects a client that never completes its request, even if connections are handed to the server', async () => {
  const server = createServer({ connectionsCheckingInterval: 100 });
  limitConnections(server, { headersTimeout: 300, requestTimeout: 300 });
  const gate = createTcpServer((socket) => server.emit('connection', socket));
  await new Promise<void>((resolve) => gate.listen(0, '127.0.0.1', resolve));
  const client = connect((gate.address() as AddressInfo).port, '127.0.0.1').resume();
  client.write('GET / HTTP/1.1\r\n');
  await new Promise((resolve) => client.once('close', resolve));
  gate.close();
  expect(client.bytesRead).toBeGreaterThan(0);
}, 20_000);
