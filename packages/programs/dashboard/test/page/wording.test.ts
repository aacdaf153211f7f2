import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { withPlainWording } from '../../src/page/wording.ts';

it('has plain words for every reason for which the policy engine fences a "peer"', () => {
  const source = new URL('../../../../core/policy-engine/src/unpack/node-status.ts', import.meta.url);
  const reasons = readFileSync(source, 'utf8').match(/(?<=')peer [^']+/g) ?? [];
  expect(reasons).toContain('peer is no longer part of the cluster');
  expect(reasons.map(withPlainWording).filter((text) => text.includes('peer'))).toEqual([]);
});

it('describes a change without a reason, and keeps a reason that a user gave', () => {
  expect(withPlainWording('agent on n1: configure (version 3)')).toBe(
    'agent on n1 changed the configuration (version 3)',
  );
  expect(withPlainWording('agent: configure  [v3]')).toBe('agent changed the configuration  [v3]');
  expect(withPlainWording('ann: configure the new pool (version 3)')).toBe(
    'ann: configure the new pool (version 3)',
  );
});
