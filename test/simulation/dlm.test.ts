// @module-tag system

import { type DlmCounts, runSeed, type SeedOptions } from '@holdfast/simulator';
import { describe, expect, it } from 'vitest';
import { computePolicy } from './compute-policy.ts';
import { operatorSeed } from './operator-seed.ts';

const three = { shape: 'plain', hosts: 3 } as const;

const RUNS: readonly Omit<SeedOptions, 'computePolicy'>[] = [
  { seed: 1, design: { ...three, fencing: true }, faults: ['powerLoss', 'isolate', 'killDaemon'] },
  // Without fencing, only its reboot shows that a member's kernel is gone.
  { seed: 2, design: { ...three, fencing: false }, faults: ['powerLoss'] },
  { seed: 3, design: { shape: 'pair' }, faults: ['powerLoss', 'partition', 'cleanLeave'] },
  { seed: 4, design: three, allFaults: true, wide: true, codec: true },
];

describe('the DLM controller', () => {
  it('keeps lockspaces and POSIX locks safe under faults, and completes every request afterwards', () => {
    const results = RUNS.map((run) => runSeed({ ...run, computePolicy, minutes: 4, dlm: true }));
    expect(results.flatMap(({ seed, findings }) => findings.map((each) => ({ seed, ...each })))).toEqual([]);
    const total = (count: keyof DlmCounts) => results.reduce((sum, { dlm }) => sum + (dlm?.[count] ?? 0), 0);
    expect(total('droppedByFencing')).toBeGreaterThan(0);
    expect(total('droppedByReboot')).toBeGreaterThan(0);
    expect(total('grantedAfterWaiting')).toBeGreaterThan(10);
    expect(results.filter(({ elections }) => elections > 1).length).toBeGreaterThan(1);
  });

  // The last episodes of these seeds are node maintenance, the removal of a node, and `cluster stop --all`.
  it.each([1, 35, 130])('withstands the procedures of an operator (seed %i)', (seed) => {
    const { findings, dlm } = operatorSeed(seed, { dlm: true });
    expect(findings).toEqual([]);
    expect(dlm?.grantedAfterWaiting).toBeGreaterThan(0);
  });
});
