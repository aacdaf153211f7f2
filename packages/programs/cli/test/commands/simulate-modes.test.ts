import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { formatCib } from '@holdfast/formats';
import { afterAll, describe, expect, test } from 'vitest';
import { order } from '../../../../core/policy-engine/test/constraints.ts';
import { cluster, operation, primitive, stopped } from '../../../../core/policy-engine/test/small-cluster.ts';
import { CrmSimulate } from '../../src/commands/crm-simulate.ts';
import { Simulate } from '../../src/commands/simulate.ts';
import { runAt, runCommand } from '../run-command.ts';

describe('a resource that is ordered after a failed, unmanaged one', () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-simulate-'));
  const file = join(directory, 'cib.xml');
  const histories = { data: [operation('data', 'monitor', 1, 1, 7)], app: stopped('app') };
  const input = cluster({
    nodes: [{ name: 'n1', histories }],
    resources: [primitive('data', { 'is-managed': 'false' }), primitive('app')],
    constraints: [order('data', 'app')],
  });
  writeFileSync(file, formatCib(input));
  afterAll(() => rmSync(directory, { recursive: true }));

  test('is blocked in holdfast simulate, as it is in a running cluster', async () => {
    const { out } = await runAt(join(directory, 'none.sock'), Simulate, [file]);
    expect(out).toMatch(/\* Start +app .*\(blocked\)/);
    expect(out).not.toContain('Started n1');
  });

  test('starts in crm_simulate, as it does in Pacemaker', async () => {
    const { out } = await runCommand(CrmSimulate, ['-S', '-x', file]);
    expect(out).toMatch(/\* Start +app +\( *n1 \)\n/);
  });
});
