import { hash } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError } from '@holdfast/agent-sdk';
import type { LocalData } from '@holdfast/replication';
import { replaceFileSync } from '@holdfast/store/files';
import type { Context } from '../../shared/mysql-family/flavor.ts';

/* SET PERSIST writes settings to a file that overrides even the command line, so it could make a replica writable. */

export function persistedValue(context: Context, wanted: string): string | undefined {
  let found: string | undefined;
  filterSettings(context, (name, value) => {
    if (name === wanted) found = value;
    return true;
  });
  return found;
}

/**
 * Returns the persisted settings that a start with these command-line options keeps. Replication carries none of them.
 */
export function persistedSettings(context: Context, options: readonly string[]): LocalData[] {
  const required = requiredSettings(options);
  const found: LocalData[] = [];
  filterSettings(context, (name, value) => {
    if (!required.has(modernName(name)))
      found.push({ kind: 'settings', name, digest: hash('sha256', value).slice(0, 8) });
    return true;
  });
  return found;
}

/** Removes the persisted settings that would override these command-line options. */
export function removePersistedOverrides(context: Context, options: readonly string[]): void {
  const required = requiredSettings(options);
  const removed: string[] = [];
  const kept = filterSettings(context, (name) => {
    if (required.has(modernName(name))) removed.push(name);
    return !removed.includes(name);
  });
  if (removed.length === 0) return;
  const path = pathOf(context);
  context.log('warn', `removing ${removed.join(', ')} from ${path}: the agent sets them`);
  replaceFileSync(path, JSON.stringify(kept), { mode: 0o640, owner: statSync(path) });
}

function requiredSettings(options: readonly string[]): Set<string> {
  const required = new Set(options.map((option) => modernName(option.replace(/^--|=.*/g, ''))));
  // The DBA's choice is needed at a promotion, and no event runs under `super_read_only`.
  required.delete('event_scheduler');
  return required;
}

/** Returns the file's contents with only the settings to keep. Each version of the server groups them differently. */
function filterSettings(context: Context, keep: (name: string, value: string) => boolean): unknown {
  const path = pathOf(context);
  const text = existsSync(path) ? readFileSync(path, 'utf8').trim() : '';
  try {
    return JSON.parse(text || '{}', (name, item) =>
      typeof item?.Value !== 'string' || keep(name, item.Value) ? item : undefined,
    );
  } catch (error) {
    throw new AgentError(`cannot parse ${path}: ${(error as Error).message}`);
  }
}

function modernName(name: string): string {
  return name.replaceAll('-', '_').replace('slave', 'replica').replace('master', 'source');
}

function pathOf({ parameters }: Context): string {
  return join(parameters.datadir, 'mysqld-auto.cnf');
}
