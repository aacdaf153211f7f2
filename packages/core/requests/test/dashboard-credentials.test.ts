import { bootCluster, InMemoryWorld } from '@holdfast/in-memory-cluster';
import type { ApiRequest, DashboardAuthority, DashboardToken } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';
import { ReplicatedState } from '../../cluster-state/src/replicated/replicated-state.ts';
import { readSnapshot } from '../../cluster-state/src/replicated/snapshot-data.ts';
import type { NodeContext } from '../../node/src/node-context.ts';
import { dashboardTokenCommand } from '../src/dashboard-token-changes.ts';

const by = { user: 'ann', host: 'n1', command: 'holdfast dashboard token' };
const tokenOf = (id: string, expiresAtMs = 1000): DashboardToken => ({
  id,
  name: 'bob',
  roles: ['viewer'],
  hash: `hash of ${id}`,
  expiresAtMs,
  madeAtMs: 0,
  madeBy: 'ann',
});

function restored(state: ReplicatedState, without: readonly string[] = []): ReplicatedState {
  const data = JSON.parse(state.snapshotText());
  for (const name of without) delete data[name];
  const steps = readSnapshot(JSON.stringify(data));
  for (let step = steps.next(); ; step = steps.next())
    if (step.done) {
      const next = new ReplicatedState();
      next.restore(step.value);
      return next;
    }
}

describe('dashboard tokens', () => {
  test('are stored in snapshots, and an older snapshot restores none', () => {
    const state = new ReplicatedState();
    expect(state.snapshotText()).not.toContain('pageTokens');
    state.apply(1, [{ kind: 'pageToken', token: tokenOf('a'), by, atMs: 1 }]);
    expect(restored(state).dashboardTokens.list).toEqual([tokenOf('a')]);
    expect(restored(state, ['pageTokens']).dashboardTokens.list).toEqual([]);
  });

  test('are limited in number, and expired ones are removed to make room', () => {
    const state = new ReplicatedState();
    state.apply(1, [{ kind: 'pageToken', token: tokenOf('old', 10), atMs: 1 }]);
    const many = Array.from({ length: 300 }, (_, at) => tokenOf(`t${at}`, 1000 + at));
    state.apply(
      2,
      many.map((token) => ({ kind: 'pageToken', token, atMs: 20 })),
    );
    expect(state.dashboardTokens.list).toHaveLength(200);
    // A new token is refused rather than evicting one that may be in use.
    const request = { kind: 'addPageToken', token: tokenOf('more', 5000), origin: 'ann' } as const;
    const add = (atMs: number) =>
      dashboardTokenCommand({ replica: { state } as NodeContext['replica'] }, request, { atMs });
    state.featureLevel = 3;
    expect(add(20)).toMatchObject({ ok: false, error: { code: 'REQUEST_INVALID' } });
    expect(add(1200)).toMatchObject({ kind: 'pageToken' });
    expect(state.dashboardTokens.list.map(({ id }) => id)).not.toContain('old');
  });

  test('are created and revoked on every node, with an audit record', () => {
    const world = new InMemoryWorld();
    bootCluster(world, ['n1', 'n2', 'n3']);
    const submit = (request: ApiRequest) => {
      const id = world.request('n1', request);
      expect(world.run(3000, () => world.answers.has(id))).toBe(true);
      const answer = world.answers.get(id);
      return answer?.ok ? 'ok' : answer?.error.code;
    };
    const add = { kind: 'addPageToken', token: tokenOf('a', 1e15), origin: 'ann', by } as const;
    expect(submit(add)).toBe('ok');
    world.run(1000);
    for (const name of ['n1', 'n2', 'n3'])
      expect(
        world
          .host(name)
          .node?.dashboardTokens()
          .map(({ id }) => id),
      ).toEqual(['a']);
    expect(submit({ kind: 'revokePageToken', id: 'b', origin: 'ann', by })).toBe('NO_SUCH_OBJECT');
    expect(submit({ kind: 'revokePageToken', id: 'a', origin: 'ann', by })).toBe('ok');
    world.run(1000);
    expect(world.host('n2').node?.dashboardTokens()).toEqual([]);
    expect(
      world
        .host('n2')
        .node?.audits()
        .map(({ action, who }) => [action, who]),
    ).toEqual(
      expect.arrayContaining([
        ['dashboard token for bob as viewer', 'ann'],
        ['dashboard token of bob revoked', 'ann'],
      ]),
    );
  });
});

