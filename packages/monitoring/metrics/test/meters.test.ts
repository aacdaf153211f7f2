import type { AgentResult, AgentRun } from '@holdfast/ports';
import type { TypedEvent } from '@holdfast/protocol';
import { expect, test } from 'vitest';
import { AgentMeter } from '../src/agent-meter.ts';
import { DowntimeMeter } from '../src/downtime-meter.ts';
import { FailoverMeter } from '../src/failover-meter.ts';
import { type MetricFamily, writeMetrics } from '../src/metric-family.ts';
import { node, resource, statusOf } from './cluster-fixtures.ts';

const lines = async (families: readonly MetricFamily[], pattern: RegExp) =>
  (await writeMetrics(families)).split('\n').filter((line) => pattern.test(line));

test('downtime counts from the last heartbeat of the lost node until the service runs elsewhere', () => {
  const meter = new DowntimeMeter();
  const well = (at: string) => statusOf({ resources: [resource('web', [{ node: at }])] });
  const links = [{ link: 0, up: false, lastHeardMs: 1_200 }];
  const down = statusOf({
    nodes: [node('n1'), node('n2', { state: 'unclean', links })],
    resources: [resource('web', [], { sinceMs: 5 })],
  });
  const seconds = (nowMs: number) => [...meter.samples(nowMs)].map(({ value }) => value);
  meter.observe(well('n2'), 10_000);
  meter.observe(down, 20_000);
  expect(seconds(20_300)).toEqual([1.5]);
  meter.observe(down, 20_500);
  meter.observe(well('n1'), 21_000);
  expect(seconds(99_000)).toEqual([2.2]);
  // Simulate half a minute without quorum, during which nothing runs.
  meter.observe(well('n1'), 22_000);
  meter.observe(statusOf({ resources: [resource('web', [], { sinceMs: 5 })] }), 52_000);
  expect(seconds(52_000)).toEqual([32.2]);
  meter.observe(statusOf({}), 99_000);
  expect(seconds(99_000)).toEqual([]);
});

test('an outage is reported once, when it ends, and a quick first start is none', () => {
  const meter = new DowntimeMeter();
  const observe = (nowMs: number, sinceMs?: number) => {
    const web = sinceMs === undefined ? resource('web', [{ node: 'n1' }]) : resource('web', [], { sinceMs });
    return meter.observe(statusOf({ resources: [web] }), nowMs);
  };
  const outage = { resource: 'web', sinceMs: 2900, untilMs: 5000 };
  const reported = [observe(1000, 1000), observe(2000), observe(3000, 2900), observe(5000), observe(6000)];
  expect(reported).toEqual([[], [], [], [outage], []]);
});

test.each([
  ['a new resource', [], false],
  ['a resource that was stopped on purpose', [resource('web', [], { disabled: true })], false],
  ['a new resource that fails', [], true],
])('the slow first start of %s is an outage only after a failure', (_, before, failed) => {
  const meter = new DowntimeMeter();
  meter.observe(statusOf({ resources: before }), 0);
  meter.observe(statusOf({ resources: [resource('web', [], { sinceMs: 1000, failed })] }), 1000);
  expect(meter.observe(statusOf({ resources: [resource('web', [{}])] }), 60_000)).toHaveLength(
    failed ? 1 : 0,
  );
});

const event = (name: TypedEvent['event'], atMs: number, fields: object) =>
  ({ event: name, atMs, fields, level: 'info', message: '' }) as unknown as TypedEvent;

