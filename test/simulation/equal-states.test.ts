import { runSeed } from '@holdfast/simulator';
import { afterEach, describe, expect, it } from 'vitest';
import { ReplicatedState } from '../../packages/core/cluster-state/src/replicated/replicated-state.ts';
import { StateChecker } from '../../packages/testing/simulator/src/checkers/s5-state.ts';
import { computePolicy } from './compute-policy.ts';

describe('S5: the simulator compares whole states', () => {
  const { apply } = ReplicatedState.prototype;
  afterEach(() => {
    ReplicatedState.prototype.apply = apply;
  });

  const findings = () => runSeed({ seed: 1, minutes: 4, faults: ['standby'], computePolicy }).findings;

  it('finds nothing if all nodes apply the log alike', () => expect(findings()).toEqual([]));

  it('finds a node whose state differs although its hash is the same', () => {
    let odd: ReplicatedState | undefined;
    ReplicatedState.prototype.apply = function (this: ReplicatedState, index, commands, prepared) {
      if (index > 20 && odd === undefined) {
        odd = this;
        this.audits.add({ action: { kind: 'stopAll' }, who: 'nobody', reason: '', atMs: 0 });
      }
      return apply.call(this, index, commands, prepared);
    };
    expect(findings()[0]).toMatchObject({ checker: 'S5-log', message: expect.stringMatching(/ in audits$/) });
  });

  it('ignores the order of keys, but not that of a list', () => {
    const messages: string[] = [];
    const checker = new StateChecker((_, message) => messages.push(message));
    const texts = [
      '{"a":{"x":1,"y":2},"b":[1,2]}',
      '{"b":[1,2],"a":{"y":2,"x":1}}',
      '{"b":[2,1],"a":{"x":1,"y":2}}',
    ];
    for (const [at, text] of texts.entries())
      checker.compare({ name: `n${at + 1}`, appliedIndex: 7, stateText: () => text });
    expect(messages).toEqual(['state at index 7 differs between n3 and n1 in b']);
  });
});
