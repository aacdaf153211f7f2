import type { ReplicatedState } from '@holdfast/cluster-state';
import {
  type GraphAction,
  NODE_LOCAL,
  ownershipSubject,
  resourceValues,
  UNFENCED_PROMOTION,
} from '@holdfast/model';

type ActionResource = NonNullable<GraphAction['resource']>;

/**
 * Returns what the checks of a disk and the record of a timer depend on: one meta attribute, of which the policy engine
 * passes on none, and the feature level.
 */
export function declaredMeta(
  resource: ActionResource,
  { configuration, featureLevel }: Pick<ReplicatedState, 'configuration' | 'featureLevel'>,
): Record<string, string> | undefined {
  const name = attributeOf(resource);
  if (name === undefined) return undefined;
  const value = resourceValues(configuration.configuration, 'meta')(
    ownershipSubject(resource.id).resource,
    name,
  );
  return {
    CRM_meta_feature_level: String(featureLevel),
    ...(value !== undefined && { [`CRM_meta_${name.replaceAll('-', '_')}`]: value }),
  };
}

function attributeOf({ provider, type = '' }: ActionResource): string | undefined {
  if (provider === 'holdfast' && type === 'filesystem') return NODE_LOCAL;
  if (provider === 'linbit' && type === 'drbd') return UNFENCED_PROMOTION;
  return type.endsWith('.timer') ? 'target-role' : undefined;
}
