import { isTrue } from '../values/boolean.ts';
import type { Configuration } from './configuration.ts';
import { resourceValues } from './resolved-resources.ts';

/** The meta attribute that declares the data of a Redis resource disposable. */
export const CACHE_ONLY = 'cache-only';

/** Returns true for `ocf:heartbeat:redis`. */
export function isRedisAgent(agent: {
  readonly provider?: string | undefined;
  readonly type?: string | undefined;
}): boolean {
  return agent.provider === 'heartbeat' && agent.type === 'redis';
}

export function isCacheOnly(configuration: Configuration, id: string): boolean {
  return isTrue(resourceValues(configuration, 'meta')(id, CACHE_ONLY));
}

/** Returns true for the spellings that shell agents accept as true. */
export function isShellTrue(value = ''): boolean {
  return /^(yes|true|1|YES|TRUE|True|ja|on|ON)$/.test(value);
}
