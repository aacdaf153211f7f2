import type { ClusterInformation } from '@holdfast/model';
import type { RandomChoices } from '../random.ts';
import type { Cluster } from './mutable-cluster.ts';
import { recordUnfencing } from './record-unfencing.ts';
import { addBlockByRule, addDefaultByAgent, addLocationByRule, varyConstraint } from './vary-constraints.ts';
import {
  addLastFailure,
  addNotifyRecords,
  copyHistory,
  lockToNode,
  shuffleHistory,
  varyResult,
  varyTime,
} from './vary-history.ts';
import { varyMalformed } from './vary-malformed.ts';
import { listNode, loseRemote, scoreNode, varyNodeAttribute, varyNodeState } from './vary-nodes.ts';
import { varyRare } from './vary-rare.ts';
import {
  removeResource,
  varyCapacity,
  varyClass,
  varyMeta,
  varyOperation,
  varyOperationParameters,
  varyOption,
  varyUnfencing,
} from './vary-resources.ts';

type Variation = (random: RandomChoices, cluster: Cluster) => void;

/** The mutations to choose from. Listing one several times increases its weight. */
const VARIATIONS: readonly Variation[] = [
  varyOption,
  varyOption,
  varyMeta,
  varyMeta,
  varyMeta,
  varyOperation,
  varyOperation,
  varyOperationParameters,
  varyClass,
  varyCapacity,
  varyUnfencing,
  removeResource,
  varyNodeAttribute,
  varyNodeAttribute,
  varyNodeState,
  loseRemote,
  listNode,
  scoreNode,
  varyResult,
  varyResult,
  varyTime,
  addLastFailure,
  addNotifyRecords,
  shuffleHistory,
  copyHistory,
  lockToNode,
  addLocationByRule,
  addBlockByRule,
  addDefaultByAgent,
  varyConstraint,
  varyConstraint,
];

/**
 * Applies a few random mutations to a copy of a cluster, so that over many seeds every option, attribute, state and
 * result code is combined with every kind of resource.
 */
export function varyCluster(random: RandomChoices, cluster: ClusterInformation): ClusterInformation {
  const varied = structuredClone(cluster) as Cluster;
  const count = random.integer(1, 5);
  for (let i = 0; i < count; i++) random.pick(VARIATIONS)(random, varied);
  varyRare(random, varied);
  varyMalformed(random, varied);
  recordUnfencing(random, varied);
  return varied as ClusterInformation;
}
