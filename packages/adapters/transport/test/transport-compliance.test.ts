// @module-tag system

import { transportComplianceChecks } from '@holdfast/ports';
import { describe, test } from 'vitest';
import { startNode, stopNodes, until } from './test-nodes.ts';

describe('the libp2p transport', () => {
  const checks = transportComplianceChecks(async () => ({
    start: (name, handlers) => startNode(name, { handlers }),
    until: (condition) => until(condition),
    dispose: stopNodes,
  }));
  for (const check of checks) test(check.name, check.run);
});
