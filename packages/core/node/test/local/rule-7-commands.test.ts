import type { GraphAction } from '@holdfast/model';
import type { AgentResult, AgentRun } from '@holdfast/ports';
import type { Command, MemberReport } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';
import { provesStopped } from '../../../cluster-state/src/reports/history-records.ts';
import { CommandGuard } from '../../../operations/src/command-guard.ts';
import { OperationExecutor } from '../../../operations/src/operation-executor.ts';
import { PersistedNodeState } from '../../../operations/src/persisted-node-state.ts';
import { Runner } from '../../../operations/src/runner.ts';
import { Reporter } from '../../src/local/reporter.ts';
import { Outbox } from '../../src/outbox.ts';
import { Timers } from '../../src/timers.ts';

function action(id: number, operation: string, attributes: Record<string, string> = {}): GraphAction {
  return {
    id,
    kind: 'resource',
    operation,
    operationKey: `web_${operation}_${attributes.CRM_meta_interval ?? 0}`,
    onNode: 'n1',
    resource: { id: 'web', class: 'ocf', provider: 'x', type: 'Dummy' },
    attributes,
    downed: [],
  };
}

class ExecutorHarness {
  refusal: string | null = null;
  appliedIndex = 10;
  readonly outbox = new Outbox('n1', 'c');
  readonly executor: OperationExecutor;
  nowMs = 0;
  retries = 0;

  constructor() {
    const harness = this;
    const facts = {
      name: 'n1',
      incarnation: 4,
      startFailureIsFatal: true,
      monitorRetries: () => this.retries,
      expectsMonitor: () => true,
      checksMigration: () => false,
      currentMeta: () => undefined,
      restartsInPlace: () => false,
      hasRivals: () => false,
      keepsInstances: false,
      mayRestore: () => false,
      isConfigured: () => true,
      revisionsOf: () => '',
      isOwnedElsewhere: () => false,
      prefersAvailability: () => false,
      ownStopTimeout: () => undefined,
      mayHold: () => false,
      notGranted: () => null,
      get appliedIndex() {
        return harness.appliedIndex;
      },
      startsRefused: () => harness.refusal,
    };
    const persist = () => undefined;
    const memory = new PersistedNodeState({ records: new Map(), bootId: '', incarnation: 4, persist });
    this.executor = new OperationExecutor(facts, {
      outbox: this.outbox,
      runner: new Runner(this.outbox),
      memory,
    });
  }

  command(what: GraphAction, token: Partial<Command['token']> = {}, afterIndex = 10): void {
    const full = { term: 2, transition: 1, configIndex: 5, incarnation: 4, ...token };
    this.executor.intake.accept({ kind: 'command', token: full, afterIndex, action: what }, this.nowMs);
    this.executor.advance(this.nowMs, this.nowMs);
  }

  runs(): AgentRun[] {
    const outputs = this.outbox.take();
    const runs = outputs.flatMap((output) => (output.kind === 'runAgent' ? [output.run] : []));
    return runs.filter(({ operation }) => operation !== 'meta-data');
  }

  finish(run: AgentRun | undefined, rcCode = 0, more: Partial<AgentResult> = {}): void {
    const runId = run?.runId ?? 0;
    const result = { runId, rcCode, opStatus: 0, execTimeMs: 1, queueTimeMs: 0, ...more };
    this.executor.result(result, this.nowMs, this.nowMs);
  }

  outcomes(): string[] {
    return this.executor.changes.results.map((each) => `${each.action} ${each.outcome}`);
  }
}

/** Returns a harness in which the resource is running and no result is pending. */
function started(): ExecutorHarness {
  const harness = new ExecutorHarness();
  harness.command(action(9, 'start'));
  harness.finish(harness.runs()[0]);
  harness.executor.changes.clear();
  return harness;
}

