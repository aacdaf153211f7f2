import { bootCluster, fenceDevice, InMemoryWorld, primitive } from '@holdfast/in-memory-cluster';
import type { ApiRequest } from '@holdfast/protocol';
import { expect, test } from 'vitest';
import { ReplicatedState } from '../../../cluster-state/src/replicated/replicated-state.ts';
import { readSnapshot } from '../../../cluster-state/src/replicated/snapshot-data.ts';
import { siteTicketCommand } from '../../../requests/src/site-ticket-changes.ts';
import type { NodeContext } from '../../src/node-context.ts';

const grant = { kind: 'siteTicket', id: 'siteA', change: { granted: 'true' }, origin: 'ann' } as const;

function restored(text: string): ReplicatedState {
  const steps = readSnapshot(text);
  let step = steps.next();
  while (!step.done) step = steps.next();
  const state = new ReplicatedState();
  state.restore(step.value);
  return state;
}

test('tickets are stored in snapshots, and an older snapshot restores none', () => {
  const state = new ReplicatedState();
  const before = state.snapshotText();
  expect(before).not.toContain('siteTickets');
  expect(restored(before).siteTickets.list).toEqual([]);
  const { id, change } = grant;
  state.apply(1, [{ kind: 'siteTicket', id, change, atMs: 5000 }]);
  const tickets = [{ id: 'siteA', granted: 'true', lastGranted: '5' }];
  expect(restored(state.snapshotText()).siteTickets.list).toEqual(tickets);
  state.apply(2, [{ kind: 'siteTicket', id, change, atMs: 9000 }]);
  expect(state.siteTickets.list).toEqual(tickets);
  state.apply(3, [{ kind: 'siteTicket', id, change: null, atMs: 9000 }]);
  expect(state.siteTickets.list).toEqual([]);
});

test('a ticket change is refused if it cannot be written as XML or exceeds the ticket limit', () => {
  const state = new ReplicatedState();
  state.featureLevel = 4;
  const submit = (change: unknown, id = 'siteA') =>
    siteTicketCommand(
      { replica: { state } as NodeContext['replica'] },
      { ...grant, id, change: change as null },
      { atMs: 1 },
    );
  expect(submit({ 'two words': 'x' })).toMatchObject({ ok: false });
  expect(submit({ id: 'other' })).toMatchObject({ ok: false });
  expect(submit({ owner: 5 })).toMatchObject({ ok: false });
  expect(submit(undefined)).toMatchObject({ ok: false });
  expect(submit({ owner: '5' })).toMatchObject({ kind: 'siteTicket' });
  for (let at = 0; at < 500; at++)
    state.apply(at + 1, [{ kind: 'siteTicket', id: `t${at}`, change: { owner: '1' }, atMs: 1 }]);
  expect(submit({ owner: '5' })).toMatchObject({ ok: false });
  expect(submit({ owner: '5' }, 't7')).toMatchObject({ kind: 'siteTicket' });
});

test('a grant has an audit record on every node', () => {
  const world = new InMemoryWorld();
  bootCluster(world, ['n1', 'n2', 'n3']);
  const submit = (request: ApiRequest) => {
    const id = world.request('n1', request);
    expect(world.run(3000, () => world.answers.has(id))).toBe(true);
    const answer = world.answers.get(id);
    return answer?.ok ? 'ok' : answer?.error.code;
  };
  expect(submit(grant)).toBe('ok');
  world.run(1000);
  const audits = world.host('n2').node?.audits() ?? [];
  expect(audits.find(({ action }) => action === 'ticket')?.difference).toEqual(['siteA granted=true']);
});

test('revoking a ticket fences a node only with loss-policy=fence, and only once', () => {
  const world = new InMemoryWorld();
  const names = ['n1', 'n2', 'n3'];
  bootCluster(world, names);
  const bound = { kind: 'ticket', ticket: 'siteA', sets: [] } as const;
  const on = (resource: string, node: string) =>
    ({ kind: 'location', id: `${resource}-on`, resource, node, score: '100', sets: [], rules: [] }) as const;
  const enabled = [{ id: 'fe', name: 'fencing-enabled', value: 'true' }];
  world.configure('n1', {
    options: [{ id: 'o', rules: [], pairs: enabled }],
    resources: [fenceDevice(), primitive('web'), primitive('mail')],
    constraints: [
      on('web', 'n3'),
      on('mail', 'n2'),
      { ...bound, id: 'web-needs', resource: 'web', lossPolicy: 'fence' },
      { ...bound, id: 'mail-needs', resource: 'mail', lossPolicy: 'stop' },
    ],
  });
  const change = (changes: Readonly<Record<string, string>>) => {
    world.request('n1', { ...grant, change: changes });
    world.run(5000);
    const boots = names.map((name) => world.host(name).boots);
    return { web: world.where('web'), mail: world.where('mail'), boots };
  };
  const nowhere = { web: [], mail: [], boots: [1, 1, 1] };
  const running = { web: ['n3'], mail: ['n2'], boots: [1, 1, 1] };
  expect(change({ owner: '1' })).toEqual(nowhere);
  expect(change({ granted: 'true' })).toEqual(running);
  expect(change({ standby: 'true' })).toEqual(nowhere);
  expect(change({ standby: 'false' })).toEqual(running);
  expect(change({ granted: 'false' })).toEqual({ ...nowhere, boots: [1, 1, 2] });
  world.run(20_000);
  expect(change({ owner: '2' })).toEqual({ ...nowhere, boots: [1, 1, 2] });
});
