import type { ReplicatedState } from '@holdfast/cluster-state';
import {
  type ConfigurationFacts,
  type GraphAction,
  isOwnAddressAgent,
  ownershipSubject,
  skippedEntriesMeta,
} from '@holdfast/model';
import { isOwnDatabaseAgent } from '@holdfast/replication';
import { declaredMeta } from './declared-meta.ts';

/** Adds the meta attributes that the executor and the address agents read. The policy engine passes on none of them. */
export function withAgentMeta(action: GraphAction, facts: ConfigurationFacts): GraphAction {
  const { resource } = action;
  if (resource === undefined) return action;
  const added: Record<string, string> = {};
  if (facts.prefersAvailability(resource.id)) added.CRM_meta_guarantee = 'availability';
  if (isOwnAddressAgent(resource)) {
    const interval = facts.resolved.meta(ownershipSubject(resource.id).resource).get('start-retry-interval');
    if (interval !== undefined) added.CRM_meta_start_retry_interval = interval;
  }
  return Object.keys(added).length === 0
    ? action
    : { ...action, attributes: { ...action.attributes, ...added } };
}

/**
 * Returns the parts of the cluster's state that Holdfast's own agents and checks need in every run, also without a
 * leader.
 */
export function currentMeta(
  resource: NonNullable<GraphAction['resource']>,
  { configuration, timing, featureLevel }: ReplicatedState,
): Record<string, string> | undefined {
  const declared = declaredMeta(resource, { configuration, featureLevel });
  if (declared) return declared;
  if (isOwnAddressAgent(resource)) return skippedEntriesMeta(configuration.configuration, resource.id);
  if (!isOwnDatabaseAgent(resource)) return undefined;
  return { CRM_meta_tolerance: String(timing.toleranceMs), CRM_meta_feature_level: String(featureLevel) };
}