describe('rule 7: commands and their tokens', () => {
  test('a token with an older term, transition or configuration, or another incarnation, is refused', () => {
    const guard = new CommandGuard();
    guard.raise(3, 7, 50);
    const token = { term: 3, transition: 7, configIndex: 50, incarnation: 4 };
    expect(guard.refuse(token, 4)).toBeNull();
    expect(guard.refuse({ ...token, term: 2, transition: 99 }, 4)).not.toBeNull();
    expect(guard.refuse({ ...token, transition: 6 }, 4)).not.toBeNull();
    expect(guard.refuse({ ...token, configIndex: 49 }, 4)).not.toBeNull();
    expect(guard.refuse({ ...token, incarnation: 3 }, 4)).not.toBeNull();
  });

  // The leader sends a barrier when a command times out, and then relies on the command never taking effect.
  test('a command that waits for a log entry is refused after a barrier', () => {
    const harness = new ExecutorHarness();
    harness.command(action(1, 'start'), {}, 11);
    expect(harness.runs()).toEqual([]);
    harness.executor.intake.guard.raise(2, 2);
    harness.appliedIndex = 11;
    harness.executor.advance(harness.nowMs, harness.nowMs);
    expect(harness.runs()).toEqual([]);
    expect(harness.outcomes()).toEqual(['1 refused']);
  });

  test('a command is executed only once, however often it is delivered', () => {
    const harness = new ExecutorHarness();
    harness.command(action(1, 'start'));
    const runs = harness.runs();
    harness.command(action(1, 'start'));
    expect([...runs, ...harness.runs()]).toHaveLength(1);
    harness.finish(runs[0]);
    harness.command(action(1, 'start'));
    expect(harness.runs()).toEqual([]);
    expect(harness.outcomes()).toEqual(['1 done', '1 done']);
  });

  test('a command waits until the log entry that allows it is applied locally', () => {
    const harness = new ExecutorHarness();
    harness.command(action(1, 'start'), {}, 12);
    expect(harness.runs()).toEqual([]);
    harness.appliedIndex = 12;
    harness.executor.advance(1, 1);
    expect(harness.runs()).toHaveLength(1);
  });

  test('rules 5 and 6: a node without authority refuses starts, but still executes probes', () => {
    const harness = new ExecutorHarness();
    harness.refusal = 'no authority';
    harness.command(action(1, 'start'));
    harness.command(action(2, 'monitor', { CRM_meta_op_target_rc: '7' }));
    expect(harness.runs().map(({ operation }) => operation)).toEqual(['monitor']);
    expect(harness.outcomes()).toEqual(['1 refused']);
  });

  test('a stop cancels the running monitor, and queued monitors are not started', () => {
    const harness = new ExecutorHarness();
    harness.command(action(1, 'start'));
    harness.finish(harness.runs()[0]);
    harness.command(action(2, 'monitor', { CRM_meta_interval: '1000' }));
    harness.command(action(3, 'monitor', { CRM_meta_interval: '7000' }));
    const [hanging] = harness.runs();
    harness.command(action(4, 'stop'));
    expect(harness.outbox.take()).toContainEqual({ kind: 'cancelAgent', runId: hanging?.runId });
    harness.finish(hanging, 1, { opStatus: 1 });
    const runs = harness.runs();
    expect(runs.map(({ operation }) => operation)).toEqual(['stop']);
    harness.finish(runs[0]);
    expect(harness.outcomes()).toEqual(['1 done', '2 failed', '3 failed', '4 done']);
  });

  test('a start queued behind a long stop is refused if authority was lost in the meantime', () => {
    const harness = new ExecutorHarness();
    harness.command(action(1, 'stop'));
    const [stop] = harness.runs();
    harness.command(action(2, 'start'));
    harness.refusal = 'woke from a pause';
    harness.finish(stop);
    expect(harness.runs()).toEqual([]);
    expect(harness.outcomes()).toEqual(['1 done', '2 refused']);
  });

  test('S6: a newer leader invalidates the queued commands of an older one', () => {
    const harness = new ExecutorHarness();
    harness.command(action(1, 'stop'));
    const [stop] = harness.runs();
    harness.command(action(2, 'start'));
    harness.executor.intake.guard.raise(3, 0);
    harness.finish(stop);
    expect(harness.runs()).toEqual([]);
    expect(harness.outcomes()).toContain('2 refused');
  });
});

