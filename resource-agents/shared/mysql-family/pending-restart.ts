import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { type Context, runFile } from './flavor.ts';

/** Values that cannot be secrets. Only these are reported, since every user who can read the status sees them. */
const PLAIN_VALUE = /^([\d.]+[kmgt]?|on|off)$/i;
const SECRET_NAME = /pass|secret|token|auth|filekey/;

/** Saves the configuration file's options that the server is starting with, one per line. */
export function rememberOptions(context: Context, options: string): void {
  writeFileSync(optionsFile(context), options, { mode: 0o600 });
}

/** Returns the configuration file's options that the server was started with, as they are written. */
export function startedVerbatimOptions(context: Context): string {
  return existsSync(optionsFile(context)) ? readFileSync(optionsFile(context), 'utf8') : '';
}

/** Returns those options with hyphens for underscores. */
export function startedOptions(context: Context): string {
  return startedVerbatimOptions(context).replaceAll('_', '-');
}

/** Returns the last value of an option in the configuration file or the parameter `options`; empty if it has none. */
export function optionValue({ parameters }: Context, fromFile: string, name: string): string | undefined {
  const all = `${fromFile}\n${parameters.options.replace(/\s+/g, '\n')}`;
  const pattern = new RegExp(`^--(?:loose[-_])?${name.replaceAll('_', '[-_]')}(?:=(.*))?$`, 'gm');
  const last = [...all.matchAll(pattern)].at(-1);
  return last && (last[1] ?? '');
}

/** Returns the options that have changed since the server started. The server itself does not track this. */
export function pendingOptions(context: Context, options: string): string[] {
  if (!existsSync(optionsFile(context))) return [];
  const [started, now] = [parseOptions(startedOptions(context)), parseOptions(options)];
  return [...new Set([...started.keys(), ...now.keys()])]
    .filter((name) => started.get(name) !== now.get(name))
    .sort()
    .map((name) => {
      const value = now.get(name) ?? '';
      const shown = name.replaceAll('-', '_');
      return PLAIN_VALUE.test(value) && !SECRET_NAME.test(name) ? `${shown}=${value}` : shown;
    });
}

/** Parses options, keeping all values of a repeated name because some options are cumulative. */
function parseOptions(options: string): Map<string, string> {
  const values = new Map<string, string>();
  for (const [, name = '', value = 'on'] of options.matchAll(/^--([^=\n]+)(?:=(.*))?$/gm))
    values.set(name, values.has(name) ? `${values.get(name)} ${value}` : value);
  return values;
}

function optionsFile(context: Context): string {
  return runFile(context, '.options');
}
