import { findUnsupported, primitivesOf } from '@holdfast/model';
import type { OwnershipRecord, ReplicatedCommand } from '@holdfast/protocol/log';
import type { Replica } from '../../replicated/replica.ts';

type Source = Pick<Replica, 'state' | 'facts'>;

/** Returns the commands that follow the rise from below the floor, in the same entry. */
export function migrationCommands(replica: Source): ReplicatedCommand[] {
  const holdings = connectionRecords(replica);
  // Below the floor, an instance may run without an ownership record. Until a node has probed, it may run anything.
  const resources = replica.state.configuration.configuration.resources.flatMap((top) =>
    top.kind === 'bundle' ? top.id : primitivesOf(top).map(({ id }) => id),
  );
  return [
    ...(holdings.length > 0 ? [{ kind: 'release', holdings, evidence: 'stopped' } as const] : []),
    ...(resources.length > 0 ? [{ kind: 'unprobed', resources } as const] : []),
  ];
}

/**
 * Returns the ownership records of connections to remote nodes. A connection is not a process and is never probed, so
 * nothing else would release its record, and its owner could not leave the cluster.
 */
function connectionRecords({ state, facts }: Source): OwnershipRecord[] {
  const unsupported = findUnsupported(state.configuration.configuration);
  const isConnection = (instance: string): boolean =>
    unsupported.some(({ kind, id, guest }) => {
      if (kind === 'connection') return instance === id;
      if (facts.primitives.has(instance)) return false;
      return instance === guest || (kind === 'bundled' && /^(.*)-\d+$/.exec(instance)?.[1] === id);
    });
  return [...state.owners].flatMap(([instance, owners]) =>
    isConnection(instance) ? owners.map(({ node, incarnation }) => ({ instance, node, incarnation })) : [],
  );
}
