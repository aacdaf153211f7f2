import type { ReplicatedState } from '@holdfast/cluster-state';
import {
  CACHE_ONLY,
  type GraphAction,
  isRedisAgent,
  NODE_LOCAL,
  ownershipSubject,
  resourceValues,
} from '@holdfast/model';
import { UNFENCED_PROMOTION } from '@holdfast/replication';

type ActionResource = NonNullable<GraphAction['resource']>;

/**
 * Returns what the checks of a resource's data and the record of a timer depend on: some meta attributes, of which the
 * policy engine passes on none, and the feature level.
 */
export function declaredMeta(
  resource: ActionResource,
  { configuration, featureLevel }: Pick<ReplicatedState, 'configuration' | 'featureLevel'>,
): Record<string, string> | undefined {
  const names = attributesOf(resource);
  if (names.length === 0) return undefined;
  const meta = resourceValues(configuration.configuration, 'meta');
  const declared = names.flatMap((name) => {
    const value = meta(ownershipSubject(resource.id).resource, name);
    return value === undefined ? [] : [[`CRM_meta_${name.replaceAll('-', '_')}`, value]];
  });
  return { CRM_meta_feature_level: String(featureLevel), ...Object.fromEntries(declared) };
}

function attributesOf(resource: ActionResource): string[] {
  const { provider, type = '' } = resource;
  if (provider === 'holdfast' && type === 'filesystem') return [NODE_LOCAL];
  if (provider === 'linbit' && type === 'drbd') return [UNFENCED_PROMOTION];
  if (isRedisAgent(resource)) return [CACHE_ONLY, 'migration-threshold'];
  return type.endsWith('.timer') ? ['target-role'] : [];
}
