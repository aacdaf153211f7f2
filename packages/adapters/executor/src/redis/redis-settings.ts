import { existsSync } from 'node:fs';
import { glob, readFile, stat } from 'node:fs/promises';

const MAX_BYTES = 1024 * 1024;
const MAX_INCLUDE_DEPTH = 8;

/** The last value of each setting, by its name in lower case. */
export type RedisSettings = ReadonlyMap<string, string>;

/**
 * Reads a Redis configuration file and its includes.
 * @param config the parameter of `ocf:heartbeat:redis`
 * @throws Error if a file cannot be read
 */
export async function readRedisSettings(config: string | undefined): Promise<RedisSettings> {
  const standard = existsSync('/etc/redis.conf') ? '/etc/redis.conf' : '/etc/redis/redis.conf';
  return new Map(await readSettings(config ?? standard, 0));
}

/** Returns the settings in the order in which Redis applies them. */
async function readSettings(path: string, depth: number): Promise<[string, string][]> {
  const entry = await stat(path);
  if (!entry.isFile() || entry.size > MAX_BYTES || depth > MAX_INCLUDE_DEPTH)
    throw new Error(`${path} is not a usable configuration file`);
  const settings: [string, string][] = [];
  const text = await readFile(path, 'utf8');
  for (const [, name = '', rest = ''] of text.matchAll(/^[ \t]*([\w-]+)[ \t](.*)$/gm)) {
    const value = rest.trim().replace(/^["']|["']$/g, '');
    if (name.toLowerCase() !== 'include') settings.push([name.toLowerCase(), value]);
    else
      for (const file of await includedFiles(value)) settings.push(...(await readSettings(file, depth + 1)));
  }
  return settings;
}

async function includedFiles(pattern: string): Promise<string[]> {
  if (!/[*?[]/.test(pattern)) return [pattern];
  const files: string[] = [];
  for await (const file of glob(pattern, { followSymlinks: true })) files.push(file);
  return files.sort();
}