describe('a stop queued behind a long start', () => {
  test('is executed even if the same leader has since started another transition', () => {
    const harness = new ExecutorHarness();
    harness.command(action(1, 'start'));
    const [start] = harness.runs();
    harness.command(action(2, 'stop'));
    harness.executor.intake.guard.raise(2, 9);
    harness.finish(start);
    expect(harness.runs().map(({ operation }) => operation)).toEqual(['stop']);
  });

  test('is refused after a leader change, because the new leader may want to keep the resource', () => {
    const harness = new ExecutorHarness();
    harness.command(action(1, 'start'));
    const [start] = harness.runs();
    harness.command(action(2, 'stop'));
    harness.executor.intake.guard.raise(3, 1);
    harness.finish(start);
    expect(harness.runs()).toEqual([]);
    expect(harness.outcomes()).toEqual(['1 done', '2 refused']);
  });
});

describe('recurring operations', () => {
  test('are refused for a resource without history', () => {
    const harness = new ExecutorHarness();
    harness.command(action(1, 'monitor', { CRM_meta_interval: '1000' }));
    expect(harness.outcomes()).toEqual(['1 refused']);
    expect(harness.runs()).toEqual([]);
  });

  test('repeat locally and report only changes', () => {
    const harness = new ExecutorHarness();
    harness.command(action(1, 'start'));
    harness.finish(harness.runs()[0]);
    harness.command(action(2, 'monitor', { CRM_meta_interval: '1000' }));
    harness.finish(harness.runs()[0]);
    harness.executor.changes.clear();
    for (let round = 1; round <= 3; round++) {
      harness.nowMs = harness.executor.nextDeadlineMs();
      harness.executor.advance(harness.nowMs, harness.nowMs);
      harness.finish(harness.runs()[0]);
    }
    expect(harness.executor.changes.empty).toBe(true);
    harness.nowMs = harness.executor.nextDeadlineMs();
    harness.executor.advance(harness.nowMs, harness.nowMs);
    harness.finish(harness.runs()[0], 7);
    expect(harness.executor.changes.unsolicited).toBe(true);
    expect(harness.executor.attributes.toRecord()['fail-count-web#monitor_1000']).toBe('1');
  });

  test('are cancelled by a stop', () => {
    const harness = started();
    harness.command(action(1, 'monitor', { CRM_meta_interval: '1000' }));
    harness.finish(harness.runs()[0]);
    harness.command(action(2, 'stop'));
    harness.finish(harness.runs()[0]);
    expect(harness.executor.nextDeadlineMs()).toBe(Number.POSITIVE_INFINITY);
    expect(harness.executor.slots.activeResources()).toEqual([]);
  });

  const everySecond = (id: number) => action(id, 'monitor', { CRM_meta_interval: '1000' });

  /** Returns a harness whose recurring monitor has reported its first result and is running again. */
  function repeating(): { readonly bench: ExecutorHarness; readonly repeat: AgentRun | undefined } {
    const harness = started();
    harness.command(everySecond(1));
    harness.finish(harness.runs()[0]);
    harness.nowMs = 1000;
    harness.executor.advance(harness.nowMs, harness.nowMs);
    return { bench: harness, repeat: harness.runs()[0] };
  }

  test('continue if a queued command to restart them becomes stale', () => {
    const { bench: harness, repeat } = repeating();
    harness.command(everySecond(2));
    harness.executor.intake.guard.raise(3, 1);
    harness.finish(repeat);
    expect(harness.outcomes()).toEqual(['1 done', '2 refused']);
    harness.executor.advance(harness.nowMs, harness.nowMs);
    harness.finish(harness.runs()[0], 7);
    expect(harness.outcomes()).toHaveLength(2);
    expect(harness.executor.attributes.toRecord()['fail-count-web#monitor_1000']).toBe('1');
  });

  test("report their command's result only once, even if a stop arrives during a repeat", () => {
    const { bench: harness, repeat } = repeating();
    harness.command(action(2, 'stop'));
    harness.finish(repeat);
    harness.finish(harness.runs()[0]);
    expect(harness.outcomes()).toEqual(['1 done', '2 done']);
  });

  test.each(['stop', 'cancel', 'monitor'])(
    "report their command's result if a %s arrives before a retry",
    (operation) => {
      const harness = started();
      harness.retries = 1;
      harness.command(everySecond(1));
      harness.finish(harness.runs()[0], 1, { opStatus: 2 });
      expect(harness.outcomes()).toEqual([]);
      harness.command(action(2, operation, operation === 'stop' ? {} : { CRM_meta_interval: '1000' }));
      expect(harness.outcomes()).toContain('1 failed');
    },
  );

  test('a failed start sets the fail count to INFINITY, and the resource counts as possibly active', () => {
    const harness = new ExecutorHarness();
    harness.command(action(1, 'start'));
    harness.finish(harness.runs()[0], 1);
    expect(harness.executor.attributes.toRecord()['fail-count-web#start_0']).toBe('INFINITY');
    expect(harness.executor.slots.activeResources()).toEqual(['web']);
  });
});

