import { once } from 'node:events';
import { createServer, request, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { ControlClient } from '@holdfast/client';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { OneTimeUrlAuthenticator } from '../../src/server/authenticator.ts';
import { ClusterFeed } from '../../src/server/cluster-feed.ts';
import { CommandRunner } from '../../src/server/command-runner.ts';
import { limitConnections } from '../../src/server/connection-limits.ts';
import { DashboardServer } from '../../src/server/dashboard-server.ts';

let server: Server;
let port = 0;
let secret = '';

beforeAll(async () => {
  const clientFor = () => new ControlClient({ socketPath: '/nowhere' });
  const feed = new ClusterFeed({ sockets: ['/nowhere'], clientFor });
  const body = Buffer.from('<p>page</p>');
  const dashboard = new DashboardServer({
    files: new Map([['/', { type: 'text/html', body, tag: '"1"' }]]),
    authenticator: new OneTimeUrlAuthenticator('ann', (next) => {
      secret = next;
    }),
    // /bin/echo prints the arguments of each command instead of running it.
    runner: new CommandRunner({ program: '/bin/echo' }),
    tasks: { run: async () => ({ databases: [{ id: 'pg' }] }) as never },
    feedOf: () => feed,
    isOwnHost: (host) => host === `127.0.0.1:${port}`,
    others: () => [],
    entrance: 'token',
  });
  server = createServer((incoming, response) => void dashboard.handleRequest(incoming, response));
  limitConnections(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  port = (server.address() as AddressInfo).port;
});

afterAll(() => {
  server.closeAllConnections();
  server.close();
});

interface HttpResult {
  readonly status: number | undefined;
  readonly headers: Readonly<Record<string, unknown>>;
  readonly text: string;
}

function send(route: string, headers: Record<string, string> = {}, body?: unknown): Promise<HttpResult> {
  const [method = '', path = ''] = route.split(' ');
  return new Promise((resolve, reject) => {
    const outgoing = request({ host: '127.0.0.1', port, method, path, headers, agent: false }, (incoming) => {
      let text = '';
      incoming.setEncoding('utf8').on('data', (part: string) => {
        text += part;
      });
      incoming.on('end', () => resolve({ status: incoming.statusCode, headers: incoming.headers, text }));
    });
    outgoing.once('error', reject);
    outgoing.end(body === undefined ? undefined : JSON.stringify(body));
  });
}

async function signedIn(): Promise<Record<string, string>> {
  const { text } = await send('POST /api/session', {}, { secret });
  return { authorization: `Bearer ${JSON.parse(text).key}` };
}

describe('a request to the dashboard whose body is still to come', () => {
  /** Announces a body and returns the code of the error that arrives without it. */
  async function refusalOf(path: string, bytes: number): Promise<unknown> {
    const headers = { ...(await signedIn()), 'content-length': bytes };
    const outgoing = request({ host: '127.0.0.1', port, method: 'POST', path, headers, agent: false });
    outgoing.flushHeaders();
    const [incoming] = await once(outgoing, 'response');
    const { code } = (await json(incoming)) as { code: string };
    outgoing.destroy();
    return code;
  }

  it.each(['session', 'forecast', 'action', 'resource/why', 'resource/details', 'configuration/open'])(
    'is refused by /api/%s if it is too large',
    async (path) => expect(await refusalOf(`/api/${path}`, 100_000)).toBe('REQUEST_TOO_LARGE'),
  );

  it.each(['draft', 'merge', 'preview', 'apply'])(
    'is refused by %s unless the daemon confirms write access',
    async (path) => {
      expect(await refusalOf(`/api/configuration/${path}`, 100_000)).toBe('NOT_CONNECTED');
    },
  );
});

describe('the dashboard server', () => {
  it('serves the dashboard with a Content Security Policy that allows only its own files', async () => {
    const { status, headers, text } = await send('GET /');
    expect([status, text]).toEqual([200, '<p>page</p>']);
    const policy = String(headers['content-security-policy']);
    expect(policy).toContain("default-src 'none'; script-src 'self'; style-src 'self'");
    expect(policy).not.toMatch(/unsafe|\*|data:/);
    expect((await send('GET /', { 'if-none-match': '"1"' })).status).toBe(304);
  });

  it('rejects foreign Host headers, cross-origin requests and unauthenticated actions', async () => {
    expect((await send('GET /', { host: 'evil.example' })).status).toBe(421);
    const key = await signedIn();
    const action = { about: 'resource', kind: 'stop', name: 'web' };
    const foreign = { ...key, origin: 'https://evil.example' };
    expect((await send('POST /api/action', foreign, action)).status).toBe(403);
    expect((await send('POST /api/action', { ...key, 'sec-fetch-site': 'cross-site' }, action)).status).toBe(
      403,
    );
    expect((await send('POST /api/action', {}, action)).status).toBe(401);
  });

  it('runs the command line that the dashboard shows, with --dry-run for a preview', async () => {
    const key = await signedIn();
    const action = { about: 'resource', kind: 'move', name: "it's", to: 'n2' };
    const forecast = JSON.parse((await send('POST /api/forecast', key, action)).text);
    expect(forecast).toEqual({
      ok: true,
      command: `holdfast resource move 'it'\\''s' n2`,
      lines: ["resource move it's n2 --dry-run"],
      complaints: [],
    });
    expect(JSON.parse((await send('POST /api/action', key, action)).text).lines).toEqual([
      "resource move it's n2",
    ]);
  });

  it.each([
    [{ kind: 'rollingRestart' }, 'db restart pg'],
    [{ kind: 'switchover' }, 'db switchover pg'],
    [{ kind: 'switchover', to: 'n2' }, 'db switchover pg --to n2'],
  ])('previews and starts %j as `%s`', async (fields, line) => {
    const key = await signedIn();
    const action = { about: 'resource', name: 'pg', ...fields };
    expect(JSON.parse((await send('POST /api/forecast', key, action)).text).lines).toEqual([
      `${line} --dry-run`,
    ]);
    expect(JSON.parse((await send('POST /api/procedure', key, action)).text)).toMatchObject({ action });
    const reported = async () =>
      JSON.parse((await send('POST /api/database/details', key, {})).text).databases[0];
    const result = { ok: true, lines: [line], complaints: [] };
    await expect.poll(reported).toMatchObject({ procedure: { action, lines: [line], result } });
  });

  it.each([{ kind: 'stop' }, { kind: 'switchover', to: '--json' }])('does not start %j', async (fields) => {
    const action = { about: 'resource', name: 'pg', ...fields };
    expect((await send('POST /api/procedure', await signedIn(), action)).status).toBe(400);
  });

  it.each([
    { about: 'resource', kind: 'stop', name: '--all' },
    { about: 'resource', kind: 'delete', name: 'web' },
    { about: 'resource', kind: 'toString', name: 'web' },
    { about: 'member', kind: 'fence', name: 'a b' },
    { about: 'resource', kind: 'move', name: 'web', to: '-f' },
    null,
  ])('rejects an invalid action: %j', async (action) => {
    expect((await send('POST /api/action', await signedIn(), action)).status).toBe(400);
  });

  it.each([
    'resource/why',
    'resource/details',
    'database/details',
    'procedure',
    'configuration/open',
    'configuration/draft',
    'configuration/merge',
    'configuration/preview',
    'configuration/apply',
  ])('requires a sign-in for %s', async (route) => {
    expect((await send(`POST /api/${route}`, {}, { name: 'web' })).status).toBe(401);
  });

  it('rejects large request bodies', async () => {
    expect((await send('POST /api/session', {}, { secret: 'x'.repeat(9000) })).status).toBe(413);
  });

  it('rate-limits key guessing without affecting signed-in users', async () => {
    const key = await signedIn();
    const statuses: (number | undefined)[] = [];
    for (let guess = 0; guess < 8; guess++)
      statuses.push((await send('POST /api/session', {}, { secret: `guess ${guess}` })).status);
    expect(statuses.slice(0, 3)).toEqual([401, 401, 401]);
    expect(statuses.at(-1)).toBe(429);
    expect((await send('GET /api/nothing', key)).status).toBe(404);
    expect((await send('POST /api/action', key, { about: 'nothing' })).status).toBe(400);
  });
});
