import { readRedisSettings } from '@holdfast/executor';
import { type Configuration, replicatedRedisIds, resourceValues } from '@holdfast/model';
import type { MachineFacts } from '@holdfast/protocol';

type Risks = NonNullable<MachineFacts['redisRisks']>;

const KINDS = ['appendonly', 'appendfsync', 'unreadable'] as const;
const REQUIRED = [
  ['appendonly', 'yes'],
  ['appendfsync', 'always'],
] as const;

/** Finds the persistence settings that the Redis configuration files of this host lack. */
export async function hostRedisRisks(configuration: Configuration): Promise<Risks> {
  const risks = replicatedRedisIds(configuration).map(async (resource): Promise<Risks> => {
    try {
      const settings = await readRedisSettings(resourceValues(configuration, 'params')(resource, 'config'));
      return REQUIRED.flatMap(([kind, value]) =>
        settings.get(kind)?.toLowerCase() === value ? [] : { resource, kind },
      );
    } catch {
      return [{ resource, kind: 'unreadable' }];
    }
  });
  return (await Promise.all(risks)).flat();
}

/** Decodes one risk in the report of another node. */
export function redisRiskIn(value: unknown): Risks {
  const { resource, kind } = (value ?? {}) as Record<string, unknown>;
  const known = KINDS.find((each) => each === kind);
  return known && typeof resource === 'string' ? [{ resource, kind: known }] : [];
}
