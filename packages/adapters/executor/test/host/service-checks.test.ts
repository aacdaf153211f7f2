import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { checkHttp, invalidCheckIn } from '../../src/host/index.ts';

const TIMEOUT_MS = 20_000;

async function portOf(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

/** Checks a server that answers each request with this text, and then closes the connection. */
async function checkAnswer(answer: string, credentials = ''): Promise<string | undefined> {
  const server = createServer((socket) =>
    socket.on('error', () => {}).once('data', () => socket.end(answer)),
  );
  return checkHttp(new URL(`http://${credentials}127.0.0.1:${await portOf(server)}/health`), TIMEOUT_MS);
}

const EARLY_HINTS = 'HTTP/1.1 103 Early Hints\r\nLink: </a.css>; rel=preload\r\n\r\n';

test.each([
  ['early hints before its status', `${EARLY_HINTS}HTTP/1.1 200 OK\r\n\r\n`],
  ['line ends without a carriage return', 'HTTP/1.0 200 OK\nContent-Type: text/plain\n\nok\n'],
  ['no headers', 'HTTP/1.1 200 OK\r\n\r\n'],
  ['long headers', `HTTP/1.1 200 OK\r\nContent-Security-Policy: ${'x'.repeat(40_000)}\r\n\r\n`],
])('a server that sends %s is healthy', async (_, answer) => {
  expect(await checkAnswer(answer)).toBeUndefined();
});

test.each([
  [`${EARLY_HINTS}HTTP/1.1 503 Busy\r\n\r\n`, 'returned status 503'],
  ['', 'closed the connection without a complete response'],
  ['SSH-2.0-OpenSSH_9.2\r\n'.repeat(4), 'did not return an HTTP response: Expected HTTP/.*'],
  ['HTTP/1.1 200 OK\r\nContent-Length: x\r\n\r\n', 'did not return an HTTP response: .*Content-Length'],
])('the answer %j is a problem that does not show the password', async (answer, problem) => {
  const url = String.raw`http://127\.0\.0\.1:\d+/health`;
  expect(await checkAnswer(answer, 'me:tulip@')).toMatch(new RegExp(`^${url} ${problem}$`));
});

test.each(['50%off', '50%25off'])('the password %s in a URL is sent', async (password) => {
  const server = createHttpServer(({ headers }, response) =>
    response.writeHead(headers.authorization === `Basic ${btoa('me:50%off')}` ? 200 : 401).end(),
  );
  const url = new URL(`http://me:${password}@127.0.0.1:${await portOf(server)}/`);
  expect(await checkHttp(url, TIMEOUT_MS)).toBeUndefined();
});

test('a server with a self-signed certificate for another name is healthy', async () => {
  const request = 'req -x509 -newkey ed25519 -nodes -subj /CN=shop.example -keyout -'.split(' ');
  const pem = execFileSync('openssl', request, { stdio: 'pipe' });
  const server = createHttpsServer({ key: pem, cert: pem }, (_, response) => response.end());
  const url = `https://127.0.0.1:${await portOf(server)}/`;
  expect(invalidCheckIn({ ready_http: url })).toBeUndefined();
  expect(await checkHttp(new URL(url), TIMEOUT_MS)).toBeUndefined();
});

test('a server can send its body after its headers', async () => {
  const { promise: isSent, resolve } = Promise.withResolvers<boolean>();
  const server = createHttpServer((_, response) => {
    response.on('close', () => resolve(response.writableFinished)).flushHeaders();
    setTimeout(() => response.end('ok'), 50);
  });
  expect(await checkHttp(new URL(`http://127.0.0.1:${await portOf(server)}/`), TIMEOUT_MS)).toBeUndefined();
  expect(await isSent).toBe(true);
});

test.each([TIMEOUT_MS, 400])('a server with an endless body is healthy within %d ms', async (timeoutMs) => {
  const server = createHttpServer((_, response) => response.write('event'));
  expect(await checkHttp(new URL(`http://127.0.0.1:${await portOf(server)}/`), timeoutMs)).toBeUndefined();
});