// A mount that hangs in the kernel survives SIGKILL and may complete after the stop has found nothing to unmount.
describe('a timed-out start whose process could not be killed', () => {
  const TIMEOUT = { opStatus: 2, unknown: true } as const;

  function stuck(): ExecutorHarness {
    const harness = new ExecutorHarness();
    harness.command(action(1, 'start'));
    harness.finish(harness.runs()[0], 1, TIMEOUT);
    return harness;
  }

  test('makes the following stop fail, because that stop proves nothing', () => {
    const harness = stuck();
    harness.command(action(2, 'stop'), { transition: 2 });
    harness.finish(harness.runs()[0]);
    expect(harness.outcomes()).toEqual(['1 failed', '2 failed']);
    const history = harness.executor.slots.get('web')?.history.toResourceHistory();
    expect(history && provesStopped(history)).toBe(false);
    expect(harness.executor.slots.activeResources()).toEqual(['web']);
  });

  test('makes a probe that finds nothing fail, until an operator runs a cleanup', () => {
    const harness = stuck();
    harness.command(action(2, 'monitor', { CRM_meta_op_target_rc: '7' }), { transition: 2 });
    harness.finish(harness.runs()[0], 7);
    expect(harness.outcomes()).toEqual(['1 failed', '2 failed']);
    harness.executor.slots.cleanupByOperator('web');
    harness.command(action(3, 'monitor', { CRM_meta_op_target_rc: '7' }), { transition: 3 });
    harness.finish(harness.runs()[0], 7);
    expect(harness.outcomes()).toContain('3 done');
  });

  test('differs from one that was killed, after which a stop succeeds', () => {
    const harness = new ExecutorHarness();
    harness.command(action(1, 'start'));
    harness.finish(harness.runs()[0], 1, { opStatus: 2 });
    harness.command(action(2, 'stop'), { transition: 2 });
    harness.finish(harness.runs()[0]);
    expect(harness.outcomes()).toEqual(['1 failed', '2 done']);
  });
});

describe('an erased operation history', () => {
  const basis = { incarnation: 4, bootSince: 0, appliedIndex: 10, stateHash: '', fencings: [], cores: 2 };

  /** Returns a harness whose service has been reported to the leader as running. */
  function reported(): { readonly bench: ExecutorHarness; readonly next: () => MemberReport | undefined } {
    const harness = started();
    const reporter = new Reporter(harness.executor, 100);
    reporter.setLeader('n2', 2);
    const next = () => {
      const report = reporter.take({ nowMs: harness.nowMs, timers: new Timers(harness) }, basis);
      if (report) reporter.acknowledged(2, report.sequence);
      return report;
    };
    next();
    return { bench: harness, next };
  }

  // Otherwise the leader would rely on the old history, and the service would not be monitored.
  test('is reported as empty even if a notify operation has run since', () => {
    const { bench: harness, next } = reported();
    harness.executor.slots.forget('web');
    harness.command(action(3, 'notify'));
    harness.finish(harness.runs()[0]);
    expect(next()?.histories.map(({ id, operations }) => [id, operations])).toEqual([['web', []]]);
  });

  test('is reported again to a leader that orders a monitor based on the old history', () => {
    const { bench: harness, next } = reported();
    harness.executor.slots.forget('web');
    next();
    harness.command(action(3, 'monitor', { CRM_meta_interval: '1000' }));
    expect(harness.outcomes()).toEqual(['3 refused']);
    expect(next()?.removed).toEqual(['web']);
  });
});
