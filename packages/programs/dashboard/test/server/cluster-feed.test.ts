import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ControlClient } from '@holdfast/client';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ClusterFeed } from '../../src/server/cluster-feed.ts';
import type { FeedItem } from '../../src/view/feed-item.ts';
import { sampleStatus } from '../sample-status.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-feed-'));
const sockets = ['n1', 'n2'].map((name) => join(directory, name));
const members: Server[] = [];

/** Start fake nodes that send one status and keep the connection open. */
beforeAll(async () => {
  for (const socket of sockets) {
    const status = sampleStatus({ answeredBy: socket.slice(-2) });
    const member = createServer((request, response) => {
      if (request.url !== '/v1/watch') return void response.writeHead(500).end('{}');
      response.writeHead(200, { 'content-type': 'text/event-stream' });
      response.write(`event: status\ndata: ${JSON.stringify(status)}\n\n`);
    });
    await new Promise<void>((resolve) => member.listen(socket, resolve));
    members.push(member);
  }
});

afterAll(() => {
  for (const member of members) {
    member.closeAllConnections();
    member.close();
  }
  rmSync(directory, { recursive: true, force: true });
});

it('switches to the next node when one goes down, and reports when none is left', async () => {
  const feed = new ClusterFeed({ sockets, clientFor: (socketPath) => new ControlClient({ socketPath }) });
  const items: FeedItem[] = [];
  const unsubscribe = feed.subscribe((item) => items.push(item));
  const received = () => items.map((item) => (item.kind === 'view' ? item.value.answeredBy : item.kind));
  const kill = (at: number): void => {
    members[at]?.close();
    members[at]?.closeAllConnections();
  };
  await expect.poll(received).toContain('n1');
  // These nodes fail every read of the history, which is therefore unknown and not empty.
  await expect.poll(() => items).toContainEqual({ kind: 'stories', value: { stories: null } });
  kill(0);
  await expect.poll(received).toContain('n2');
  expect(received()).not.toContain('silent');
  kill(1);
  await expect.poll(received).toContain('silent');
  unsubscribe();
  expect(feed.isWatched).toBe(false);
});

it('fetches the day and the week once during a burst of events, not once per event', async () => {
  const socket = join(directory, 'busy');
  const history = { events: [], heard: ['n1'], unheard: [] };
  let historyRequests = 0;
  const member = createServer((request, response) => {
    if (request.url !== '/v1/watch') {
      if (request.url?.startsWith('/v1/history')) historyRequests += 1;
      setTimeout(() => response.writeHead(200).end(JSON.stringify({ ok: true, value: history })), 200);
      return;
    }
    response.writeHead(200, { 'content-type': 'text/event-stream' });
    const eventTimer = setInterval(() => {
      response.write(`event: status\ndata: ${JSON.stringify(sampleStatus())}\n\n`);
      response.write('event: event\ndata: {}\n\n');
    }, 20);
    response.once('close', () => clearInterval(eventTimer));
  });
  members.push(member);
  await new Promise<void>((resolve) => member.listen(socket, resolve));
  const clientFor = (socketPath: string) => new ControlClient({ socketPath });
  const feed = new ClusterFeed({ sockets: [socket], clientFor });
  const items: FeedItem[] = [];
  const unsubscribe = feed.subscribe((item) => items.push(item));
  await expect.poll(() => items.map(({ kind }) => kind)).toContain('timeline');
  unsubscribe();
  expect(historyRequests).toBe(2);
});
