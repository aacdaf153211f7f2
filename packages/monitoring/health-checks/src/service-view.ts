import { privateAttribute, replicationRecordName } from '@holdfast/model';
import type { DaemonView, StatusReport } from '@holdfast/protocol';
import { replicaReportFromText } from '@holdfast/replication';
import type { Replication, ServiceView } from './health-check.ts';

/** Builds the view from local state, so that no health check waits for a peer. Null if not a member. */
export async function viewOfServices(cluster: DaemonView | undefined): Promise<ServiceView | null> {
  const response = await cluster?.request({ kind: 'status', ofSelf: true });
  if (!cluster || !response?.ok) return null;
  const attributes = cluster.attributesOf(cluster.self);
  return {
    status: response.value as StatusReport,
    replicationOf: (resource) => replicationIn(attributes, resource),
  };
}

/** Returns the replication state that the local instance last reported in its node attribute. */
function replicationIn(
  attributes: Readonly<Record<string, string>>,
  resource: string,
): Replication | undefined {
  const text = attributes[privateAttribute(replicationRecordName(resource))];
  const report = text === undefined ? undefined : replicaReportFromText('', text);
  if (!report) return undefined;
  // A replica that is disconnected from its primary reports a stale lag, which is treated as unknown.
  const ownLag = report.trouble === undefined ? report.lag : undefined;
  const lag = report.unit === 'transactions' ? report.lagBytes : ownLag;
  return { lagBytes: lag === undefined ? null : Number(lag), synchronous: report.sync === 'waits', report };
}
