// @module-tag system

import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { ControlClient } from '../src/index.ts';
import { socketRequest } from '../src/socket-request.ts';

let directory: string;
let server: Server | undefined;
let socketPath: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-client-'));
  socketPath = join(directory, 's');
});

afterEach(async () => {
  server?.closeAllConnections();
  await new Promise<void>((resolve) => (server ? server.close(() => resolve()) : resolve()));
  server = undefined;
  rmSync(directory, { recursive: true, force: true });
});

async function serve(listener: RequestListener): Promise<void> {
  server = createServer(listener);
  await new Promise<void>((resolve) => server?.listen(socketPath, resolve));
}

describe('a call', () => {
  test('without a daemon fails with NOT_CONNECTED and names the socket', async () => {
    const failure = new ControlClient({ socketPath }).status();
    await expect(failure).rejects.toMatchObject({ code: 'NOT_CONNECTED', details: { socket: socketPath } });
  });

  test('on the stale socket of a dead daemon reports that the daemon has exited', async () => {
    await serve(() => undefined);
    const dead = join(directory, 'dead');
    const { execFileSync } = await import('node:child_process');
    execFileSync('python3', [
      '-c',
      `import socket; s=socket.socket(socket.AF_UNIX); s.bind(${JSON.stringify(dead)})`,
    ]);
    const failure = new ControlClient({ socketPath: dead }).status();
    await expect(failure).rejects.toThrow(/cannot connect to the daemon/);
    await failure.catch((error) => expect(error.why).toMatch(/the daemon is not running/));
  });

  test('that gets no response fails with TIMEOUT after the given time', async () => {
    await serve(() => undefined);
    const failure = new ControlClient({ socketPath }).status({ timeoutMs: 50 });
    await expect(failure).rejects.toMatchObject({ code: 'TIMEOUT' });
  });

  test('that is overdue waits for the extended timeout, and reports that one', async () => {
    await serve((request, response) => {
      if (request.url === '/late') setTimeout(() => response.end(), 100);
    });
    const send = (path: string, totalMs: number) =>
      socketRequest({ socketPath, method: 'GET', path, timeoutMs: 20, extendTimeout: async () => totalMs });
    expect((await send('/late', 60_000)).resume().statusCode).toBe(200);
    await expect(send('/never', 80)).rejects.toMatchObject({ code: 'TIMEOUT', details: { timeoutMs: 80 } });
  });

  test('whose response stalls midway fails with TIMEOUT', async () => {
    await serve((_, response) => void response.write('{"ok":'));
    const failure = new ControlClient({ socketPath }).status({ timeoutMs: 50 });
    await expect(failure).rejects.toMatchObject({ code: 'TIMEOUT' });
  });

  test('rejects with the error that the cluster returned', async () => {
    await serve((_, response) => {
      response.end(JSON.stringify({ ok: false, error: { code: 'NO_QUORUM', message: '', details: {} } }));
    });
    await expect(new ControlClient({ socketPath }).status()).rejects.toMatchObject({
      code: 'NO_QUORUM',
      exitCode: 106,
    });
  });

  test('keeps the message of an unknown error code', async () => {
    await serve((_, response) => {
      response.end(
        JSON.stringify({ ok: false, error: { code: 'LATER', message: 'moon is full', details: {} } }),
      );
    });
    await expect(new ControlClient({ socketPath }).status()).rejects.toThrow(/LATER: moon is full/);
  });

  test('sends its body, including the origin, to the right API path', async () => {
    const seen: string[] = [];
    await serve(async (request, response) => {
      let body = '';
      for await (const chunk of request) body += chunk;
      seen.push(`${request.method} ${request.url} ${body}`);
      response.end('{"ok":true,"value":7}');
    });
    const client = new ControlClient({ socketPath, origin: 'alice' });
    expect(await client.change({ change: { puts: [] }, dryRun: true })).toBe(7);
    await client.explain({ resource: 'web' });
    expect(seen).toEqual([
      'POST /v1/configuration {"change":{"puts":[]},"dryRun":true,"origin":"alice"}',
      'GET /v1/explain?resource=web ',
    ]);
  });

  test('is cancelled immediately when its signal aborts', async () => {
    await serve(() => undefined);
    const controller = new AbortController();
    const failure = new ControlClient({ socketPath }).status({ signal: controller.signal });
    setTimeout(() => controller.abort(new Error('enough')), 20);
    await expect(failure).rejects.toThrow('enough');
  });
});