test('a failover is measured by phase', async () => {
  const meter = new FailoverMeter();
  const start = [{ operation: 'start', resource: 'web', node: 'n1' }];
  for (const each of [
    event('member-lost', 1_000, { node: 'n2', incarnation: 1, unsafe: false, silentMs: 1_050 }),
    event('fenced', 4_000, { target: 'n2', device: 'pdu', action: 'reboot' }),
    event('transition', 4_050, { transition: '1.2', steps: start }),
    event('transition-ended', 4_500, { transition: '1.2', phase: 'complete' }),
    // A later start of another service is not a failover.
    event('transition', 90_000, { transition: '1.3', steps: start }),
    event('transition-ended', 95_000, { transition: '1.3', phase: 'complete' }),
  ])
    meter.onEvent(each);
  expect(await lines(meter.families(), /_(sum|count)\{/)).toEqual([
    'holdfast_failover_duration_seconds_sum{phase="detect"} 1.05',
    'holdfast_failover_duration_seconds_count{phase="detect"} 1',
    'holdfast_failover_duration_seconds_sum{phase="fence"} 3',
    'holdfast_failover_duration_seconds_count{phase="fence"} 1',
    'holdfast_failover_duration_seconds_sum{phase="start"} 0.5',
    'holdfast_failover_duration_seconds_count{phase="start"} 1',
  ]);
});

test('a failover whose transition is superseded is counted once everything has started', async () => {
  const starts = (name: string) => [{ operation: 'start', resource: name, node: 'n1' }];
  const lost = [
    event('member-lost', 1_000, { node: 'n2', incarnation: 1, unsafe: false, silentMs: 1_000 }),
    event('fenced', 2_000, { target: 'n2', device: 'pdu', action: 'reboot' }),
    event('transition', 2_000, { transition: '1.2', steps: starts('web') }),
    event('transition-ended', 2_500, { transition: '1.2', phase: 'superseded', failed: 0 }),
  ];
  const measured = async (more: readonly TypedEvent[]) => {
    const meter = new FailoverMeter();
    for (const each of [...lost, ...more]) meter.onEvent(each);
    return (await lines(meter.families(), /_sum\{phase="start"/)).join();
  };
  const startSample = (seconds: number) => `holdfast_failover_duration_seconds_sum{phase="start"} ${seconds}`;
  expect(await measured([])).toBe(startSample(0.5));
  expect(await measured([event('transition', 2_510, { transition: '1.3', steps: [] })])).toBe(
    startSample(0.5),
  );
  const nextTransition = event('transition', 2_510, { transition: '1.3', steps: starts('db') });
  expect(await measured([nextTransition])).toBe(startSample(0));
  const ended = event('transition-ended', 4_000, { transition: '1.3', phase: 'complete', failed: 0 });
  expect(await measured([nextTransition, ended])).toBe(startSample(2));
  const late = [nextTransition, ended].map((each) => ({ ...each, atMs: each.atMs + 30_000 }));
  expect(await measured(late)).toBe(startSample(32));
});

test('measures a two-voter failover, in which the peer is fenced before it is declared lost', async () => {
  const meter = new FailoverMeter();
  for (const each of [
    event('fence-run-ended', 4_000, { target: 'n2', ok: true, tookMs: 3_000 }),
    event('sole-voter', 4_000, { target: 'n2', device: 'pdu' }),
    event('leader-changed', 4_100, { leader: 'n1', term: 2 }),
    event('member-lost', 4_500, { node: 'n2', incarnation: 1, unsafe: false, silentMs: 4_250 }),
  ])
    meter.onEvent(each);
  expect(await lines(meter.families(), /_sum\{/)).toEqual([
    'holdfast_failover_duration_seconds_sum{phase="detect"} 1.25',
    'holdfast_failover_duration_seconds_sum{phase="fence"} 3',
    'holdfast_failover_duration_seconds_sum{phase="start"} 0',
  ]);
});

test('agent runs are measured and passed through unchanged', async () => {
  const meter = new AgentMeter();
  let emitResult: (result: AgentResult) => void = () => undefined;
  const started: number[] = [];
  const runner = meter.wrapAgentRunner({
    start: async (onResult) => {
      emitResult = onResult;
    },
    run: ({ runId }) => void started.push(runId),
    cancel: () => undefined,
    stop: async () => undefined,
  });
  const results: number[] = [];
  await runner.start(({ runId }) => void results.push(runId));
  const run = { class: 'ocf', provider: 'heartbeat', type: 'IPaddr2', resource: 'ip', intervalMs: 0 };
  const monitor = { ...run, operation: 'monitor', timeoutMs: 20_000 };
  runner.run({ ...monitor, runId: 1, attributes: { CRM_meta_op_target_rc: '7' } } as AgentRun);
  runner.run({ ...monitor, runId: 2, attributes: {} } as AgentRun);
  emitResult({ runId: 1, rcCode: 7, opStatus: 0, execTimeMs: 30, queueTimeMs: 0 });
  emitResult({ runId: 2, rcCode: 1, opStatus: 2, execTimeMs: 20_000, queueTimeMs: 0 });
  expect([started, results]).toEqual([
    [1, 2],
    [1, 2],
  ]);
  await Promise.resolve();
  const labels = '{agent="ocf:heartbeat:IPaddr2",action="monitor"}';
  expect(await lines(meter.families(), /_(count|sum|total|timeout_seconds)\{/)).toEqual([
    `holdfast_agent_duration_seconds_sum${labels} 20.03`,
    `holdfast_agent_duration_seconds_count${labels} 2`,
    `holdfast_agent_timeout_seconds${labels} 20`,
    `holdfast_agent_failures_total${labels} 1`,
  ]);
});
