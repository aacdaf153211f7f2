import { admissionOf, type Configuration, primitivesOf, ResolvedResources } from '@holdfast/model';
import type { SynchronousMode } from './acknowledgement.ts';
import { inspectableDatabases } from './inspectable-databases.ts';
import type { ReplicationRecord } from './replication-record.ts';

/** The feature level from which every agent can replace a record that has `hasHadReplica`. */
export const STRICT_DEFAULT_LEVEL = 11;

/**
 * Returns the mode that a database is in now. `strict` begins with the first replica, because an adoption or a restore
 * would otherwise accept no writes until its data has been copied.
 * @param chosen the parameter `synchronous`, if it is set
 */
export function synchronousMode(
  chosen: string | undefined,
  record: Pick<ReplicationRecord, 'hasHadReplica'> | undefined,
): SynchronousMode {
  if (chosen === 'off' || chosen === 'on') return chosen;
  // A record of an earlier release does not say. Its database keeps its mode until the primary has amended the record.
  return (record?.hasHadReplica ?? chosen === 'strict') ? 'strict' : 'on';
}

/** Returns the arguments of the command that lets waiting commits continue without a replica. */
export function oneDiskCommand(id: string): string[] {
  return ['resource', 'param', id, 'set', 'synchronous', 'on'];
}

/**
 * Finds the databases that do not set `synchronous`, and whose commits would therefore wait whenever a node is away.
 * @param nodes the nodes that can run resources
 */
export function findUnchosenModes(configuration: Configuration, nodes: readonly string[]): string[] {
  const resolved = ResolvedResources.of(configuration);
  const databases = new Set(inspectableDatabases(configuration).map(({ id }) => id));
  return configuration.resources.flatMap((resource) => {
    if (resource.kind !== 'clone') return [];
    return primitivesOf(resource).flatMap(({ id }) => {
      if (!databases.has(id) || resolved.possibleParams(id).some((each) => each.get('synchronous')))
        return [];
      const admitted = nodes.filter((node) => admissionOf(configuration, resource, node) !== 'banned');
      const cloneMax = Number(resolved.meta(resource.id).get('clone-max')) || admitted.length;
      const dataNodes = Math.min(admitted.length, cloneMax);
      const confirmations = Number(resolved.params(id).get('confirmations')) || 1;
      return dataNodes < confirmations + 2 ? id : [];
    });
  });
}
