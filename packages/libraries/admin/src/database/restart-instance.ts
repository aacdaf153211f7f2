import { assess } from '@holdfast/health';
import { privateAttribute } from '@holdfast/model';
import { REINIT_RESPONSE, reinitRequestName } from '@holdfast/replication';
import type { DatabaseProcedure } from './database-procedure.ts';
import type { DatabaseState } from './database-state.ts';

/** Stops and starts one replica. Returns when it follows the primary again. */
export async function restartReplica(
  procedure: DatabaseProcedure,
  before: DatabaseState,
  node: string,
): Promise<DatabaseState> {
  const operation = `the restart of the replica on ${node}`;
  procedure.log(`restarting the replica on ${node}`);
  await stopReplica(procedure, before, { operation, node });
  await startReplica(procedure, before, { operation, node });
  return awaitReplica(procedure, before, { operation, node });
}

/** Makes the agent set a replica's data aside and copy the primary's. Returns once the new replica follows. */
export async function reinitReplica(
  procedure: DatabaseProcedure,
  before: DatabaseState,
  node: string,
): Promise<void> {
  const { client, id } = procedure;
  const operation = `the rebuild of the replica on ${node}`;
  const name = privateAttribute(reinitRequestName(id));
  const request = (value: string | null) => client.attribute({ node, name, value, lifetime: 'reboot' });
  procedure.log(`stopping the replica on ${node}`);
  // A damaged replica may keep failing until it is stopped, so later steps count failures from that point.
  const stopped = await stopReplica(procedure, before, { operation, node });
  // Withdraw the request on exit, or it would discard the replica's data at some later start.
  procedure.atExit(() => request(null));
  await request(String(before.record?.term));
  await client.cleanup({ resource: id, node });
  await startReplica(procedure, stopped, { operation, node });
  await procedure.step(operation, {
    failure: (now) =>
      now.attribute(node, name) === REINIT_RESPONSE.declined
        ? 'the agent kept the existing data, because it has no primary or could not copy from it: see holdfast db check'
        : now.failureSince(stopped, node),
    missing: (now) =>
      now.attribute(node, name) === REINIT_RESPONSE.accepted
        ? undefined
        : `the agent on ${node} has not responded`,
  });
  procedure.log(`building a new replica on ${node}`);
  await awaitReplica(procedure, stopped, { operation, node });
  procedure.log(`the new replica on ${node} is replicating from ${before.primary}`);
}

/** Restarts the primary while no other node may be promoted. If the restart fails, that ban is lifted. */
export async function restartPrimary(
  procedure: DatabaseProcedure,
  before: DatabaseState,
): Promise<DatabaseState> {
  const { pendingAction } = await import('@holdfast/what-if');
  const node = before.primary ?? '';
  const operation = `the restart of the primary on ${node}`;
  const failure = (now: DatabaseState) => now.failureSince(before, node);
  procedure.log(`restarting the primary on ${node}; writes are unavailable until it is back`);
  await procedure.step(operation, {
    placement: { nodes: before.replicas, onlyPrimary: node },
    failure,
    missing: (now) => stillRuns(now, node),
  });
  const unpromoted = (now: DatabaseState) =>
    now.primary === node ? undefined : `${node} is not promoted yet`;
  await procedure.step(operation, {
    placement: { nodes: before.nodes, onlyPrimary: node },
    failure,
    missing: async (now) => {
      const action = pendingAction((await procedure.hold.preview({})) ?? now.information, procedure.clone);
      return unpromoted(now) ?? (action && `without the constraints the cluster would ${action}`);
    },
  });
  await procedure.hold.release();
  return procedure.step(operation, {
    failure,
    missing: (now) => unpromoted(now) ?? stoppedSince(before, now),
  });
}

/** Reports a resource that was running before and is not now, such as the primary's virtual IP. */
function stoppedSince(before: DatabaseState, { status }: DatabaseState): string | undefined {
  const ran = new Set(before.status.resources.filter(({ nodes }) => nodes.length > 0).map(({ id }) => id));
  const stopped = assess(status).wanted.find(
    ({ report, service }) => ran.has(report.id) && service !== 'up',
  )?.report;
  return stopped && `${stopped.id} is not running yet`;
}

interface ReplicaStep {
  readonly operation: string;
  readonly node: string;
}

async function stopReplica(
  procedure: DatabaseProcedure,
  before: DatabaseState,
  { operation, node }: ReplicaStep,
): Promise<DatabaseState> {
  return procedure.step(operation, {
    // Allowing only the remaining nodes prevents the instance from starting on a spare node.
    placement: { nodes: before.nodes.filter((each) => each !== node) },
    failure: (now) => primaryChanged(before, now),
    missing: (now) => stillRuns(now, node),
  });
}

async function startReplica(
  procedure: DatabaseProcedure,
  before: DatabaseState,
  { operation, node }: ReplicaStep,
): Promise<void> {
  await procedure.step(operation, {
    placement: { nodes: [...new Set([...before.nodes, node])] },
    failure: (now) => primaryChanged(before, now) ?? now.failureSince(before, node),
    missing: (now) => (now.nodes.includes(node) ? undefined : `${now.id} is not running on ${node} yet`),
  });
  await procedure.hold.release();
}

function awaitReplica(
  procedure: DatabaseProcedure,
  before: DatabaseState,
  { operation, node }: ReplicaStep,
): Promise<DatabaseState> {
  const staleMs = before.reportOf(node)?.atMs;
  return procedure.step(operation, {
    failure: (now) => primaryChanged(before, now) ?? now.failureSince(before, node),
    missing: (now) => {
      if (now.reportOf(node)?.atMs === staleMs) return `the replica on ${node} is not ready`;
      // A replica cannot take over until it is synchronous, so wait for that too.
      const uncounted = now.isCounted(node) ? undefined : `the replica on ${node} is not synchronous yet`;
      return now.replicaProblem(node) ?? uncounted;
    },
  });
}

function stillRuns(now: DatabaseState, node: string): string | undefined {
  return now.nodes.includes(node) ? `${now.id} is still running on ${node}` : undefined;
}

/** Reports a changed or failed primary. The command then aborts, as a failover may need the stopped replica. */
function primaryChanged(before: DatabaseState, now: DatabaseState): string | undefined {
  if (now.record?.term !== before.record?.term) return `${now.record?.primary} was promoted in the meantime`;
  return now.failureSince(before, before.primary ?? '');
}