describe('a watch', () => {
  test('yields each status and event, even if they arrive in fragments', async () => {
    await serve((_, response) => {
      response.write('event: status\ndata: {"term":1}\n\nevent: ev');
      setTimeout(() => response.end('ent\ndata: {"event":"member-lost"}\n\n: keep-alive\n\n'), 20);
    });
    const items: unknown[] = [];
    const watching = (async () => {
      for await (const item of new ControlClient({ socketPath }).watch()) items.push(item);
    })();
    await expect(watching).rejects.toMatchObject({ code: 'NOT_CONNECTED' });
    expect(items).toEqual([
      { kind: 'status', status: { term: 1 } },
      { kind: 'event', event: { event: 'member-lost' } },
    ]);
  });

  test('finishes without an error when its signal aborts', async () => {
    await serve((_, response) => void response.write('event: status\ndata: {}\n\n'));
    const controller = new AbortController();
    let count = 0;
    for await (const _ of new ControlClient({ socketPath }).watch({ signal: controller.signal })) {
      count += 1;
      setTimeout(() => controller.abort(), 10);
    }
    expect(count).toBe(1);
  });
});

describe('a large change', () => {
  const operations = Array.from({ length: 1000 }, (_, at) => ({ kind: 'put', at, text: 'x'.repeat(1000) }));

  /** Starts a server that records the request bodies and fails with NO_LEADER where `isLost` returns true. */
  async function takingParts(isLost: (request: number) => boolean) {
    const bodies: Record<string, unknown>[] = [];
    let requests = 0;
    await serve((request, response) => {
      const chunks: Buffer[] = [];
      request.on('data', (chunk: Buffer) => chunks.push(chunk));
      request.on('end', () => {
        bodies.push({ url: request.url, ...JSON.parse(Buffer.concat(chunks).toString()) });
        const error = { code: 'NO_LEADER', message: '', why: '', action: '', details: {} };
        const answer = isLost(requests++) ? { ok: false, error } : { ok: true, value: 7 };
        response.end(JSON.stringify(answer));
      });
    });
    return bodies;
  }

  test('is sent in ordered parts and then committed with the part count', async () => {
    const bodies = await takingParts(() => false);
    expect(await new ControlClient({ socketPath, origin: 'me' }).change({ change: { operations } })).toBe(7);
    const parts = bodies.slice(0, -1);
    expect(parts.length).toBeGreaterThan(7);
    expect(parts.map(({ url, part }) => `${url} ${part}`)).toEqual(
      parts.map((_, at) => `/v1/configuration/parts ${at}`),
    );
    expect(parts.flatMap(({ operations: some }) => some)).toEqual(operations);
    expect(new Set(bodies.map(({ staged }) => staged)).size).toBe(1);
    expect(bodies.at(-1)).toMatchObject({ url: '/v1/configuration', parts: parts.length, origin: 'me' });
  });

  test('retries a rejected part, and gives up if it is never accepted', async () => {
    const bodies = await takingParts((request) => request === 2);
    await new ControlClient({ socketPath }).change({ change: { operations }, dryRun: true });
    expect(bodies.map(({ part }) => part).slice(0, 5)).toEqual([0, 1, 2, 2, 3]);
    expect(bodies.at(-1)).toMatchObject({ dryRun: true });
    server?.close();
    const never = await takingParts(() => true);
    const failure = new ControlClient({ socketPath }).change({ change: { operations } });
    await expect(failure).rejects.toMatchObject({ code: 'NO_LEADER' });
    expect(never.every(({ part }) => part === 0)).toBe(true);
  });

  test('is not split if it is small or is not a list of operations', async () => {
    const bodies = await takingParts(() => false);
    const client = new ControlClient({ socketPath });
    for (const change of [
      { operations: operations.slice(0, 10) },
      { operations: 5 },
      null,
      'x'.repeat(200_000),
    ]) {
      await client.change({ change });
      expect(bodies.pop()).toMatchObject({ url: '/v1/configuration', change });
    }
    expect(bodies).toEqual([]);
  });
});
