import { replication } from '@holdfast/agent-sdk';
import { type ClusterView, nodeOfStandby } from './cluster-view.ts';
import type { Context } from './parameters.ts';
import { positionOf, type ServerStatus } from './server-status.ts';

/** Returns how much data loss a failover may accept under this resource's parameters. */
export function acceptedLoss({ parameters }: Context): replication.CopyChoice['acceptsLoss'] {
  return replication.acceptedLoss(parameters.synchronous, parameters.maximum_lag_on_failover);
}

/**
 * Records which standbys are within `maximum_lag_on_failover`. The primary decides, because a disconnected standby
 * cannot know its lag, and the replication record survives the primary.
 */
export async function recordLagLimit(
  context: Context,
  view: ClusterView,
  facts: ServerStatus,
): Promise<void> {
  const { board, record, reports } = view;
  const limit = context.parameters.maximum_lag_on_failover;
  if (!record || limit === undefined || acceptedLoss(context) !== 'within-lag-limit') {
    // Delete a stale list, which would be trusted again if the limit were set again.
    if (record?.withinLagLimit) {
      const { withinLagLimit: _stale, ...rest } = record;
      await board.writeRecord(record, { ...rest, revision: record.revision + 1 });
    }
    return;
  }
  const own = positionOf(context, facts);
  const isWithin = ({ node, position, role, incomplete }: replication.CopyReport) => {
    if (role !== 'replica' || incomplete) return false;
    // Also use pg_stat_replication, because a report may be ten seconds old.
    const connected = (facts.standbys ?? []).filter(({ name }) => nodeOfStandby(context, name) === node);
    const lags = connected.map(({ flushed }) => BigInt(facts.at) - BigInt(flushed));
    if (own && position) lags.push(replication.dataBeyond(own, position));
    return lags.some((lag) => lag <= limit);
  };
  const nodes = reports.filter(isWithin).map(({ node }) => node);
  const withinLagLimit = nodes.sort();
  if (withinLagLimit.join() !== (record.withinLagLimit ?? []).join())
    await board.writeRecord(record, { ...record, revision: record.revision + 1, withinLagLimit });
}
