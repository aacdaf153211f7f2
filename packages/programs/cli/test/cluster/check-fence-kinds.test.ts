import { readConfiguration } from '@holdfast/formats';
import { expect, test } from 'vitest';
import { checkFenceKinds } from '../../src/cluster/check-fence-kinds.ts';

test.each([
  ['stonith:fence_acme', ['problem']],
  ['stonith:fence_acme meta provides=power', []],
  ['stonith:fence_acme meta provides=unfencing', []],
  ['stonith:fence_ipmilan', []],
  ['stonith:fence_scsi', []],
  ['ocf:acme:web', []],
])('the kind of %s gives the findings %j', (definition, levels) => {
  const findings = checkFenceKinds(readConfiguration(`primitive device ${definition}`), ['n1']);
  expect(findings.map(({ level }) => level)).toEqual(levels);
});
