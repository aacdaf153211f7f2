import { entityKey } from '../change/entity.ts';
import type { Configuration } from '../configuration/configuration.ts';
import { ConfigurationFacts } from '../configuration/configuration-facts.ts';
import { primitivesOf } from '../configuration/primitives-of.ts';
import { isCacheOnly, isRedisAgent, isShellTrue } from '../configuration/redis.ts';
import { resourceValues } from '../configuration/resolved-resources.ts';
import { parseDurationMs } from '../values/duration.ts';
import type { Finding } from './finding.ts';

/** Returns the ids of the promotable resources that use `ocf:heartbeat:redis` for more than a cache. */
export function replicatedRedisIds(configuration: Configuration): string[] {
  return [...new ConfigurationFacts(configuration).primitives.values()].flatMap(
    ({ primitive, promotedMax }) =>
      isRedisAgent(primitive) && promotedMax > 0 && !isCacheOnly(configuration, primitive.id)
        ? primitive.id
        : [],
  );
}

/** Warns about Redis resources whose settings let an outdated instance become the primary. */
export function findRedisRisks(configuration: Configuration): Finding[] {
  const ids = replicatedRedisIds(configuration);
  if (ids.length === 0) return [];
  return configuration.resources.flatMap((value) =>
    primitivesOf(value).flatMap(({ id }): Finding[] => {
      const missing = ids.includes(id) ? missingSettings(configuration, id) : [];
      if (missing.length === 0) return [];
      const problem = `${id}: an outdated Redis instance can be promoted and replace newer data: set ${missing.join(', and ')}`;
      return [{ level: 'warning', entity: entityKey({ kind: 'resource', value }), id, problem }];
    }),
  );
}

function missingSettings(configuration: Configuration, id: string): string[] {
  const meta = resourceValues(configuration, 'meta');
  const waits = isShellTrue(resourceValues(configuration, 'params')(id, 'wait_last_known_master'));
  const staysDown =
    meta(id, 'migration-threshold') === '1' && parseDurationMs(meta(id, 'failure-timeout') ?? '0');
  return [
    ...(waits ? [] : ['wait_last_known_master=true']),
    ...(staysDown ? [] : ['migration-threshold=1 with a failure-timeout']),
  ];
}
