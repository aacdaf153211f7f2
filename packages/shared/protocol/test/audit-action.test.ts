import { expect, test } from 'vitest';
import { type AuditAction, decodeAuditAction, encodeAuditAction } from '../src/index.ts';

test.each<[string, AuditAction]>([
  ['configure', { kind: 'configure' }],
  ['token for any name', { kind: 'openInvitation' }],
  ['token for any', { kind: 'invitation', node: 'any' }],
  ['dashboard token for ann', { kind: 'dashboardToken', name: 'ann' }],
  ['dashboard token for ann as a, b', { kind: 'dashboardTokenWithRoles', name: 'ann', roles: 'a, b' }],
  ['member n1 joined', { kind: 'joined', node: 'n1' }],
  ['member joined removed', { kind: 'removed', node: 'joined' }],
  ['fence n1 (reboot)', { kind: 'fenceRequest', node: 'n1', method: 'reboot' }],
  ['running-twice db:1', { kind: 'runningTwice', instance: 'db:1' }],
  [
    'cleanup of all resources on all nodes',
    { kind: 'cleanup', resource: 'all resources', node: 'all nodes' },
  ],
  ['timing: tolerance 0 ms', { kind: 'tolerance', toleranceMs: '0' }],
  [
    'timing: tolerance 5 ms, detection timeout 300 ms',
    { kind: 'detection', toleranceMs: '5', detectionMs: '300' },
  ],
  [
    'drain of n1 failed: $& {node}\nwas cancelled',
    { kind: 'drainFail', node: 'n1', problem: '$& {node}\nwas cancelled' },
  ],
  ['something of a later release', { kind: 'other', text: 'something of a later release' }],
])('the stored action %j has a kind and fields', (stored, action) => {
  expect(decodeAuditAction(stored)).toEqual(action);
  expect(encodeAuditAction(action)).toBe(stored);
});
