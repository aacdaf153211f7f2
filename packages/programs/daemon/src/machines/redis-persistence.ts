import { existsSync } from 'node:fs';
import { glob, readFile, stat } from 'node:fs/promises';
import { type Configuration, replicatedRedisIds, resourceValues } from '@holdfast/model';
import type { MachineFacts } from '@holdfast/protocol';

type Risks = NonNullable<MachineFacts['redisRisks']>;

const KINDS = ['appendonly', 'appendfsync', 'unreadable'] as const;
const REQUIRED = [
  ['appendonly', 'yes'],
  ['appendfsync', 'always'],
] as const;
const MAX_BYTES = 1024 * 1024;
const MAX_INCLUDE_DEPTH = 8;

/** Finds the persistence settings that the Redis configuration files of this host lack. */
export async function hostRedisRisks(configuration: Configuration): Promise<Risks> {
  const risks = replicatedRedisIds(configuration).map(async (resource): Promise<Risks> => {
    const standard = existsSync('/etc/redis.conf') ? '/etc/redis.conf' : '/etc/redis/redis.conf';
    const path = resourceValues(configuration, 'params')(resource, 'config') ?? standard;
    try {
      const settings = new Map(await readSettings(path, 0));
      return REQUIRED.flatMap(([kind, value]) => (settings.get(kind) === value ? [] : { resource, kind }));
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

/** Returns the settings in the order in which Redis applies them. */
async function readSettings(path: string, depth: number): Promise<[string, string][]> {
  const entry = await stat(path);
  if (!entry.isFile() || entry.size > MAX_BYTES || depth > MAX_INCLUDE_DEPTH)
    throw new Error(`${path} is not a usable configuration file`);
  const settings: [string, string][] = [];
  const text = await readFile(path, 'utf8');
  for (const [, name = '', rest = ''] of text.matchAll(/^[ \t]*(include|append\w+)[ \t](.*)$/gim)) {
    const value = rest.trim().replace(/^["']|["']$/g, '');
    if (name.toLowerCase() !== 'include') settings.push([name.toLowerCase(), value.toLowerCase()]);
    else
      for (const file of await includedFiles(value)) settings.push(...(await readSettings(file, depth + 1)));
  }
  return settings;
}

async function includedFiles(pattern: string): Promise<string[]> {
  if (!/[*?[]/.test(pattern)) return [pattern];
  const files: string[] = [];
  for await (const file of glob(pattern)) files.push(file);
  return files.sort();
}
