import type { GraphAction } from '@holdfast/model';
import type { AgentResult, AgentRun } from '@holdfast/ports';
import type { Command, MemberReport } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';
import { CommandGuard } from '../src/member/command-guard.ts';
import { MemberMemory } from '../src/member/member-memory.ts';
import { OperationDesk } from '../src/member/operation-desk.ts';
import { provesStopped } from '../src/member/operation-history.ts';
import { Reporter } from '../src/member/reporter.ts';
import { RunIds } from '../src/member/run-ids.ts';
import { Outbox } from '../src/outbox.ts';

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

class Bench {
  refusal: string | null = null;
  appliedIndex = 10;
  readonly outbox = new Outbox('n1', 'c');
  readonly desk: OperationDesk;
  nowMs = 0;
  retries = 0;

  constructor() {
    const bench = this;
    const facts = {
      name: 'n1',
      incarnation: 4,
      startFailureIsFatal: true,
      monitorRetries: () => this.retries,
      isConfigured: () => true,
      mayHold: () => false,
      notGranted: () => null,
      get appliedIndex() {
        return bench.appliedIndex;
      },
      startsRefused: () => bench.refusal,
    };
    const persist = () => undefined;
    const memory = new MemberMemory({ records: new Map(), bootId: '', incarnation: 4, persist });
    this.desk = new OperationDesk(facts, { outbox: this.outbox, runIds: new RunIds(), memory });
  }

  command(what: GraphAction, token: Partial<Command['token']> = {}, afterIndex = 10): void {
    const full = { term: 2, transition: 1, configIndex: 5, incarnation: 4, ...token };
    this.desk.intake.accept({ kind: 'command', token: full, afterIndex, action: what }, this.nowMs);
    this.desk.advance(this.nowMs, this.nowMs);
  }

  runs(): AgentRun[] {
    const outputs = this.outbox.take();
    const runs = outputs.flatMap((output) => (output.kind === 'runAgent' ? [output.run] : []));
    return runs.filter(({ operation }) => operation !== 'meta-data');
  }

  finish(run: AgentRun | undefined, rcCode = 0, more: Partial<AgentResult> = {}): void {
    const runId = run?.runId ?? 0;
    const result = { runId, rcCode, opStatus: 0, execTimeMs: 1, queueTimeMs: 0, ...more };
    this.desk.result(result, this.nowMs, this.nowMs);
  }

  outcomes(): string[] {
    return this.desk.changes.results.map((each) => `${each.action} ${each.outcome}`);
  }
}

/** Returns a harness in which the resource is running and no result is pending. */
function started(): Bench {
  const bench = new Bench();
  bench.command(action(9, 'start'));
  bench.finish(bench.runs()[0]);
  bench.desk.changes.clear();
  return bench;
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
    const bench = new Bench();
    bench.command(action(1, 'start'), {}, 11);
    expect(bench.runs()).toEqual([]);
    bench.desk.intake.guard.raise(2, 2);
    bench.appliedIndex = 11;
    bench.desk.advance(bench.nowMs, bench.nowMs);
    expect(bench.runs()).toEqual([]);
    expect(bench.outcomes()).toEqual(['1 refused']);
  });

  test('a command is executed only once, however often it is delivered', () => {
    const bench = new Bench();
    bench.command(action(1, 'start'));
    const runs = bench.runs();
    bench.command(action(1, 'start'));
    expect([...runs, ...bench.runs()]).toHaveLength(1);
    bench.finish(runs[0]);
    bench.command(action(1, 'start'));
    expect(bench.runs()).toEqual([]);
    expect(bench.outcomes()).toEqual(['1 done', '1 done']);
  });

  test('a command waits until the log entry that allows it is applied locally', () => {
    const bench = new Bench();
    bench.command(action(1, 'start'), {}, 12);
    expect(bench.runs()).toEqual([]);
    bench.appliedIndex = 12;
    bench.desk.advance(1, 1);
    expect(bench.runs()).toHaveLength(1);
  });

  test('rules 5 and 6: a node without authority refuses starts, but still executes probes', () => {
    const bench = new Bench();
    bench.refusal = 'no authority';
    bench.command(action(1, 'start'));
    bench.command(action(2, 'monitor', { CRM_meta_op_target_rc: '7' }));
    expect(bench.runs().map(({ operation }) => operation)).toEqual(['monitor']);
    expect(bench.outcomes()).toEqual(['1 refused']);
  });

  test('a stop cancels the running monitor, and queued monitors are not started', () => {
    const bench = new Bench();
    bench.command(action(1, 'start'));
    bench.finish(bench.runs()[0]);
    bench.command(action(2, 'monitor', { CRM_meta_interval: '1000' }));
    bench.command(action(3, 'monitor', { CRM_meta_interval: '7000' }));
    const [hanging] = bench.runs();
    bench.command(action(4, 'stop'));
    expect(bench.outbox.take()).toContainEqual({ kind: 'cancelAgent', runId: hanging?.runId });
    bench.finish(hanging, 1, { opStatus: 1 });
    const runs = bench.runs();
    expect(runs.map(({ operation }) => operation)).toEqual(['stop']);
    bench.finish(runs[0]);
    expect(bench.outcomes()).toEqual(['1 done', '2 failed', '3 failed', '4 done']);
  });

  test('a start queued behind a long stop is refused if authority was lost in the meantime', () => {
    const bench = new Bench();
    bench.command(action(1, 'stop'));
    const [stop] = bench.runs();
    bench.command(action(2, 'start'));
    bench.refusal = 'woke from a pause';
    bench.finish(stop);
    expect(bench.runs()).toEqual([]);
    expect(bench.outcomes()).toEqual(['1 done', '2 refused']);
  });

  test('S6: a newer leader invalidates the queued commands of an older one', () => {
    const bench = new Bench();
    bench.command(action(1, 'stop'));
    const [stop] = bench.runs();
    bench.command(action(2, 'start'));
    bench.desk.intake.guard.raise(3, 0);
    bench.finish(stop);
    expect(bench.runs()).toEqual([]);
    expect(bench.outcomes()).toContain('2 refused');
  });
});

