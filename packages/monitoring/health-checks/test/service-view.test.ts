import { privateAttribute, replicationRecordName } from '@holdfast/model';
import type { DaemonView } from '@holdfast/protocol';
import { type CopyReport, replicaReportToText } from '@holdfast/replication';
import { expect, test } from 'vitest';
import { viewOfServices } from '../src/service-view.ts';

/** Returns the lag that load balancer checks use for a replica with the given report. */
async function lagOf(report: Partial<CopyReport>): Promise<number | null | undefined> {
  const text = replicaReportToText({ node: 'n1', role: 'replica', atMs: 1, ...report });
  const cluster = {
    self: 'n1',
    request: async () => ({ ok: true, value: {} }),
    attributesOf: () => ({ [privateAttribute(replicationRecordName('db'))]: text }),
  } as unknown as DaemonView;
  return (await viewOfServices(cluster))?.replicationOf('db')?.lagBytes;
}

test('the lag of a replica that is disconnected from its primary is unknown, whatever it last was', async () => {
  expect(await lagOf({ lag: 5n })).toBe(5);
  expect(await lagOf({ lag: 5n, unit: 'transactions' })).toBeNull();
  expect(await lagOf({ lag: 5n, unit: 'transactions', lagBytes: 900n })).toBe(900);
  expect(await lagOf({ lag: 0n, trouble: 'it receives nothing from n2' })).toBeNull();
});
