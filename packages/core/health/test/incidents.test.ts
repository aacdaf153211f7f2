import { type StatusReport, statusWarning, warningFields } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';
import { node, resource, status } from '../../../libraries/admin/test/status-fixtures.ts';
import { assess, IncidentDetector, IncidentLedger, parseLedger, recoveryOf } from '../src/index.ts';

const DELAYS = { outageMs: 10_000, warningMs: 60_000, maintenanceMs: 3_600_000 };
const STOPPED = { role: 'Stopped', nodes: [], sinceMs: 0 } as const;
const FAILURE = { resource: 'web', node: 'n1', operation: 'start', rcCode: 1, failCount: 1e6, atMs: 0 };

/** A leader that evaluates its status once a second. */
class Leader {
  readonly ledger = new IncidentLedger();
  readonly opened: string[] = [];
  readonly #detector = new IncidentDetector(() => `i${this.#ids++}`);
  #ids = 0;
  #nowMs = 0;

  get open() {
    return this.ledger.open.map(({ incident }) => incident);
  }

  show(changes: Partial<StatusReport>, seconds: number): this {
    const report = status(changes);
    const since = { nowMs: this.#nowMs, wallMs: this.#nowMs };
    for (let left = seconds; left > 0; left--) {
      this.#nowMs += 1000;
      const now = { nowMs: this.#nowMs, wallMs: this.#nowMs };
      if (report.quorate) this.#detector.observe(report, this.ledger.open, now);
      else this.#detector.observeLeaderless(report, this.ledger.open, since, false);
      for (const entry of this.#detector.decide(this.ledger.open, DELAYS, now, report.quorate)) {
        if (!this.ledger.get(entry.incident.id)) this.opened.push(entry.incident.code);
        this.ledger.put(entry);
      }
    }
    return this;
  }
}

describe('the cause of an incident', () => {
  const failing = (exitReason: string, retryInMs: number) => ({
    resources: [resource('web', STOPPED)],
    failures: [{ ...FAILURE, exitReason, retryInMs }],
  });

  test('follows the condition, and reaches a copy of the ledger in any order', () => {
    const leader = new Leader().show(failing('unknown directive "x"', 6000), 15);
    const earlier = leader.ledger.toData();
    expect(leader.open).toMatchObject([{ cause: 'unknown directive "x" (start failed on n1)' }]);
    leader.show(failing('port 80 is in use', 6000), 2);
    const later = parseLedger(JSON.parse(JSON.stringify(leader.ledger.toData())));
    for (const order of [
      [earlier, later],
      [later, earlier],
    ]) {
      const copy = new IncidentLedger();
      for (const data of order) copy.merge(data!);
      expect(copy.open).toMatchObject([{ incident: { cause: 'port 80 is in use (start failed on n1)' } }]);
    }
    expect(leader.opened).toEqual(['RESOURCE_DOWN']);
  });

  test('has no countdown, which would be out of date at once', () => {
    const leader = new Leader().show(failing('bad', 6000), 15);
    const before = leader.ledger.toData();
    expect(leader.show(failing('bad', 3000), 2).ledger.toData()).toEqual(before);
  });
});

test('the next step of a loss of quorum keeps its precondition, and the summary names what may be down', () => {
  const remedy = {
    precondition: 'If you have verified that n2 is off',
    arguments: ['node', 'confirm', 'n2'],
  };
  const lastSeen = [{ id: 'web', node: 'n2', role: 'Started', failed: false }] as const;
  const alone = {
    quorate: false,
    leader: null,
    votes: { total: 2, present: 1, needed: 2 },
    nodes: [node('n1'), node('n2', { state: 'unknown' })],
    resources: [resource('web', { role: 'Unknown', nodes: [], lastSeen })],
    ...warningFields([statusWarning('FENCING_UNCONFIRMED', 'n2 has not been fenced.', { remedy })]),
  };
  const [incident] = new Leader().show(alone, 15).open;
  expect(incident).toMatchObject({
    help: 'If you have verified that n2 is off: holdfast node confirm n2',
    remedy,
  });
  expect(incident?.summary).toContain('The state of web is unknown.');
});

test('resources that wait for their first start open no incident within the warning delay', () => {
  const transition = { id: '1.2', state: 'running', pending: 96, done: 0 } as const;
  const loading = { transition, resources: [resource('web', STOPPED)] };
  expect(new Leader().show(loading, 55).opened).toEqual([]);
  expect(new Leader().show(loading, 65).opened).toEqual(['RESOURCE_DOWN']);
});

test('a lost node opens no incident about redundancy while the forecast is being computed', () => {
  const forecast = [{ member: 'n1', quorum: false, proof: true, stops: [] }];
  const lost = { nodes: [node('n1'), node('n2'), node('n3', { state: 'unclean' })] };
  expect(new Leader().show({ forecast }, 5).show(lost, 120).opened).toEqual(['FENCING_FAILED']);
});

test('the incident of a clone stays open while the restart of its instance is slow and then fails', () => {
  const instance = (on: string, role: 'Started' | 'Starting', failed = false) => ({
    id: 'web',
    node: on,
    role,
    failed,
  });
  const failures = [{ ...FAILURE, node: 'n2', exitReason: null }];
  const clone = (instances: ReturnType<typeof instance>[], more = {}) => ({
    failures,
    resources: [resource('web', { copies: instances, nodes: instances.map((each) => each.node), ...more })],
  });
  const leader = new Leader()
    .show(clone([instance('n1', 'Started'), instance('n2', 'Started', true)], { failed: true }), 15)
    .show(clone([instance('n1', 'Started'), instance('n2', 'Starting')]), 30)
    .show(clone([instance('n1', 'Started')], { lacking: 1 }), 120);
  expect([leader.opened, leader.open.length]).toEqual([['RESOURCE_DEGRADED'], 1]);
  expect(leader.show({ resources: [resource('web', STOPPED)], failures }, 15).opened).toContain(
    'RESOURCE_DOWN',
  );
  expect(leader.show(clone([instance('n1', 'Started'), instance('n2', 'Started')]), 15).open).toEqual([]);
});

test('an action that has outlasted the warning delay is as critical in the status as its incident', () => {
  const resources = [resource('web', { role: 'Starting', sinceMs: 0 })];
  const incidents = new Leader().show({ resources }, 65).open;
  expect([status({ resources }), status({ resources, incidents })].map((each) => assess(each).level)).toEqual(
    ['warning', 'critical'],
  );
});

test('an incident about redundancy does not end because the resource at risk has gone down', () => {
  const loss = { member: 'n1', quorum: true, proof: true, stops: [] };
  const leader = new Leader().show({ forecast: [{ ...loss, stops: [{ resource: 'web' }] }] }, 65);
  leader.show({ forecast: [loss], resources: [resource('web', STOPPED)] }, 30);
  expect(leader.open.map(({ code }) => code).sort()).toEqual(['NO_REDUNDANCY', 'RESOURCE_DOWN']);
});

test('the summary stops naming a resource that is back, and a cleanup does not erase the cause', () => {
  const failures = [{ ...FAILURE, exitReason: 'bad' }];
  const web = resource('web', { ...STOPPED, reason: 'no node' });
  const leader = new Leader().show({ failures, resources: [web, { ...web, id: 'ip' }] }, 15);
  expect(leader.open).toMatchObject([{ summary: 'web, ip are not running' }]);
  leader.show({ failures, resources: [web, resource('ip')] }, 3);
  leader.show({ resources: [resource('web', { role: 'Starting', sinceMs: 0 }), resource('ip')] }, 3);
  expect(leader.open).toMatchObject([
    { summary: 'web is not running', cause: 'bad (start failed on n1); no node' },
  ]);
});

test('an offline node that holds DLM locks opens an incident, unless it awaits fencing or is drained', () => {
  const about = { nodes: ['n3'] };
  const locks = statusWarning('DLM_MEMBER_OFFLINE', 'n3 is offline but still holds DLM locks.', about);
  const opened = (state: 'offline' | 'unclean', warnings = [locks]) =>
    new Leader().show(
      { nodes: [node('n1'), node('n2'), node('n3', { state })], ...warningFields(warnings) },
      70,
    ).opened;
  expect(opened('offline')).toEqual(['NODE_DOWN', 'DLM_MEMBER_OFFLINE']);
  expect(opened('unclean')).toEqual(['FENCING_FAILED']);
  expect(opened('offline', [locks, statusWarning('NODE_DRAINING', 'n3 is drained.', about)])).toEqual([]);
});

test('an incident keeps its cause when only a consequence without a cause is left', () => {
  const failures = [{ ...FAILURE, operation: 'monitor', exitReason: 'crashed' }];
  const visitors = resource('visitors', { sinceMs: 0, failed: true });
  const leader = new Leader().show(
    { failures, resources: [resource('web', { sinceMs: 0, role: 'Stopping' }), visitors] },
    15,
  );
  leader.show({ resources: [resource('web'), visitors] }, 3);
  expect(leader.open).toMatchObject([
    { summary: 'visitors has failed', cause: 'crashed (monitor failed on n1)' },
  ]);
});

test('an open incident says that its resources are back only while the status shows it', () => {
  const down = resource('web', { ...STOPPED, reason: 'no node' });
  const [incident] = new Leader().show({ resources: [down, { ...down, id: 'ip' }] }, 15).open;
  const recovery = (changes: Partial<StatusReport>) => recoveryOf(incident!, status(changes));
  const resources = [resource('web'), resource('ip')];
  expect(recovery({ resources })).toBe('web, ip are running again, and being watched');
  expect(recovery({ resources, quorate: false })).toBeUndefined();
  expect(recovery({ resources: [down, resource('ip')] })).toBeUndefined();
  expect(recovery({ resources: [resource('web', { maintenance: true }), resource('ip')] })).toBeUndefined();
});

test('a step of the recovery does not become the cause of an incident', () => {
  const failures = [{ ...FAILURE, exitReason: 'bad' }];
  const waiting = resource('web', {
    ...STOPPED,
    reason: 'waits for a probe',
    reasonParts: { waiting: true },
  });
  const leader = new Leader().show({ failures, resources: [resource('web', STOPPED)] }, 15);
  expect(leader.show({ resources: [waiting] }, 3).open).toMatchObject([
    { cause: 'bad (start failed on n1)' },
  ]);
});

describe('a resource that is down before the incident of another opens', () => {
  const waiting = resource('app', { ...STOPPED, reason: 'waits for web', reasonParts: { waiting: true } });
  const barred = resource('app', { ...STOPPED, reason: 'must run with web' });
  const failure = { ...FAILURE, exitReason: 'bad' };
  const web = { resources: [resource('web', STOPPED)], failures: [failure] };
  /** A restart stops `app` long before `web`, whose start then fails on one node after another. */
  const restarting = () =>
    new Leader()
      .show({ resources: [resource('web'), waiting] }, 25)
      .show({ ...web, resources: [...web.resources, waiting] }, 15);

  test('joins it when it turns out that it cannot start either', () => {
    const leader = restarting().show({ ...web, resources: [...web.resources, barred] }, 15);
    expect(leader.open).toMatchObject([{ resources: ['web', 'app'] }]);
  });

  test('has its own incident if it fails itself', () => {
    const failures = [failure, { ...failure, resource: 'app' }];
    const leader = restarting().show({ resources: [...web.resources, barred], failures }, 15);
    expect(leader.open).toMatchObject([{ resources: ['web'] }, { resources: ['app'] }]);
  });
});
