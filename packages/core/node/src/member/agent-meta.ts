import {
  type ConfigurationFacts,
  type GraphAction,
  isOwnAddressAgent,
  ownershipSubject,
} from '@holdfast/model';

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
