import { describe, expect, test } from 'vitest';
import {
  ConfigurationDraft,
  clearMoves,
  parseStatements,
  printConfiguration,
  setNodeAttribute,
  setNodeCapacity,
  setObjectValue,
  setResourceValue,
  untraceOperations,
} from '../../src/index.ts';

function draftOf(...lines: string[]): ConfigurationDraft {
  const draft = new ConfigurationDraft();
  draft.update(parseStatements(lines.join('\n')), 'create');
  return draft;
}
const shown = (draft: ConfigurationDraft): string =>
  printConfiguration(draft.configuration(), { oneLine: true });

describe('removing the last value of an attribute block', () => {
  test('keeps the block while other objects refer to it', () => {
    const draft = draftOf('primitive a Dummy params $id=p fake=1', 'primitive b Dummy params $id-ref=p');
    setResourceValue(draft, 'a', 'params', 'fake', null);
    const text = shown(draft);
    expect(text).toBe('primitive a Dummy params $id=p\nprimitive b Dummy params $id-ref=p\n');
    expect(shown(draftOf(text))).toBe(text);
    draft.delete(['b']);
    setResourceValue(draft, 'a', 'params', 'fake', '1');
    setResourceValue(draft, 'a', 'params', 'fake', null);
    expect(shown(draft)).toBe('primitive a Dummy\n');
  });

  test('is a no-op for the utilization of a group', () => {
    const draft = draftOf('primitive a Dummy', 'group g a');
    setResourceValue(draft, 'g', 'utilization', 'cpu', null);
    expect(shown(draft)).toBe('primitive a Dummy\ngroup g a\n');
    expect(() => setResourceValue(draft, 'g', 'utilization', 'cpu', '1')).toThrow('cannot set utilization');
  });

  test('also keeps a referenced block on a node', () => {
    const draft = draftOf(
      'node n1 attributes $id=p rack=1 utilization $id=u cpu=1',
      'node n2 attributes $id-ref=p utilization $id-ref=u',
    );
    setNodeAttribute(draft, 'n1', 'rack', null);
    setNodeCapacity(draft, 'n1', 'cpu', null);
    expect(shown(draft)).toMatch(/^node n1 attributes \$id=p utilization \$id=u\n/);
  });

  test('keeps the references of an operation when its tracing is turned off', () => {
    const draft = draftOf(
      'primitive a Dummy params $id=p fake=1 op monitor interval=10s op_params $id-ref=p op_params trace_ra=1',
    );
    untraceOperations(draft, 'a');
    expect(shown(draft)).toMatch(/op_params \$id-ref=p\n$/);
  });
});

describe('setting a value by path', () => {
  const set = (path: string, value: string): string => {
    const draft = draftOf(
      'node n1.example.com attributes standby=off',
      'primitive a Dummy op monitor interval=10s OCF_CHECK_LEVEL=10',
      'primitive a.b Dummy params fake=1',
    );
    setObjectValue(draft, path, value);
    return shown(draft);
  };

  test('accepts only attributes that operations have', () => {
    expect(() => set('a.monitor.timeuot', '5s')).toThrow('value a.monitor.timeuot not found');
    expect(set('a.monitor.timeout', '5s')).toMatch(/ timeout=5s/);
    expect(set('a.monitor.10s.OCF_CHECK_LEVEL', '20')).toMatch(/ OCF_CHECK_LEVEL=20\n/);
  });

  test('supports objects with dots in their id', () => {
    expect(set('n1.example.com.standby', 'on')).toMatch(/^node n1.example.com attributes standby=on\n/);
    expect(set('a.b.fake', '2')).toMatch(/a\.b Dummy params fake=2/);
    expect(() => set('n2.example.com.standby', 'on')).toThrow('n2');
    expect(() => set('a', '1')).toThrow('invalid path "a": expected');
  });
});

describe('clearing the bans of a node', () => {
  const bans = ['DB1', 'db1', 'db2'].map((node) => `location cli-ban-a-on-${node} a -inf: ${node}`);

  test('ignores the case of its name', () => {
    const cleared = clearMoves(draftOf('primitive a Dummy', ...bans), 'a', 'Db1', ['db1', 'db2']);
    expect(cleared).toEqual(['cli-ban-a-on-DB1', 'cli-ban-a-on-db1']);
  });

  test('keeps those of another node whose name differs only in case', () => {
    const cleared = clearMoves(draftOf('primitive a Dummy', ...bans), 'a', 'db1', ['DB1', 'db1']);
    expect(cleared).toEqual(['cli-ban-a-on-db1']);
  });
});
