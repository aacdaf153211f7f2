import { type StatusReport, statusWarning, warningFields } from '@holdfast/protocol';
import { expect, test } from 'vitest';
import type { EffectivePermissions } from '../src/effective-permissions.ts';
import { visibleStatus } from '../src/visible-status.ts';

const status = {
  votes: { total: 2, present: 2, needed: 2 },
  nodes: [],
  resources: [],
  failures: [],
  fencing: { pending: [], history: [] },
  ...warningFields([
    statusWarning('START_REFUSED', 'payroll is not started.', { resources: ['payroll'] }),
    statusWarning('UPGRADE_INCOMPLETE', 'Upgrade vault.', { nodes: ['vault'] }),
  ]),
} as unknown as StatusReport;

function visible(mayReadStatus: boolean): StatusReport {
  const root = { childNodes: [{ nodeName: 'status', childNodes: [] }] };
  return visibleStatus(status, { root, mayRead: () => mayReadStatus } as unknown as EffectivePermissions);
}

test('a user who may not read the status section sees no warning in any field', () => {
  expect(JSON.stringify(visible(false))).not.toMatch(/payroll|vault/);
});

test('a user who may read the status section sees all warnings', () => {
  expect(visible(true)).toEqual(status);
});
