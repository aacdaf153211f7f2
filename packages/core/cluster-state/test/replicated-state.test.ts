import { changeToJson, runToCompletion } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import type { ReplicatedCommand } from '../../../shared/protocol/src/log/command.ts';
import { ReplicatedState } from '../src/replicated/replicated-state.ts';
import { readSnapshot } from '../src/replicated/snapshot-data.ts';

class Log {
  readonly state = new ReplicatedState();
  #index = 0;

  add(...commands: ReplicatedCommand[]): string[] {
    const outcomes = this.state.apply(++this.#index, commands);
    return outcomes.map((outcome) => (outcome.ok ? 'ok' : outcome.error.code));
  }
}

const member = (name: string, ticketPeerId: string | null = null): ReplicatedCommand => ({
  kind: 'addMember',
  name,
  peerId: `peer-${name}`,
  addresses: [`${name}:1`],
  voter: true,
  witness: false,
  ticketPeerId,
  atMs: 1000,
});
const admit = (node: string, incarnation: number): ReplicatedCommand => ({
  kind: 'admit',
  life: `${node}-${incarnation}`,
  node,
  incarnation,
});
const confirmation = (target: string, targetIncarnation: number): ReplicatedCommand => ({
  kind: 'proof',
  target,
  targetIncarnation,
  method: 'off',
  device: 'pdu',
  atMs: 1,
});
const grant = (instance: string, node: string, incarnation: number): ReplicatedCommand => ({
  kind: 'grant',
  holdings: [{ instance, node, incarnation }],
});

describe('replicated state', () => {
  test('rule 16: a different incarnation with the same number as the current one is not admitted', () => {
    const log = new Log();
    log.add(member('n1'), admit('n1', 1));
    log.add({ kind: 'lost', node: 'n1', incarnation: 1, unsafe: false, atMs: 1 });
    log.add({ ...admit('n1', 1), life: 'another' } as ReplicatedCommand);
    expect(log.state.members.get('n1')).toMatchObject({ status: 'lost', life: 'n1-1' });
    log.add(admit('n1', 1));
    expect(log.state.members.get('n1')).toMatchObject({ status: 'admitted', life: 'n1-1' });
  });

  test('a claim is bound to its incarnation, survives snapshots and is released by power fencing only', () => {
    const log = new Log();
    const by = (node: string, incarnation: number): ReplicatedCommand => ({
      kind: 'claim',
      name: 'speaker',
      node,
      incarnation,
      copy: 'crew',
      value: '',
    });
    const owner = (state = log.state) => state.claims.get('speaker')?.node;
    log.add(member('n1'), member('n2'), admit('n1', 2), admit('n2', 1));
    expect(log.state.snapshotText()).not.toContain('claims');
    log.add(by('n1', 1));
    expect(owner()).toBeUndefined();
    log.add(by('n1', 2), by('n2', 1));
    expect(owner()).toBe('n1');
    const restored = new ReplicatedState();
    restored.restore(runToCompletion(readSnapshot(log.state.snapshotText())));
    expect(owner(restored)).toBe('n1');
    log.add({ ...confirmation('n1', 2), method: 'fabric' } as ReplicatedCommand, by('n2', 1));
    expect(owner()).toBe('n1');
    log.add(confirmation('n1', 2), by('n1', 2), by('n2', 1));
    expect(owner()).toBe('n2');
  });

  test('rule 26: after a forced recovery, the DLM grants nothing until the barred nodes are fenced', () => {
    const log = new Log();
    log.add(member('n1'), member('n2'), admit('n1', 1), admit('n2', 1));
    log.add({
      kind: 'recover',
      survivor: 'n1',
      epoch: 1,
      operator: 'ann',
      reason: 'fire',
      atMs: 1,
      lastIndex: 1,
    });
    const batch = {
      session: 's',
      register: { address: 'n1', replaces: 0 },
      first: 1,
      operations: [],
      acknowledged: 0,
    };
    const register = { kind: 'dlm', node: 'n1', incarnation: 1, batch } as const;
    expect(log.add(register, confirmation('n2', 1), register)).toEqual(['REQUEST_INVALID', 'ok', 'ok']);
  });

  test("a node's online-since time is reset by a return after a loss, but not by a daemon restart", () => {
    const log = new Log();
    const since = () => log.state.members.get('n1')?.sinceMs;
    const admitAt = (incarnation: number, atMs: number) =>
      ({ ...admit('n1', incarnation), atMs }) as ReplicatedCommand;
    log.add(member('n1'), admitAt(1, 1000), admitAt(2, 2000));
    expect(since()).toBe(1000);
    log.add({ kind: 'lost', node: 'n1', incarnation: 2, unsafe: false, atMs: 1 }, admitAt(2, 3000));
    expect(since()).toBe(3000);
    // The node leaves during maintenance, and its service keeps running.
    log.add(
      grant('web', 'n1', 2),
      { kind: 'left', node: 'n1', incarnation: 2, keeps: ['web'] },
      admitAt(3, 4000),
    );
    expect(since()).toBe(3000);
  });

  test('rule 11: a delayed watchdog announcement does not override a newer one', () => {
    const log = new Log();
    const announcement = (round: number, timeoutMs: number | null) =>
      ({ kind: 'watchdog', node: 'n1', incarnation: 1, timeoutMs, round }) as const;
    log.add(
      member('n1'),
      admit('n1', 1),
      announcement(1, 5000),
      announcement(2, null),
      announcement(1, 5000),
    );
    expect(log.state.members.get('n1')).toMatchObject({ watchdogMs: null, watchdogRound: 2 });
    log.add(admit('n1', 2), announcement(1, 5000));
    expect(log.state.members.get('n1')?.watchdogMs).toBeNull();
    log.add({ ...announcement(1, 5000), incarnation: 2 });
    expect(log.state.members.get('n1')?.watchdogMs).toBe(5000);
  });

  test('rule 11: a watchdog confirmation is ignored unless the log records an armed watchdog', () => {
    const log = new Log();
    log.add(member('n1'), admit('n1', 1), grant('web', 'n1', 1));
    log.add({ kind: 'lost', node: 'n1', incarnation: 1, unsafe: false, atMs: 1 });
    log.add({ ...confirmation('n1', 1), method: 'watchdog' } as ReplicatedCommand);
    expect(log.state.members.get('n1')?.status).toBe('lost');
    expect(log.state.owners.get('web')).toHaveLength(1);
  });

  test('rule 16: a node with an outdated store is not readmitted, but a new identity with its name is', () => {
    const log = new Log();
    log.add(member('n1'), admit('n1', 1));
    log.add({ kind: 'outdated', node: 'n1', peerId: 'peer-of-before', problem: 'old news', atMs: 1 });
    expect(log.state.members.get('n1')?.outdated).toBe(false);
    log.add({ kind: 'outdated', node: 'n1', peerId: 'peer-n1', problem: 'it forgot', atMs: 1 });
    log.add(admit('n1', 2), confirmation('n1', 1));
    expect(log.state.members.get('n1')).toMatchObject({ outdated: true, incarnation: 1, status: 'fenced' });
    log.add({ ...member('n1'), peerId: 'peer-new' } as ReplicatedCommand, admit('n1', 3));
    expect(log.state.members.get('n1')).toMatchObject({ outdated: false, status: 'admitted', life: 'n1-3' });
  });

  test('S2: an ownership record survives the loss and return of its node, until it is released', () => {
    const log = new Log();
    log.add(member('n1'), admit('n1', 1), grant('web', 'n1', 1));
    log.add({ kind: 'lost', node: 'n1', incarnation: 1, unsafe: false, atMs: 1 });
    expect(log.state.owners.get('web')).toEqual([{ node: 'n1', incarnation: 1 }]);
    log.add(admit('n1', 2));
    expect(log.state.owners.get('web')).toEqual([{ node: 'n1', incarnation: 1 }]);
    log.add({
      kind: 'release',
      holdings: [{ instance: 'web', node: 'n1', incarnation: 1 }],
      evidence: 'probed',
    });
    expect(log.state.owners.has('web')).toBe(false);
  });

  test('a fencing confirmation that arrives after a node was replaced does not bar the replacement', () => {
    const log = new Log();
    log.add(member('n1'), admit('n1', 3));
    log.add({ kind: 'lost', node: 'n1', incarnation: 3, unsafe: false, atMs: 1 }, confirmation('n1', 3));
    log.add({ ...member('n1'), peerId: 'peer-of-the-new-machine' } as ReplicatedCommand);
    log.add(confirmation('n1', 3));
    expect(log.state.members.get('n1')?.status).toBe('new');
    log.add(admit('n1', 3));
    expect(log.state.members.get('n1')?.status).toBe('new');
    log.add(admit('n1', 4));
    expect(log.state.members.get('n1')?.status).toBe('admitted');
  });

  test('S2: a node cannot leave if a start was granted to it in the meantime', () => {
    const log = new Log();
    log.add(member('n1'), admit('n1', 1));
    log.add({ kind: 'leaving', node: 'n1', incarnation: 1, demote: true });
    log.add(grant('web', 'n1', 1), { kind: 'left', node: 'n1', incarnation: 1 });
    expect(log.state.owners.get('web')).toEqual([{ node: 'n1', incarnation: 1 }]);
    expect(log.state.members.get('n1')?.status).toBe('admitted');
    log.add({
      kind: 'release',
      holdings: [{ instance: 'web', node: 'n1', incarnation: 1 }],
      evidence: 'stopped',
    });
    log.add({ kind: 'left', node: 'n1', incarnation: 1 });
    expect(log.state.members.get('n1')?.status).toBe('left');
  });

  test('rule 8: a fencing confirmation releases the grants of that incarnation and of older ones', () => {
    const log = new Log();
    log.add(member('n1'), admit('n1', 3), grant('web', 'n1', 2), grant('db', 'n1', 3), confirmation('n1', 3));
    expect(log.state.owners.size).toBe(0);
    expect(log.state.members.get('n1')?.status).toBe('fenced');
  });

  test('rule 8: a fencing confirmation is void if the target has joined with a newer incarnation', () => {
    const log = new Log();
    log.add(member('n1'), admit('n1', 3), grant('web', 'n1', 3), admit('n1', 4), confirmation('n1', 3));
    expect(log.state.members.get('n1')?.status).toBe('admitted');
    expect(log.state.owners.get('web')).toHaveLength(1);
  });

  test('S9: a fenced incarnation is never admitted again', () => {
    const log = new Log();
    log.add(member('n1'), admit('n1', 3), confirmation('n1', 3), admit('n1', 3));
    expect(log.state.members.get('n1')?.status).toBe('fenced');
    log.add(admit('n1', 4));
    expect(log.state.members.get('n1')).toMatchObject({ status: 'admitted', incarnation: 4, probed: false });
  });

  test('rule 6: a new incarnation starts unprobed, and entries about an older one have no effect', () => {
    const log = new Log();
    log.add(member('n1'), admit('n1', 3), { kind: 'probed', node: 'n1', incarnation: 3 }, admit('n1', 4));
    log.add({ kind: 'probed', node: 'n1', incarnation: 3 });
    log.add({ kind: 'lost', node: 'n1', incarnation: 3, unsafe: true, atMs: 1 });
    expect(log.state.members.get('n1')).toMatchObject({ status: 'admitted', probed: false });
  });

  test('an invitation admits a single node, and only before it expires', () => {
    const log = new Log();
    const invitation = { kind: 'ticket' as const, voter: true, witness: false };
    log.add({ ...invitation, peerId: 't1', name: 'n2', expiresAtMs: 2000 });
    log.add({ ...invitation, peerId: 't2', name: null, expiresAtMs: 500 });
    expect(log.add(member('n3', 't1'))).toEqual(['TOKEN_INVALID']);
    expect(log.add(member('n3', 't2'))).toEqual(['TOKEN_EXPIRED']);
    expect(log.add(member('n2', 't1'))).toEqual(['ok']);
    expect(log.add(member('n4', 't1'))).toEqual(['TOKEN_INVALID']);
    // The response was lost, and the same node retries.
    expect(log.add(member('n2', 't1'))).toEqual(['ok']);
  });

  test('the error for an expired invitation gives the expiry time in readable form', () => {
    const invitation = { kind: 'ticket' as const, peerId: 't1', name: null, voter: true, witness: false };
    const [, refused] = new ReplicatedState().apply(1, [
      { ...invitation, expiresAtMs: 500 },
      member('n3', 't1'),
    ]);
    expect(refused).toMatchObject({ error: { details: { expiredAt: '1970-01-01T00:00:00.500Z' } } });
  });

  test('an invitation is stored under `tickets` in a snapshot, and is still valid after a restore', () => {
    const log = new Log();
    const invitation = { peerId: 't1', name: 'n2', voter: true, witness: false, expiresAtMs: 2000 };
    log.add({ kind: 'ticket', ...invitation });
    const text = log.state.snapshotText();
    expect(JSON.parse(text).tickets).toEqual([invitation]);
    log.state.restore(runToCompletion(readSnapshot(text)));
    expect(log.add(member('n2', 't1'))).toEqual(['ok']);
  });

  test('a change with a stale revision is refused deterministically', () => {
    const pairs = [{ id: 'p', name: 'cluster-name', value: 'x' }];
    const entity = { kind: 'options' as const, value: { id: 'o', rules: [], pairs } };
    const change = (expectedRevision: number) =>
      changeToJson({ operations: [{ kind: 'put', entity, expectedRevision }] });
    const configure = (revision: number): ReplicatedCommand => ({
      kind: 'configure',
      change: change(revision),
      origin: 'test',
      atMs: 1,
    });
    const log = new Log();
    log.add(configure(0));
    expect(log.add(configure(0))).toEqual(['CONFIG_CONFLICT']);
    expect(log.add({ kind: 'configure', change: { nonsense: 1 }, origin: 'x', atMs: 1 })).not.toEqual(['ok']);
    expect(log.state.configIndex).toBe(1);
  });

  test('S5: equal commands give equal state hashes, even across a snapshot', () => {
    const first = new Log();
    const second = new Log();
    for (const log of [first, second]) log.add(member('n1'), admit('n1', 1), grant('web', 'n1', 1));
    expect(second.state.hash).toBe(first.state.hash);
    const restored = new ReplicatedState();
    restored.restore(runToCompletion(readSnapshot(first.state.snapshotText())));
    const after = [confirmation('n1', 1)];
    restored.apply(2, after);
    first.add(...after);
    expect(restored.hash).toBe(first.state.hash);
    expect([...restored.members]).toEqual([...first.state.members]);
  });

  test('S11: an unsafe recovery leaves an audit record', () => {
    const log = new Log();
    log.add(member('n1'), admit('n1', 1), grant('web', 'n1', 1));
    log.add({ kind: 'lost', node: 'n1', incarnation: 1, unsafe: true, atMs: 1 });
    expect(log.state.owners.size).toBe(0);
    expect(log.state.audits.records).toMatchObject([{ action: 'unsafe-recovery' }]);
  });
});
