import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { withPlainFencingReasons } from '../src/index.ts';

it('has plain words for every reason for which the policy engine fences a "peer"', () => {
  const source = new URL('../../policy-engine/src/unpack/node-status.ts', import.meta.url);
  const reasons = readFileSync(source, 'utf8').match(/(?<=')peer [^']+/g) ?? [];
  expect(reasons).toContain('peer is no longer part of the cluster');
  expect(reasons.map(withPlainFencingReasons).filter((text) => text.includes('peer'))).toEqual([]);
});
