import type { MemberReport } from '@holdfast/protocol';
import { describe, expect, it } from 'vitest';
import { LeaderKnowledge } from '../src/checkers/leader-knowledge.ts';
import { ExclusiveChecker } from '../src/checkers/s1-exclusive.ts';
import { OrderChecker } from '../src/checkers/s7-order.ts';

interface Stage {
  readonly fencing?: boolean;
}

/** Returns an order checker for which `web` depends on `data`, `data` is not active and n3 is the leader. */
function order({ fencing = true }: Stage = {}) {
  const findings: string[] = [];
  const beliefs = new LeaderKnowledge({ leaveAlone: !fencing });
  const checker = new OrderChecker({
    dependencies: new Map([['web', ['data']]]),
    isActive: () => false,
    mayBelieve: (leader, resource) => beliefs.mayBelieve(leader, resource),
    report: (_, message) => findings.push(message),
  });
  for (const node of ['n1', 'n2', 'n3']) beliefs.committed({ kind: 'admit', node, incarnation: 1 });
  let sequence = 0;
  const agentReturns = (atMs: number, saysActive: boolean) =>
    beliefs.recordResult('n1', 'data', { saysActive, incarnation: 1, atMs });
  const reported = (atMs: number) => {
    const report = { kind: 'report', term: 1, incarnation: 1, sequence: ++sequence } as MemberReport;
    beliefs.reportSent('n1', report, atMs);
    return () => beliefs.reportReceived('n3', 'n1', report);
  };
  /**
   * `starts` orders a start of `web` on n2, calls `meanwhile`, executes the start and returns the number of violations.
   */
  let orders = 0;
  const starts = (meanwhile: () => void = () => undefined) => {
    const name = `order ${++orders}`;
    checker.startOrdered('n3', 'web', name);
    meanwhile();
    checker.startCommanded('n2', 'web', name);
    return findings.splice(0).length;
  };
  return { beliefs, checker, findings, answers: agentReturns, reported, starts };
}

describe('the S7 checker, which allows for what the leader can know', () => {
  it('reports a violation if the dependency was never reported as active', () => {
    expect(order().starts()).toBe(1);
  });

  it('reports nothing as long as the last report shows the dependency as active (seeds 40471, 50209)', () => {
    const { answers: agentReturns, reported, starts } = order();
    agentReturns(100, true);
    reported(101)();
    expect(starts()).toBe(0);
  });

  it('reports a violation once the leader has received a report that the dependency stopped', () => {
    const { answers: agentReturns, reported, starts } = order();
    agentReturns(100, true);
    reported(101)();
    agentReturns(200, false);
    const arrives = reported(201);
    // The report is still in flight.
    expect(starts()).toBe(0);
    expect(starts(arrives)).toBe(0);
    expect(starts()).toBe(1);
  });

  it('does not count an agent result as known from a report that was first sent before it', () => {
    const { answers: agentReturns, reported, starts } = order();
    const arrives = reported(99);
    agentReturns(100, true);
    arrives();
    expect(starts()).toBe(1);
  });

  it("assumes that a leader knows its own agents' results immediately", () => {
    const { beliefs, checker, findings, answers: agentReturns } = order();
    agentReturns(100, true);
    checker.startCommanded('n1', 'web', undefined);
    expect(findings).toEqual([]);
    beliefs.recordResult('n1', 'data', { saysActive: false, incarnation: 1, atMs: 200 });
    checker.startCommanded('n1', 'web', undefined);
    expect(findings).toHaveLength(1);
  });

  it('reports violations again once the reporting incarnation has been replaced', () => {
    const { beliefs, answers: agentReturns, reported, starts } = order();
    agentReturns(100, true);
    reported(101)();
    beliefs.committed({ kind: 'admit', node: 'n1', incarnation: 2 });
    expect(starts()).toBe(1);
  });

  it("disregards a lost node's reports with fencing, but keeps them without fencing", () => {
    for (const fencing of [true, false]) {
      const { beliefs, answers: agentReturns, reported, starts } = order({ fencing });
      agentReturns(100, true);
      reported(101)();
      beliefs.committed({ kind: 'lost', node: 'n1', incarnation: 1, unsafe: false, atMs: 0 });
      expect(starts()).toBe(fencing ? 1 : 0);
    }
  });
});

describe('the S1 checker after a stop falsely reported success', () => {
  function exclusive() {
    const findings: string[] = [];
    const checker = new ExclusiveChecker((_, message) => findings.push(message));
    checker.started('n1', 'data', 0);
    // The stop on n1 falsely succeeds, so the checker no longer counts that instance.
    checker.stopped('n1', 'data');
    return { checker, findings };
  }

  it('does not blame the cluster for an instance that it could not know about', () => {
    const { checker, findings } = exclusive();
    checker.started('n2', 'data', 1000);
    checker.found('n1', 'data', 50_000);
    expect(findings).toEqual([]);
    expect(checker.hostsOf('data')).toEqual(['n2', 'n1']);
  });

  it('counts the instance once it has been found and the cluster has had time to learn of it', () => {
    const { checker, findings } = exclusive();
    checker.found('n1', 'data', 50_000);
    checker.started('n3', 'data', 51_000);
    expect(findings).toEqual([]);
    checker.stopped('n3', 'data');
    checker.started('n2', 'data', 81_000);
    expect(findings).toHaveLength(1);
  });
});
