import {
  type Configuration,
  findSharedDisks,
  primitivesOf,
  ResolvedResources,
  unmonitoredPrimitives,
} from '@holdfast/model';
import { drbdResources, findUnchosenModes, inspectableDatabases } from '@holdfast/replication';
import { type Finding, finding, listOf } from './finding.ts';

/** A default that the upgrade changes: the resources that it affects, what happens to them, and the step to take. */
type Change = readonly [ids: readonly string[], effect: string, step: string];

/**
 * Names the resources for which the upgrade from the previous release changes a default.
 * @param nodes the nodes that can run resources
 */
export function checkChangedDefaults(configuration: Configuration, nodes: readonly string[]): Finding[] {
  const resolved = ResolvedResources.of(configuration);
  const primitives = configuration.resources.flatMap(primitivesOf);
  const sets = (id: string, name: string) => resolved.possibleParams(id).some((each) => each.get(name));
  const databases = inspectableDatabases(configuration);
  const small = findUnchosenModes(configuration, nodes);
  const units = primitives.filter((own) => {
    const defined = configuration.templates.find(({ id }) => id === own.template) ?? own;
    return ['systemd', 'service', 'lsb'].includes(defined.class ?? '');
  });
  const idsOf = (found: readonly { readonly id: string }[]) => found.map(({ id }) => id);
  const changes: Change[] = [
    [
      idsOf(databases).filter((id) => !sets(id, 'synchronous') && !small.includes(id)),
      'commits wait while no replica is left (synchronous=strict)',
      'to continue on one disk instead, set synchronous=on',
    ],
    [
      small,
      'synchronous=on is written into the configuration',
      'add it to the files that you load or restore',
    ],
    [
      idsOf(databases),
      'replication is encrypted, and only the nodes can log in as its user',
      'give other replicas, backups and monitoring a user of their own',
    ],
    [
      idsOf(databases.filter(({ agent }) => agent.type === 'mariadb')),
      'a replica that was built from a dump may differ from the primary',
      'install mariadb-backup, and rebuild such a replica afterwards with holdfast db reinit',
    ],
    [
      [...unmonitoredPrimitives(configuration).keys()],
      'a role without a monitor gets one, and is recovered if that fails',
      'to prevent that, add: op monitor interval=10s enabled=false',
    ],
    [
      idsOf(units),
      'systemd refuses a start on a node where the cluster does not run it',
      'use maintenance to start it by hand',
    ],
    [
      idsOf(primitives).filter((id) => sets(id, 'ready_http')),
      'ready_http fails on malformed headers',
      'examine the health page with curl -i',
    ],
    [
      [...drbdResources(configuration).keys()].filter((id) => !resolved.meta(id).get('unfenced-promotion')),
      "a promotion needs fencing or quorum in DRBD's own configuration",
      'add those settings on every node (see drbd.md)',
    ],
    [
      [...new Set(idsOf(findSharedDisks(configuration)))],
      'a start fails if another node may write the same filesystem',
      'if each node has a disk of its own, set meta node-local=true',
    ],
  ];
  return changes.flatMap(([ids, effect, step]) =>
    ids.length > 0
      ? finding('UPGRADE_CHANGES_DEFAULT', `after the upgrade, for ${listOf(ids)}: ${effect}`, step)
      : [],
  );
}
