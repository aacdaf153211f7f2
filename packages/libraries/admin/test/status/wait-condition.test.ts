import { describe, expect, test } from 'vitest';
import { readCondition } from '../../src/status/wait-condition.ts';
import { resource, status } from '../status-fixtures.ts';

describe('a wait condition', () => {
  const present = status({ resources: [resource('web'), resource('db', { role: 'Stopped', nodes: [] })] });

  test.each([
    ['quorum', true],
    ['Idle', true],
    ['well', false],
    ['web=running', true],
    ['web = started', true],
    ['db=running', false],
    ['db=stopped', true],
    ['web=promoted', false],
    ['web@n1', true],
    ['web@n2', false],
    ['n2=online', true],
    ['n2=offline', false],
    ['n9=online', false],
  ])('%s: %s', (text, met) => {
    const condition = readCondition(text);
    expect(condition.isMet(present)).toBe(met);
    if (!met) expect(condition.problem(present)).not.toBe('');
  });

  // A clone counts as running while the instance of a node that has just returned waits for its start.
  test.each([
    ['computing', false],
    ['running', false],
    ['idle', true],
  ] as const)('well, while the transition is %s: %s', (state, isMet) => {
    const report = status({ transition: { id: '4.2', state, pending: 1, done: 2 } });
    expect(readCondition('well').isMet(report)).toBe(isMet);
    if (!isMet) expect(readCondition('well').problem(report)).toBe('a transition is in progress');
  });

  test('rejects waiting for a nonexistent resource to stop, and suggests a similar name', () => {
    const { isMet } = readCondition('wbe=stopped');
    const early = [{ quorate: false }, { resources: [], ageMs: null }];
    const changed = { transition: { id: '4.1', state: 'computing', done: 0, pending: 0 } } as const;
    for (const changes of [...early, changed]) expect(isMet({ ...present, ...changes })).toBe(false);
    expect(() => isMet(present)).toThrow(
      expect.objectContaining({
        code: 'NO_SUCH_OBJECT',
        details: { kind: 'resource', id: 'wbe', meant: 'web' },
      }),
    );
  });

  test('rejects waiting for an unknown node to go offline, once a leader has listed the nodes', () => {
    const { isMet } = readCondition('n9=offline');
    for (const early of [{ quorate: false }, { resources: [], ageMs: null }])
      expect(isMet({ ...present, ...early })).toBe(false);
    expect(() => isMet(present)).toThrow('node n9 not found');
  });

  test('counts a deleted resource as stopped once no instance of it remains', () => {
    const { isMet } = readCondition('webs=stopped');
    const web = resource('web', { parents: ['webs'] });
    const found = [[web], [{ ...web, parents: [], removed: true as const }], []];
    expect(found.map((resources) => isMet(status({ resources })))).toEqual([false, false, true]);
  });

  test('that is invalid is rejected with a list of the valid forms', () => {
    expect(() => readCondition('web=fine')).toThrow(/RESOURCE=running/);
  });
});
