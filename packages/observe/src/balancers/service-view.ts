import { copyReportFromText, privateAttribute, replicationRecordName } from '@holdfast/model';
import type { Cluster } from '@holdfast/pacemaker-tools';
import type { StatusReport } from '@holdfast/protocol';
import type { Replication, ServiceView } from './service-answer.ts';

/** Facts for one answer, from what this member knows by itself: a balancer waits for nobody else. Null: no member. */
export async function viewOfServices(cluster: Cluster | undefined): Promise<ServiceView | null> {
  const told = await cluster?.request({ kind: 'status', ofSelf: true });
  if (!cluster || !told?.ok) return null;
  const attributes = cluster.attributesOf(cluster.self);
  return {
    status: told.value as StatusReport,
    replicationOf: (resource) => replicationIn(attributes, resource),
  };
}

/** Last words of the copy on this machine about itself. */
function replicationIn(
  attributes: Readonly<Record<string, string>>,
  resource: string,
): Replication | undefined {
  const text = attributes[privateAttribute(replicationRecordName(resource))];
  const report = text === undefined ? undefined : copyReportFromText('', text);
  if (!report) return undefined;
  // One that is cut off from its primary says how far it was behind when it last heard of it.
  const isKnown = report.trouble === undefined && report.unit !== 'transactions' && report.lag !== undefined;
  return { lagBytes: isKnown ? Number(report.lag) : null, synchronous: report.sync === 'waits', report };
}
