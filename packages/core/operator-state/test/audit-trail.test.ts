import { primitive } from '@holdfast/in-memory-cluster';
import { applyChange, type ChangeOperation, changeToJson, type RawElement } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import type { ReplicatedCommand } from '../../../shared/protocol/src/log/command.ts';
import { ReplicatedState } from '../../cluster-state/src/replicated/replicated-state.ts';
import { AuditTrail } from '../src/audit-trail.ts';

const BY = { user: 'alice', host: 'n1', command: 'holdfast configure' };

describe('the audit trail', () => {
  const state = new ReplicatedState();
  let index = 0;
  const apply = (...commands: ReplicatedCommand[]) => state.apply(++index, commands);
  const resource = (id: string, role: string) => {
    const meta = [
      { id: `${id}-meta`, rules: [], pairs: [{ id: `${id}-role`, name: 'target-role', value: role }] },
    ];
    return { kind: 'put' as const, entity: { kind: 'resource' as const, value: { ...primitive(id), meta } } };
  };
  const configure = (...operations: ChangeOperation[]): ReplicatedCommand => {
    return { kind: 'configure', change: changeToJson({ operations }), origin: 'x', atMs: 5, by: BY };
  };

  test('stays empty below the feature level that supports it', () => {
    expect(apply(configure(resource('a', 'Stopped')))).toMatchObject([{ ok: true }]);
    expect(state.audits.records).toEqual([]);
    state.featureLevel = 2;
  });

  test('omits the advance of a replication position, but not a change of the primary', () => {
    const write = (revision: number, primary: string, at: number) => {
      const id = 'replication-of-pg';
      const value = `revision=${revision} term=1 primary=${primary} wait=0 among= since=7/${at}/1@0`;
      const block = { id, rules: [], pairs: [{ id: `${id}-value`, name: id, value }] };
      const before = state.audits.records.length;
      expect(apply(configure({ kind: 'put', entity: { kind: 'options', value: block } }))).toMatchObject([
        { ok: true },
      ]);
      return state.audits.records.length - before;
    };
    expect([write(1, 'n1', 10), write(2, 'n1', 20), write(3, 'n2', 30)]).toEqual([1, 0, 1]);
  });

  test('records the diff of a change, including a staged change', () => {
    apply(configure(resource('a', 'Started')));
    expect(state.audits.records.at(-1)).toEqual({
      action: 'configure',
      who: 'alice',
      host: 'n1',
      reason: 'holdfast configure',
      atMs: 5,
      difference: ['resource a meta target-role: Stopped -> Started'],
    });
    const change = { operations: [resource('a', 'Stopped'), resource('b', 'Started')] };
    const prepared = { before: state.configuration, outcome: applyChange(state.configuration, change) };
    state.apply(
      ++index,
      [{ kind: 'configureStaged', id: 's', parts: 1, dryRun: false, origin: 'x', atMs: 6, by: BY }],
      prepared,
    );
    const difference = state.audits.records.at(-1)?.difference;
    expect(difference).toContain('resource a meta target-role: Started -> Stopped');
    expect(difference).toContain('resource b new');
  });

  test('hides the secrets of alerts, which are stored as XML', () => {
    const element = (name: string, attributes: Record<string, string>, children: RawElement[] = []) => ({
      ...{ name, attributes, children, text: '' },
    });
    const pairs = Object.entries({ token: 'tulip', password: 'tulip', from: 'shop' }).map(([name, value]) =>
      element('nvpair', { id: `chat-${name}`, name, value }),
    );
    const value = element('alert', { id: 'chat', path: 'webhook' }, [
      element('instance_attributes', { id: 'chat-attributes' }, pairs),
    ]);
    apply(configure({ kind: 'put', entity: { kind: 'alert', value } }));
    const difference = state.audits.records.at(-1)?.difference?.join();
    expect(difference).toContain('from: shop');
    expect(difference).toContain('token: (hidden)');
    expect(difference).not.toContain('tulip');
  });

  test('records an attribute only once if it is repeatedly set to the same value', () => {
    const { length } = state.audits.records;
    for (const value of ['1', '1', '1', '2'])
      apply({ kind: 'nodeAttribute', node: 'n1', name: 'site', value, by: BY, atMs: 7 });
    expect(state.audits.records.slice(length).map((each) => each.difference?.at(-1))).toEqual([
      expect.stringMatching(/^node n1 .*site: 1$/),
      expect.stringMatching(/^node n1 .*site: 1 -> 2$/),
    ]);
  });

  test('is bounded in size, and configuration changes do not evict fencing records', () => {
    const trail = new AuditTrail();
    trail.addStored({ action: 'fenced n2', who: 'the cluster', reason: 'power', atMs: 0 });
    for (let atMs = 1; atMs <= 2000; atMs++) {
      const difference = Array.from({ length: 12 }, () => 'x'.repeat(5000));
      trail.addStored({ action: 'configure', who: 'y'.repeat(5000), reason: '', atMs, difference });
    }
    expect(trail.records).toHaveLength(601);
    expect(trail.records[0]?.action).toBe('fenced n2');
    expect(trail.records.at(-1)?.atMs).toBe(2000);
    expect(JSON.stringify(trail.records).length).toBeLessThan(4_000_000);
    const restored = new AuditTrail();
    restored.restore(trail.records);
    expect(restored.records).toEqual(trail.records);
  });
});
