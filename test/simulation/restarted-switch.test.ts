// @module-tag system

import { describe, expect, it } from 'vitest';
import { restartSwitch, type SwitchRestart } from './restarted-switch.ts';

const three = { shape: 'plain', hosts: 3 } as const;
const five = { shape: 'plain', hosts: 5 } as const;
const witness = { shape: 'witness' } as const;
const pair = { shape: 'pair' } as const;

/** The first two nodes that reconnect must not fence the node whose port comes back last. */
const RESTARTS: readonly (readonly [string, SwitchRestart])[] = [
  ['three nodes', { design: three, darkMs: 10_000, backMs: [0, 400, 3000] }],
  ['three nodes, short outage', { design: three, darkMs: 1500, backMs: [3000, 0, 200] }],
  // A leader that is about to step down must not log the others as lost, since it may be reelected.
  ['three nodes, repeated restarts', { design: three, darkMs: 5000, backMs: [1500, 0, 400], times: 4 }],
  ['two nodes and a witness', { design: witness, darkMs: 10_000, backMs: [3000, 0, 200] }],
  [
    'two nodes and a witness, with a fence device',
    { design: witness, darkMs: 8000, backMs: [0, 3000, 900], powerMs: 0 },
  ],
  ['five nodes', { design: five, darkMs: 10_000, backMs: [2900, 0, 300, 900, 2000] }],
  // The nodes need leases before their links have proved stable, or they would stop feeding their watchdogs.
  [
    'three nodes with only watchdogs',
    { design: three, darkMs: 3000, backMs: [700, 0, 1400], watchdogMs: 10_000 },
  ],
  ['two nodes with a fence device', { design: pair, darkMs: 10_000, backMs: [100, 3000], powerMs: 0 }],
];

describe('a switch restarts, and its ports come back one at a time', () => {
  it.each(RESTARTS)('%s: no node is declared lost', (_, restart) => {
    for (const seed of [1, 2, 3])
      expect(restartSwitch(seed, restart)).toEqual({ findings: [], lost: [], reset: [], resetMs: undefined });
  });

  it('a node that died during the restart is fenced after the grace period', () => {
    for (const seed of [1, 2, 3]) {
      const restart = { design: three, darkMs: 10_000, backMs: [0, 400, 3000], dead: 2 };
      const { findings, lost, resetMs = 0 } = restartSwitch(seed, restart);
      expect({ findings, lost }).toEqual({ findings: [], lost: ['n3'] });
      expect(resetMs).toBeGreaterThan(10_400 + 3000);
      expect(resetMs).toBeLessThan(10_400 + 6500);
    }
  });

  it('a node that dies while the others can reach each other is fenced at once', () => {
    for (const seed of [1, 2, 3])
      for (const dead of [0, 1, 2]) {
        const { findings, resetMs } = restartSwitch(seed, {
          design: three,
          darkMs: 0,
          backMs: [null, null, null],
          dead,
        });
        expect(findings).toEqual([]);
        expect(resetMs).toBeLessThan(1500);
      }
  });
});
