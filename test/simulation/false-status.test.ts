import { ClusterNode } from '@holdfast/node';
import type { ResourceReport } from '@holdfast/protocol';
import { afterEach, expect, test } from 'vitest';
import { operatorSeed } from './operator-seed.ts';

const { status } = ClusterNode.prototype;

afterEach(() => {
  ClusterNode.prototype.status = status;
});

test('the check of the status (L7) fails if a running service is reported as stopped', () => {
  const planted = (each: ResourceReport): ResourceReport =>
    each.id === 'vip' ? { ...each, role: 'Stopped', nodes: [], copies: [] } : each;
  // A spy would record every call.
  ClusterNode.prototype.status = function (this: ClusterNode) {
    const report = status.call(this);
    return report && { ...report, resources: report.resources.map(planted) };
  };
  expect(operatorSeed(1).findings[0]).toMatchObject({
    checker: 'L7-status-truth',
    message: expect.stringMatching(/vip is not running, but it runs on n\d/),
  });
});