describe('a stop queued behind a long start', () => {
  test('is executed even if the same leader has since started another transition', () => {
    const bench = new Bench();
    bench.command(action(1, 'start'));
    const [start] = bench.runs();
    bench.command(action(2, 'stop'));
    bench.desk.intake.guard.raise(2, 9);
    bench.finish(start);
    expect(bench.runs().map(({ operation }) => operation)).toEqual(['stop']);
  });

  test('is refused after a leader change, because the new leader may want to keep the resource', () => {
    const bench = new Bench();
    bench.command(action(1, 'start'));
    const [start] = bench.runs();
    bench.command(action(2, 'stop'));
    bench.desk.intake.guard.raise(3, 1);
    bench.finish(start);
    expect(bench.runs()).toEqual([]);
    expect(bench.outcomes()).toEqual(['1 done', '2 refused']);
  });
});

describe('recurring operations', () => {
  test('are refused for a resource without history', () => {
    const bench = new Bench();
    bench.command(action(1, 'monitor', { CRM_meta_interval: '1000' }));
    expect(bench.outcomes()).toEqual(['1 refused']);
    expect(bench.runs()).toEqual([]);
  });

  test('repeat locally and report only changes', () => {
    const bench = new Bench();
    bench.command(action(1, 'start'));
    bench.finish(bench.runs()[0]);
    bench.command(action(2, 'monitor', { CRM_meta_interval: '1000' }));
    bench.finish(bench.runs()[0]);
    bench.desk.changes.clear();
    for (let round = 1; round <= 3; round++) {
      bench.nowMs = bench.desk.nextDeadlineMs();
      bench.desk.advance(bench.nowMs, bench.nowMs);
      bench.finish(bench.runs()[0]);
    }
    expect(bench.desk.changes.empty).toBe(true);
    bench.nowMs = bench.desk.nextDeadlineMs();
    bench.desk.advance(bench.nowMs, bench.nowMs);
    bench.finish(bench.runs()[0], 7);
    expect(bench.desk.changes.unsolicited).toBe(true);
    expect(bench.desk.attributes.toRecord()['fail-count-web#monitor_1000']).toBe('1');
  });

  test('are cancelled by a stop', () => {
    const bench = started();
    bench.command(action(1, 'monitor', { CRM_meta_interval: '1000' }));
    bench.finish(bench.runs()[0]);
    bench.command(action(2, 'stop'));
    bench.finish(bench.runs()[0]);
    expect(bench.desk.nextDeadlineMs()).toBe(Number.POSITIVE_INFINITY);
    expect(bench.desk.slots.activeResources()).toEqual([]);
  });

  const everySecond = (id: number) => action(id, 'monitor', { CRM_meta_interval: '1000' });

  /** Returns a harness whose recurring monitor has reported its first result and is running again. */
  function repeating(): { readonly bench: Bench; readonly repeat: AgentRun | undefined } {
    const bench = started();
    bench.command(everySecond(1));
    bench.finish(bench.runs()[0]);
    bench.nowMs = 1000;
    bench.desk.advance(bench.nowMs, bench.nowMs);
    return { bench, repeat: bench.runs()[0] };
  }

  test('continue if a queued command to restart them becomes stale', () => {
    const { bench, repeat } = repeating();
    bench.command(everySecond(2));
    bench.desk.intake.guard.raise(3, 1);
    bench.finish(repeat);
    expect(bench.outcomes()).toEqual(['1 done', '2 refused']);
    bench.desk.advance(bench.nowMs, bench.nowMs);
    bench.finish(bench.runs()[0], 7);
    expect(bench.outcomes()).toHaveLength(2);
    expect(bench.desk.attributes.toRecord()['fail-count-web#monitor_1000']).toBe('1');
  });

  test("report their command's result only once, even if a stop arrives during a repeat", () => {
    const { bench, repeat } = repeating();
    bench.command(action(2, 'stop'));
    bench.finish(repeat);
    bench.finish(bench.runs()[0]);
    expect(bench.outcomes()).toEqual(['1 done', '2 done']);
  });

  test.each(['stop', 'cancel', 'monitor'])(
    "report their command's result if a %s arrives before a retry",
    (operation) => {
      const bench = started();
      bench.retries = 1;
      bench.command(everySecond(1));
      bench.finish(bench.runs()[0], 1, { opStatus: 2 });
      expect(bench.outcomes()).toEqual([]);
      bench.command(action(2, operation, operation === 'stop' ? {} : { CRM_meta_interval: '1000' }));
      expect(bench.outcomes()).toContain('1 failed');
    },
  );

  test('a failed start sets the fail count to INFINITY, and the resource counts as possibly active', () => {
    const bench = new Bench();
    bench.command(action(1, 'start'));
    bench.finish(bench.runs()[0], 1);
    expect(bench.desk.attributes.toRecord()['fail-count-web#start_0']).toBe('INFINITY');
    expect(bench.desk.slots.activeResources()).toEqual(['web']);
  });
});

