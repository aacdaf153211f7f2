import { isAbout, storiesOf, timelineOf } from '@holdfast/admin';
import type { EventFields, EventName, HistoryEvent, Incident } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';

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

describe('grouping history events into entries', () => {
  test('a reset by a watchdog is listed, although no fence agent ran', () => {
    const [story] = storiesOf([
      event(1000, 'member-lost', { node: 'n2', incarnation: 1, unsafe: false }),
      event(9000, 'fenced', { target: 'n2', targetIncarnation: 1, device: 'watchdog', action: 'reboot' }),
    ]);
    expect(story?.effects.join()).toContain('n2 was fenced by watchdog');
  });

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
        'web started on n3 (after 8.0 s)',
      ],
    });
  });

  test('an event after the cluster has become idle starts a new entry', () => {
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
    expect(stories[0]?.effects).toEqual(['web moved n1 -> n2 (after 21.0 s)']);
  });

  test('a failure is not part of a change that only mentions its resource', () => {
    const stories = storiesOf([
      event(0, 'audit', {
        ...{ index: 1, version: 7, who: 'alice', host: 'n1' },
        ...{ action: 'configure', reason: 'configure order o web report', atMs: 0 },
      }),
      begins(10, '1.1', ['the configuration changed']),
      done(900, 'start', 'n1', 'report'),
      ends(901, '1.1'),
      event(2000, 'operation-ended', {
        ...{ resource: 'web', operation: 'monitor', node: 'n1', transition: null, intervalMs: 1000 },
        ...{ rcCode: 7, opStatus: 0, failed: true, tookMs: 5, reason: null },
      }),
    ]);
    expect(stories.map(({ level }) => level === 'fault')).toEqual([false, true]);
  });

  test('a configuration change right after the cluster became idle starts a new entry', () => {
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

  test('the return of a lost node is listed, but not the leader that it finds', () => {
    const stories = storiesOf([
      event(0, 'member-lost', { node: 'n2', incarnation: 2, unsafe: false }),
      { ...event(3000, 'booted', {} as EventFields['booted']), from: 'n2' },
      { ...event(3500, 'leader-changed', { leader: 'n1', term: 5 }), from: 'n2' },
      event(4000, 'member-admitted', { node: 'n2', incarnation: 3 }),
    ]);
    expect(stories.map(({ causes, effects }) => [causes, effects])).toEqual([
      [['n2 was lost'], ['n2 rejoined the cluster (incarnation 3)']],
    ]);
  });

  test('a crash loop does not stay in the entry of the command that preceded it', () => {
    const crash = (atMs: number) => {
      const monitor = done(atMs, 'monitor', 'n1');
      const fields = { ...monitor.fields, transition: null, intervalMs: 1000, rcCode: 7, failed: true };
      return { ...monitor, fields };
    };
    const command = { index: 1, version: 7, who: 'alice', host: 'n1', action: 'configure', atMs: 0 };
    const stories = storiesOf([
      event(0, 'audit', { ...command, reason: 'holdfast resource start web' }),
      ...[1, 2, 3, 4, 5].map((second) => crash(second * 1000)),
    ]);
    expect(stories.map(({ atMs, endMs }) => [atMs, endMs])).toEqual([
      [0, 1000],
      [2000, 5000],
    ]);
  });

  test('a transition that was lost with its leader does not keep an entry open', () => {
    const stories = storiesOf([
      begins(0, '1.1', ['x']),
      event(5000, 'leader-changed', { leader: 'n2', term: 2 }),
      event(100_000, 'member-lost', { node: 'n1', incarnation: 2, unsafe: false }),
    ]);
    expect(stories.at(-1)).toMatchObject({ atMs: 100_000, causes: ['n1 was lost'] });
  });

  test("a late transition and a node's admission belong to the entry that preceded them", () => {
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

  test('a cluster stop and the next start are separate entries', () => {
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

const on = (from: string, each: HistoryEvent): HistoryEvent => ({ ...each, from });
const failed = (each: HistoryEvent, more: object): HistoryEvent => ({
  ...each,
  fields: { ...each.fields, failed: true, rcCode: 1, ...more },
});
const command = (atMs: number, version: number, reason: string) =>
  event(atMs, 'audit', {
    index: version,
    version,
    who: 'alice',
    host: 'n1',
    action: 'configure',
    reason,
    atMs,
  });

/** A start of `web` that fails and is retried `times` times, a minute apart. */
function retries(times: number): HistoryEvent[] {
  return Array.from({ length: times }, (_, round) => {
    const [atMs, transition] = [round * 60_000, `1.${round + 1}`];
    return [
      begins(atMs, transition, ['retrying a resource that failed to start']),
      failed(done(atMs + 900, 'start', 'n1'), { transition, tookMs: 800 + round, output: 'bad web.conf' }),
      ends(atMs + 901, transition),
    ];
  }).flat();
}

describe('the loss of quorum', () => {
  const lost = on('n3', event(1000, 'quorum-lost', { node: 'n3', term: 2, missing: ['n1', 'n2'] }));
  const back = (term: number) =>
    on('n3', event(121_000, 'quorum-reached', { node: 'n3', term, lostForMs: 120_000 }));

  test('is one entry with its duration', () => {
    const leaderLost = on('n3', event(990, 'leader-lost', { leader: 'n1', term: 2 }));
    expect(storiesOf([leaderLost, lost, back(3)])).toMatchObject([
      {
        level: 'fault',
        causes: ['the leader n1 was lost', 'the cluster lost quorum: n3 had no contact with n1, n2'],
        effects: ['the cluster regained quorum after 2 min'],
      },
    ]);
  });

  test('is attributed to the isolated node if the others kept their leader', () => {
    const declared = event(1100, 'member-lost', { node: 'n3', incarnation: 1, unsafe: false });
    expect(storiesOf([lost, declared, back(2)])[0]?.causes).toContain(
      'n3 lost quorum (no contact with n1, n2); the other nodes kept it',
    );
  });

  test('is attributed to a leader that the others had replaced before it noticed', () => {
    const replaced = event(900, 'leader-changed', { leader: 'n1', term: 3 });
    expect(storiesOf([replaced, lost, back(3)]).flatMap(({ causes }) => causes)).toContain(
      'n3 lost quorum (no contact with n1, n2); the other nodes kept it',
    );
  });
});

test('retries are folded into one entry', () => {
  expect(storiesOf(retries(5))).toMatchObject([{ id: '1.5', repeats: 5, atMs: 0, endMs: 240_901 }]);
  expect(storiesOf(retries(5), { isFolded: false })).toHaveLength(5);
});

test('the retries of a fencing are one entry, which gives the last failure', () => {
  const steps = [{ operation: 'stonith', resource: '', node: 'n2' }];
  const retry = (number: number, causes: string[], fails: boolean) => {
    const [atMs, transition] = [number * 30_000, `1.${number}`];
    const run = {
      target: 'n2',
      device: 'ipmi',
      action: 'reboot',
      node: 'n1',
      tookMs: 5,
      output: 'no route',
    } as const;
    return [
      event(atMs, 'transition', {
        transition,
        actions: 1,
        causes,
        causeTypes: causes.map(() => 'other'),
        steps,
      }),
      ...(fails ? [event(atMs + 5, 'fence-run-ended', { ...run, ok: false })] : []),
      ...(fails
        ? [
            event(atMs + 6, 'fencing-failed', {
              target: 'n2',
              reason: 'no route',
            } as EventFields['fencing-failed']),
          ]
        : []),
      ends(atMs + 9, transition),
    ];
  };
  const events = [
    retry(1, ['waiting', 'timer'], false),
    retry(2, ['timer'], true),
    retry(3, ['waiting'], false),
  ];
  expect(storiesOf(events.flat())).toMatchObject([{ id: '1.2', level: 'fault', repeats: 3, endMs: 90_009 }]);
});

test('a command is not listed as the cause of the recovery of another resource', () => {
  const stories = storiesOf([
    failed(done(0, 'monitor', 'n1', 'db'), { transition: null, intervalMs: 1000, rcCode: 7, targetRc: 0 }),
    command(5, 7, 'holdfast resource create web'),
    begins(10, '1.1', ['db_monitor_1000 on n1: not running', 'the configuration changed']),
    done(900, 'stop', 'n1', 'db'),
    done(950, 'start', 'n2'),
    ends(951, '1.1'),
  ]);
  expect(stories.map(({ level, effects }) => [level, effects.map((each) => each.split(' (')[0])])).toEqual([
    ['fault', ['db stopped on n1']],
    ['change', ['web started on n2']],
  ]);
});

test('a post-mortem folds repeated failures and their output, and omits other resources', () => {
  const incident: Incident = {
    ...{ id: 'iaaaaaa', code: 'RESOURCE_DOWN', severity: 'critical', summary: 'web is not running' },
    ...{ cause: null, help: null, nodes: [], resources: ['web'], sinceMs: 0 },
  };
  const other = failed(done(30_000, 'monitor', 'n1', 'db'), { transition: null, output: 'unrelated' });
  const { timeline, outputs } = timelineOf([...retries(3), other], incident);
  expect(timeline).toMatchObject([{ isFault: true, repeats: 3, atMs: 900, endMs: 120_900 }]);
  expect(outputs).toMatchObject([{ operation: 'start of web', output: 'bad web.conf', repeats: 3 }]);
});

test('the repair of a database is listed, although it happens during a transition', () => {
  const stories = storiesOf([
    begins(10, '1.1', ['the configuration changed']),
    event(500, 'attributes', { node: 'n1', changes: { 'repair-of-db': 'moved the old data' } }),
    done(900, 'start', 'n1', 'db'),
    ends(901, '1.1'),
  ]);
  expect(stories.flatMap(({ causes }) => causes).join()).toContain('moved the old data');
});

test.each([
  [{ action: 'member n2 moved to 10.0.0.2:7000' }, 500],
  [{ action: 'member n2 moved to 10.0.0.2:7000' }, 8000],
  [{ action: 'cleanup of all resources on all nodes' }, 500],
  [{ action: 'configure', version: 3 }, 500],
])(
  'the moves of a daemon that shuts down are not attributed to the command %j, %i ms before',
  (audit, atMs) => {
    const stories = storiesOf([
      event(0, 'audit', { index: 1, who: 'ann', host: 'n1', reason: 'command', atMs: 0, ...audit }),
      event(atMs, 'transition', {
        transition: '1.1',
        actions: 2,
        causes: ['n2 goes'],
        causeTypes: ['membership'],
        steps: [],
      }),
      done(atMs + 100, 'stop', 'n2'),
      done(atMs + 200, 'start', 'n1'),
      ends(atMs + 201, '1.1'),
    ]);
    expect(stories).toMatchObject([
      { effects: [] },
      { causes: ['n2 goes'], effects: [expect.stringContaining('web')] },
    ]);
  },
);

test('the type of a cause decides, whatever its text', () => {
  const stories = storiesOf([
    event(0, 'audit', {
      index: 1,
      version: 3,
      who: 'ann',
      host: 'n1',
      action: 'configure',
      reason: 'x',
      atMs: 0,
    }),
    event(5000, 'transition', {
      transition: '1.1',
      actions: 1,
      causes: ['the recheck timer expired'],
      causeTypes: ['configuration'],
      steps: [],
    }),
  ]);
  expect(stories).toHaveLength(1);
});
