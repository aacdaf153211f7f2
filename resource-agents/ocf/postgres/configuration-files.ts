import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { unlessAbsent } from '@holdfast/agent-sdk';
import { configurationFile } from '../../shared/database/server-paths.ts';
import type { Context } from './parameters.ts';

/** PostgreSQL's own limit for nested files. */
const MAX_INCLUDE_DEPTH = 10;

export function hbaFile(context: Context): string {
  return authenticationFile(context, 'hba');
}

export function authenticationFile(context: Context, kind: 'hba' | 'ident'): string {
  const main = mainFile(context);
  return resolve(dirname(main), new Map(settingsIn(main)).get(`${kind}_file`) ?? `pg_${kind}.conf`);
}

export function mainFile(context: Context): string {
  return configurationFile(context) ?? join(context.parameters.pgdata, 'postgresql.conf');
}

/** Lists the settings of a file and of those that it includes, in order. `postgres -C` cannot show an overridden one. */
export function settingsIn(file: string, depth = 0): (readonly [name: string, value: string])[] {
  const text = depth > MAX_INCLUDE_DEPTH ? '' : (unlessAbsent(() => readFileSync(file, 'utf8')) ?? '');
  const lines = text.matchAll(/^[ \t]*([\w.]+)[ \t]*=?[ \t]*(?:'((?:[^'\n]|'')*)'|([^\s#]+))/gm);
  return [...lines].flatMap(([, written = '', quoted, bare = '']) => {
    const name = written.toLowerCase();
    const value = quoted ?? bare;
    if (!/^include(_if_exists|_dir)?$/.test(name)) return [[name, value] as const];
    const path = resolve(dirname(file), value);
    const files = name === 'include_dir' ? configurationFilesIn(path) : [path];
    return files.flatMap((each) => settingsIn(each, depth + 1));
  });
}

function configurationFilesIn(directory: string): string[] {
  const entries = unlessAbsent(() => readdirSync(directory, { withFileTypes: true })) ?? [];
  const files = entries.filter((entry) => !entry.isDirectory() && /^[^.].*\.conf$/.test(entry.name));
  return files.map(({ name }) => join(directory, name)).sort();
}