// A mount that hangs in the kernel survives SIGKILL and may complete after the stop has found nothing to unmount.
describe('a timed-out start whose process could not be killed', () => {
  const TIMEOUT = { opStatus: 2, unknown: true } as const;

  function stuck(): Bench {
    const bench = new Bench();
    bench.command(action(1, 'start'));
    bench.finish(bench.runs()[0], 1, TIMEOUT);
    return bench;
  }

  test('makes the following stop fail, because that stop proves nothing', () => {
    const bench = stuck();
    bench.command(action(2, 'stop'), { transition: 2 });
    bench.finish(bench.runs()[0]);
    expect(bench.outcomes()).toEqual(['1 failed', '2 failed']);
    const history = bench.desk.slots.get('web')?.history.toResourceHistory();
    expect(history && provesStopped(history)).toBe(false);
    expect(bench.desk.slots.activeResources()).toEqual(['web']);
  });

  test('makes a probe that finds nothing fail, until an operator runs a cleanup', () => {
    const bench = stuck();
    bench.command(action(2, 'monitor', { CRM_meta_op_target_rc: '7' }), { transition: 2 });
    bench.finish(bench.runs()[0], 7);
    expect(bench.outcomes()).toEqual(['1 failed', '2 failed']);
    bench.desk.slots.cleanupByOperator('web');
    bench.command(action(3, 'monitor', { CRM_meta_op_target_rc: '7' }), { transition: 3 });
    bench.finish(bench.runs()[0], 7);
    expect(bench.outcomes()).toContain('3 done');
  });

  test('differs from one that was killed, after which a stop succeeds', () => {
    const bench = new Bench();
    bench.command(action(1, 'start'));
    bench.finish(bench.runs()[0], 1, { opStatus: 2 });
    bench.command(action(2, 'stop'), { transition: 2 });
    bench.finish(bench.runs()[0]);
    expect(bench.outcomes()).toEqual(['1 failed', '2 done']);
  });
});

describe('an erased operation history', () => {
  const basis = { incarnation: 4, bootSince: 0, appliedIndex: 10, stateHash: '', fencings: [] };

  /** Returns a harness whose service has been reported to the leader as running. */
  function told(): { readonly bench: Bench; readonly next: () => MemberReport | undefined } {
    const bench = started();
    const reporter = new Reporter(bench.desk, 100);
    reporter.serve('n2', 2);
    const next = () => {
      const report = reporter.take(bench.nowMs, basis);
      if (report) reporter.acknowledged(2, report.sequence);
      return report;
    };
    next();
    return { bench, next };
  }

  // Otherwise the leader would rely on the old history, and the service would not be monitored.
  test('is reported as empty even if a notify operation has run since', () => {
    const { bench, next } = told();
    bench.desk.slots.forget('web');
    bench.command(action(3, 'notify'));
    bench.finish(bench.runs()[0]);
    expect(next()?.histories.map(({ id, operations }) => [id, operations])).toEqual([['web', []]]);
  });

  test('is reported again to a leader that orders a monitor based on the old history', () => {
    const { bench, next } = told();
    bench.desk.slots.forget('web');
    next();
    bench.command(action(3, 'monitor', { CRM_meta_interval: '1000' }));
    expect(bench.outcomes()).toEqual(['3 refused']);
    expect(next()?.removed).toEqual(['web']);
  });
});
