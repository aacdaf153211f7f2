import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Context } from './parameters.ts';

/** Every user who may read the status sees the report, so only values that cannot be secrets are in it. */
const PLAIN_VALUE = /^([\d.]+[kmgt]?|on|off)$/i;
const SECRET_NAME = /pass|secret|token|auth|filekey/;

/** Keeps the options of the configuration file with which the server starts, one a line. */
export function rememberOptions(context: Context, options: string): void {
  writeFileSync(optionsFile(context), options, { mode: 0o600 });
}

/** The options that differ from those with which the server started. MariaDB itself does not track them. */
export function pendingOptions(context: Context, options: string): string[] {
  const path = optionsFile(context);
  if (!existsSync(path)) return [];
  const [started, now] = [parseOptions(readFileSync(path, 'utf8')), parseOptions(options)];
  return [...new Set([...started.keys(), ...now.keys()])]
    .filter((name) => started.get(name) !== now.get(name))
    .sort()
    .map((name) => {
      const value = now.get(name) ?? '';
      const shown = name.replaceAll('-', '_');
      return PLAIN_VALUE.test(value) && !SECRET_NAME.test(name) ? `${shown}=${value}` : shown;
    });
}

/** Some options add up when they are repeated, so all values of a name count. */
function parseOptions(options: string): Map<string, string> {
  const values = new Map<string, string>();
  for (const [, name = '', value = 'on'] of options.matchAll(/^--([^=\n]+)(?:=(.*))?$/gm))
    values.set(name, values.has(name) ? `${values.get(name)} ${value}` : value);
  return values;
}

function optionsFile({ runFolder, instance }: Context): string {
  return join(runFolder, `mariadb-${instance}.options`);
}
