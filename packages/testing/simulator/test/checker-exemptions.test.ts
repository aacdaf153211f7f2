import type { AgentRun } from '@holdfast/ports';
import { describe, expect, it } from 'vitest';
import { NeedlessStopChecker } from '../src/checkers/l3-needless-stop.ts';
import { ConfirmationChecker } from '../src/checkers/s10-confirmation.ts';

describe('S10: the fencing of an incarnation whose number is in use', () => {
  function findingsWith(identityAtConfirmation: string): string[] {
    const findings: string[] = [];
    let [identity, boot] = ['old', 1];
    const checker = new ConfirmationChecker({
      livingIncarnation: () => 1,
      identityOf: () => identity,
      bootOf: () => boot,
      servicesOn: () => [],
      report: (name) => findings.push(name),
    });
    checker.admitted('n1', 1);
    [identity, boot] = [identityAtConfirmation, 2];
    checker.committed({ target: 'n1', targetIncarnation: 1, method: 'reset' });
    return findings;
  }

  it('is a violation on the same machine', () => expect(findingsWith('old')).toEqual(['S10-proof']));

  it('is no violation on a machine that has replaced it', () => expect(findingsWith('new')).toEqual([]));
});

describe('L3: a stop that no leader has ordered, on a node with a majority', () => {
  function findingsAfterProbe(isAbsent: boolean): string[] {
    const findings: string[] = [];
    const checker = new NeedlessStopChecker((name) => findings.push(name));
    checker.observe(0, new Set(['n1']));
    checker.returned('n1', 'db', isAbsent);
    checker.stops('n1', 1, { resource: 'db' } as AgentRun, 60_000);
    return findings;
  }

  it('is a violation if the resource runs', () =>
    expect(findingsAfterProbe(false)).toEqual(['L3-needless-stop']));

  it('is no violation after a probe that found nothing', () => expect(findingsAfterProbe(true)).toEqual([]));
});
