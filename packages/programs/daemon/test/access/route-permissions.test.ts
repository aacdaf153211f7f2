import { mkdtempSync, rmSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { evaluateAccess } from '@holdfast/access';
import { readConfiguration } from '@holdfast/formats';
import { revisionedConfiguration } from '@holdfast/model';
import { type ApiRequest, CONTROL_PATHS } from '@holdfast/protocol';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { AccessControl, type AccessControlOptions } from '../../src/access/access-control.ts';
import type { AccessThread } from '../../src/access/access-thread.ts';
import { ControlServer } from '../../src/control/control-server.ts';
import type { WatchStreams } from '../../src/control/watch-streams.ts';

const ACLS = `primitive web ocf:test:Dummy
role all write xpath:"/cib"
role site write ref:web
role reader read xpath:"/cib"
acl_target admin all
acl_target webmaster site
acl_target watcher reader
property enable-acl=true`;
const USERS = ['root', 'nobody', 'watcher', 'webmaster', 'admin'];
const UID_BASE = 4000;
const KNOWN = { nameOf: async (uid: number) => USERS[uid - UID_BASE] ?? null, groupsOf: async () => [] };

function accessControl(users: AccessControlOptions['users'] = KNOWN, text = ACLS) {
  const state = revisionedConfiguration(readConfiguration(text), 1);
  const asked: string[] = [];
  const check: AccessThread['check'] = async (configuration, bound, question) => {
    asked.push(question.kind);
    return evaluateAccess(configuration, bound, question);
  };
  return {
    asked,
    access: new AccessControl({
      configuration: () => state,
      users,
      thread: { check } as AccessThread,
      privateNames: async () => [],
    }),
  };
}

const peerOf = (user: string) => ({ pid: 1, uid: user === 'root' ? 0 : UID_BASE + USERS.indexOf(user) });

async function routesOpenTo(user: string, { access } = accessControl()): Promise<string[]> {
  const open: string[] = [];
  for (const [name, route] of Object.entries(CONTROL_PATHS))
    if (
      await access.admit(route, peerOf(user)).then(
        () => true,
        () => false,
      )
    )
      open.push(name);
  return open.sort();
}

const OPEN = ['daemon', 'dashboardVisitor'];
const PARTIAL_READS = ['status', 'state', 'configuration', 'explain', 'agents'];
const FULL_READS =
  'watch machines preview transition audit metrics drills dashboardTokens dashboardAuthorityReport'.split(
    ' ',
  );
const HISTORY = ['history', 'historyInput', 'historyVersion', 'support'];

test.each([
  ['nobody', OPEN],
  ['watcher', [...OPEN, ...PARTIAL_READS, ...FULL_READS, ...HISTORY]],
  ['webmaster', [...OPEN, ...PARTIAL_READS, 'change', 'attribute', 'cleanup']],
  ['admin', Object.keys(CONTROL_PATHS)],
])('%s is admitted to exactly the routes of their role', async (user, routes) => {
  expect(await routesOpenTo(user)).toEqual(routes.toSorted());
});

describe('while the name service gives no answer', () => {
  const silent = () => Promise.reject(new Error('timed out'));

  test('root keeps all routes, and other users get none', async () => {
    const control = accessControl({ nameOf: () => new Promise(() => undefined), groupsOf: silent });
    expect(await routesOpenTo('root', control)).toHaveLength(Object.keys(CONTROL_PATHS).length);
    expect(await routesOpenTo('admin', accessControl({ nameOf: silent, groupsOf: silent }))).toEqual(OPEN);
  });

  test('unknown groups deny everything only if the ACLs name a group', async () => {
    const users = { ...KNOWN, groupsOf: silent };
    expect(await routesOpenTo('admin', accessControl(users))).toContain('fence');
    expect(await routesOpenTo('admin', accessControl(users, `${ACLS}\nacl_group staff reader`))).toEqual(
      OPEN,
    );
  });
});

describe('the XPaths of a change by root', () => {
  const change = (...xpaths: string[]): ApiRequest => {
    const children = xpaths.map((xpath) => ({ attributes: { id: 'p', kind: 'read', xpath } }));
    return {
      kind: 'change',
      change: { operations: [{ entity: { kind: 'acl', value: { children } } }] },
      origin: '',
    };
  };
  const send = async () => ({ ok: true, value: null }) as const;

  test('are refused unparsed if one is too long', async () => {
    const { access, asked } = accessControl();
    await expect(access.request(change('/a'.repeat(1_900_000)), peerOf('root'), send)).rejects.toThrow(
      'at most',
    );
    expect(asked).toEqual([]);
  });

  test.each([
    [1, []],
    [5000, ['xpaths']],
  ])('are parsed in the worker thread only if they are many (%d)', async (count, expected) => {
    const { access, asked } = accessControl();
    const xpaths = [...Array<string>(count).fill('/a'), '/a['];
    await expect(access.request(change(...xpaths), peerOf('root'), send)).rejects.toThrow('invalid XPath');
    expect(asked).toEqual(expected);
  });
});

describe('the control server', () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-routes-'));
  const socketPath = join(directory, 's');
  const { access } = accessControl();
  const server = new ControlServer({
    socketPath,
    handlers: Object.fromEntries(
      Object.values(CONTROL_PATHS).map((route) => [route, async () => ({ ok: true, value: null }) as const]),
    ),
    watch: { closeAll: () => undefined } as WatchStreams,
    admit: (route) => access.admit(route, peerOf('nobody')),
    logger: { log: () => undefined },
  });
  beforeAll(() => server.start());
  afterAll(async () => {
    await server.stop();
    rmSync(directory, { recursive: true });
  });

  const posts = Object.values(CONTROL_PATHS).filter((route) => route.startsWith('POST'));
  test.each(posts)('refuses %s to a user without a role before the body arrives', async (route) => {
    const outgoing = request({
      socketPath,
      method: 'POST',
      path: route.slice(5),
      headers: { 'content-length': 99 },
    });
    const status = await new Promise((resolve, reject) => {
      outgoing
        .once('response', ({ statusCode }) => resolve(statusCode))
        .once('error', reject)
        .flushHeaders();
    });
    outgoing.destroy();
    expect(status).toBe(403);
  });
});
