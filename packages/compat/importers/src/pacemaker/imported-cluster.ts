import {
  type Configuration,
  ConfigurationFacts,
  metaValues,
  type Primitive,
  primitivesOf,
} from '@holdfast/model';
import { usesPoisonPill } from './replaced-agents.ts';

/** The converted cluster, on which it depends whether a setting behaves as it did under Pacemaker. */
export interface ImportedCluster {
  readonly configuration: Configuration;
  readonly facts: ConfigurationFacts;
  /** The names of the hosts that will join the cluster. */
  readonly members: readonly string[];
  /** Whether the CIB's schema is older than 3.0. */
  readonly isOld: boolean;
  /** Whether the converted configuration arms the watchdogs. */
  readonly usesWatchdog: boolean;
  /** Whether a fence device writes poison pills, so that sbd must keep running. */
  readonly usesSbd: boolean;
  readonly fenceDevices: readonly Primitive[];
}

/** Derives the facts about a converted configuration. */
export function importedCluster(
  configuration: Configuration,
  members: readonly string[],
  isOld: boolean,
): ImportedCluster {
  const facts = new ConfigurationFacts(configuration);
  const classOf = (each: Primitive): string | undefined =>
    each.class ?? configuration.templates.find(({ id }) => id === each.template)?.class;
  const primitives = configuration.resources.flatMap(primitivesOf);
  const fenceDevices = primitives.filter((each) => classOf(each) === 'stonith');
  const usesWatchdog = facts.value('fencing-watchdog-timeout') > 0;
  const usesSbd = usesPoisonPill(configuration);
  return { configuration, facts, members, isOld, usesWatchdog, usesSbd, fenceDevices };
}

/** Says what follows if the cluster has no enabled fence device. Returns undefined if it has one. */
export function missingFencing(cluster: ImportedCluster): string | undefined {
  const meta = metaValues(cluster.configuration);
  if (cluster.fenceDevices.some(({ id }) => meta(id, 'target-role')?.toLowerCase() !== 'stopped'))
    return undefined;
  return cluster.usesWatchdog
    ? 'there is none, so fencing relies on watchdogs: check them with holdfast cluster watchdog, two nodes need a ' +
        'witness, and a resource that fails to stop is blocked (docs/fencing.md)'
    : 'there is none, so the resources of a lost node are not recovered until an operator confirms that it is ' +
        'off: add a fence device or a watchdog (docs/fencing.md)';
}
