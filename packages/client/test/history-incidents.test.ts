import type { EventFields, EventName, HistoryEvent } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';
import { isAbout, storiesOf } from '../src/index.ts';

let count = 0;
function event<Name extends EventName>(atMs: number, name: Name, fields: EventFields[Name]): HistoryEvent {
  return { id: `n1.1.${++count}`, from: 'n1', atMs, event: name, level: 'info', message: name, fields };
}

const begins = (atMs: number, transition: string, causes: string[]) =>
  event(atMs, 'transition', { transition, actions: 2, causes, steps: [] });
const ends = (atMs: number, transition: string) =>
  event(atMs, 'transition-ended', { transition, phase: 'complete', done: 2, failed: 0, tookMs: 1 });
const done = (atMs: number, operation: string, node: string, resource = 'web') =>
  event(atMs, 'operation-ended', {
    resource,
    operation,
    node,
    transition: '1.1',
    intervalMs: 0,
    rcCode: 0,
    opStatus: 0,
    failed: false,
    tookMs: 800,
    reason: null,
  });

describe('grouping history events into incidents', () => {
  test('the loss of a leader is the cause, and the recovery steps are the effects', () => {
    const [story, ...others] = storiesOf([
      event(1000, 'leader-changed', { leader: 'n3', term: 4 }),
      event(1001, 'leader-changed', { leader: 'n3', term: 4 }),
      event(4000, 'member-lost', { node: 'n1', incarnation: 2, unsafe: false }),
      begins(4010, '4.1', ['n1 is lost']),
      event(5000, 'fence-run-ended', {
        target: 'n1',
        device: 'ipmi',
        action: 'reboot',
        node: 'n3',
        ok: true,
        tookMs: 1400,
        output: 'Success: Rebooted',
      }),
      done(9000, 'start', 'n3'),
      ends(9001, '4.1'),
    ]);
    expect(others).toEqual([]);
    expect(story).toMatchObject({
      id: '4.1',
      level: 'fault',
      causes: ['n1 was lost'],
      effects: [
        'n3 became the leader (term 4)',
        'n1 was fenced by ipmi in 1.4 s',
        'web started on n3 (8.0 s into the incident)',
      ],
    });
  });

  test('an event after the cluster has become idle starts a new incident', () => {
    const stories = storiesOf([
      event(0, 'audit', {
        ...{ index: 1, version: 7, who: 'alice', host: 'n1' },
        ...{ action: 'configure', reason: 'crm x', atMs: 0 },
      }),
      begins(10, '1.1', ['the configuration changed']),
      done(20_000, 'stop', 'n1'),
      done(21_000, 'start', 'n2'),
      ends(21_001, '1.1'),
      event(60_000, 'member-lost', { node: 'n2', incarnation: 2, unsafe: false }),
    ]);
    expect(stories.map(({ causes }) => causes)).toEqual([
      ['alice on n1: crm x (version 7)'],
      ['n2 was lost'],
    ]);
    expect(stories[0]?.effects).toEqual(['web moved n1 -> n2 (21.0 s into the incident)']);
  });

  test('a configuration change right after the cluster became idle starts a new incident', () => {
    const change = (atMs: number, version: number) =>
      event(atMs, 'audit', {
        ...{ index: version, version, who: 'alice', host: 'n1' },
        ...{ action: 'configure', reason: `change ${version}`, atMs },
      });
    const stories = storiesOf([
      event(0, 'leader-changed', { leader: 'n2', term: 3 }),
      begins(1000, '3.1', ['n1 joined the cluster']),
      done(2000, 'start', 'n1'),
      ends(2001, '3.1'),
      change(2500, 1),
      change(2600, 2),
      begins(2700, '3.2', ['the configuration changed']),
      change(2800, 3),
      ends(3000, '3.2'),
    ]);
    expect(stories.map(({ id, atMs }) => [id, atMs])).toEqual([
      ['3.1', 0],
      ['3.2', 2500],
    ]);
    expect(stories[1]?.causes).toHaveLength(3);
  });

  test('a transition that was lost with its leader does not keep an incident open', () => {
    const stories = storiesOf([
      begins(0, '1.1', ['x']),
      event(5000, 'leader-changed', { leader: 'n2', term: 2 }),
      event(100_000, 'member-lost', { node: 'n1', incarnation: 2, unsafe: false }),
    ]);
    expect(stories).toHaveLength(2);
  });

  test("a late transition and a node's admission belong to the incident that preceded them", () => {
    const stories = storiesOf([
      event(0, 'member-lost', { node: 'n2', incarnation: 2, unsafe: false }),
      begins(5000, '2.1', ['n2 is lost']),
      ends(5100, '2.1'),
      event(60_000, 'booted', { node: 'n2', incarnation: 3 }),
      event(64_000, 'member-admitted', { node: 'n2', incarnation: 3 }),
    ]);
    expect(stories.map(({ causes }) => causes)).toEqual([
      ['n2 was lost'],
      ['n2 rejoined the cluster (incarnation 3)'],
    ]);
  });

  test('an instance that is no longer promoted is a fault, but one found running by a probe is not', () => {
    const check = (targetRc: number, more = {}) => ({
      ...done(0, 'monitor', 'n1', 'db'),
      fields: { ...done(0, 'monitor', 'n1', 'db').fields, failed: true, targetRc, ...more },
    });
    const checks = [check(8), check(7), check(7, { rcCode: 8 })];
    const stories = checks.map((each) => storiesOf([each])[0]);
    expect(stories.map((story) => [story?.level, story?.causes[0]])).toEqual([
      ['fault', 'db: monitor on n1 FAILED after 800 ms: not promoted'],
      ['note', 'db was found running on n1'],
      ['note', 'db was found promoted on n1'],
    ]);
  });

  test('a cluster stop and the next start are separate incidents', () => {
    const stories = storiesOf([
      event(0, 'audit', { index: 9, who: 'alice', host: 'n1', action: 'stop-all', reason: '', atMs: 0 }),
      begins(10, '2.7', ['n1 is leaving the cluster']),
      event(900, 'leader-changed', { leader: 'n2', term: 3 }),
      begins(910, '3.1', ['n1 is leaving the cluster']),
      event(60_000, 'booted', { node: 'n1', incarnation: 4 }),
      event(60_500, 'booted', { node: 'n2', incarnation: 4 }),
      event(62_000, 'leader-changed', { leader: 'n1', term: 4 }),
      begins(63_000, '4.1', ['n1 joined the cluster']),
      ends(64_000, '4.1'),
    ]);
    expect(stories.map(({ atMs, id }) => [atMs, id])).toEqual([
      [0, '2.7'],
      [60_000, '4.1'],
    ]);
  });

  test("log entries are listed in log order, regardless of the nodes' clocks", () => {
    const change = (atMs: number, index: number) =>
      event(atMs, 'audit', {
        ...{ index, version: index, who: 'alice', host: 'n1' },
        ...{ action: 'configure', reason: `change ${index}`, atMs },
      });
    const [story] = storiesOf([change(1000, 8), change(1500, 7), change(1600, 9)]);
    expect(story?.causes.map((cause) => cause.slice(-2, -1))).toEqual(['7', '8', '9']);
  });

  test('resource and node filters match whole names only', () => {
    const lost = event(0, 'running-twice', { resource: 'web:1', node: 'n1.example' });
    const about = (resource?: string, node?: string) =>
      isAbout(lost, { resources: resource ? [resource] : [], nodes: node ? [node] : [] });
    expect([about('web'), about('we'), about('web', 'n1.example'), about('web', 'n1')]).toEqual([
      true,
      false,
      true,
      false,
    ]);
  });
});