describe('the dashboard CA', () => {
  const authority = (key: string, signsUntilMs = 1e15): DashboardAuthority => ({
    certificate: 'c',
    key,
    names: ['10.0.0.1'],
    signsUntilMs,
  });
  const request = (key: string) =>
    ({ kind: 'pageAuthority', authority: authority(key), origin: 'dashboard', by }) as const;

  test('is the first one proposed, on every node, and its key is not in the audit trail', () => {
    const world = new InMemoryWorld();
    bootCluster(world, ['n1', 'n2', 'n3']);
    for (const [name, key] of Object.entries({ n1: 'secret-1', n2: 'secret-2' })) {
      const id = world.request(name, request(key));
      expect(world.run(3000, () => world.answers.has(id))).toBe(true);
      expect(world.answers.get(id)).toEqual({ ok: true, value: authority('secret-1') });
    }
    world.run(1000);
    for (const name of ['n1', 'n2', 'n3'])
      expect(world.host(name).node?.dashboardAuthority()).toEqual(authority('secret-1'));
    const records = world.host('n3').node?.audits() ?? [];
    expect(JSON.stringify(records)).not.toContain('secret');
    // Dashboards repeat the request twice a minute, so only a new CA is audited.
    expect(records.filter(({ action }) => action.startsWith('authority'))).toHaveLength(1);
  });

  test('can be revoked and replaced before it expires', () => {
    const world = new InMemoryWorld();
    bootCluster(world, ['n1', 'n2', 'n3']);
    const submit = (asked: ApiRequest) => {
      const id = world.request('n1', asked);
      expect(world.run(3000, () => world.answers.has(id))).toBe(true);
      const answer = world.answers.get(id);
      return answer?.ok ? answer.value : answer?.error.code;
    };
    const end = { kind: 'endPageAuthority', origin: 'holdfast', by } as const;
    expect(submit(end)).toBe('NO_SUCH_OBJECT');
    submit(request('secret-1'));
    expect(submit(end)).toBe(null);
    expect(submit(request('secret-2'))).toEqual(authority('secret-2'));
    world.run(1000);
    expect(world.host('n3').node?.dashboardAuthority()).toEqual(authority('secret-2'));
    expect(
      world
        .host('n3')
        .node?.audits()
        .map(({ action }) => action),
    ).toContainEqual('authority for the certificates of the dashboard ended');
  });

  test('is stored in snapshots, and is absent from older ones', () => {
    const state = new ReplicatedState();
    expect(state.snapshotText()).not.toContain('pageAuthority');
    const propose = () =>
      dashboardTokenCommand({ replica: { state } as NodeContext['replica'] }, request('k'), { atMs: 1 });
    expect(propose()).toMatchObject({ kind: 'pageAuthority' });
    state.apply(1, [{ kind: 'pageAuthority', authority: authority('k'), by, atMs: 1 }]);
    expect(restored(state).dashboardTokens.authority).toEqual(authority('k'));
    expect(restored(state, ['pageAuthority']).dashboardTokens.authority).toBeUndefined();
  });

  test('is replaced before the certificates that it signs would outlive it', () => {
    const state = new ReplicatedState();
    for (const [key, atMs] of Object.entries({ old: 10, late: 90, next: 100 }))
      state.apply(atMs, [{ kind: 'pageAuthority', authority: authority(key, atMs + 90), by, atMs }]);
    expect(state.dashboardTokens.authority?.key).toBe('next');
  });
});
