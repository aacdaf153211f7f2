import { shadowFile } from '@holdfast/crmsh-pcs';
import { readLeadingOptions } from '@holdfast/pacemaker-tools';

/** Environment variable that selects a CIB file instead of the cluster, as it does for Pacemaker's tools. */
const FILE_VARIABLE = 'CIB_file';
/** Environment variable that selects a shadow CIB by name. It takes precedence over `CIB_file`. */
const SHADOW_VARIABLE = 'CIB_shadow';

/** The daemon socket or CIB file that a command operates on. */
export interface Destination {
  readonly socket?: string | undefined;
  readonly file?: string | undefined;
}

/**
 * Returns the CIB file that a command operates on, or undefined for a cluster. Flags override the environment.
 * @throws HoldfastError USAGE for an invalid shadow CIB name
 */
export function cibFileOf({ socket, file }: Destination): string | undefined {
  if (file !== undefined || socket !== undefined) return file;
  const shadow = process.env[SHADOW_VARIABLE];
  return shadow ? shadowFile(shadow) : process.env[FILE_VARIABLE] || undefined;
}

/** Makes all commands in this process operate on a CIB file, overriding the environment. */
function chooseFile(file: string): void {
  process.env[FILE_VARIABLE] = file;
  delete process.env[SHADOW_VARIABLE];
}

/** Makes all commands in this process operate on a shadow CIB. @throws HoldfastError USAGE for an invalid name */
export function chooseShadow(name: string): void {
  shadowFile(name);
  process.env[SHADOW_VARIABLE] = name;
}

/** Removes the shadow CIB name from the environment and returns it, for a session that switches CIBs itself. */
export function takeShadow({ socket, file }: Destination): string | undefined {
  if (file !== undefined || socket !== undefined) return undefined;
  const shadow = process.env[SHADOW_VARIABLE];
  delete process.env[SHADOW_VARIABLE];
  return shadow || undefined;
}

/** Applies a `--file FILE` that precedes the command name, and returns the remaining arguments. */
export function takeLeadingFile(argv: readonly string[]): readonly string[] {
  const { given, rest } = readLeadingOptions(argv, [{ names: ['file'], value: 'text' }]);
  const file = given.get('file');
  if (!file) return argv;
  chooseFile(file);
  return rest;
}

/** Extracts `--file FILE` and `--socket PATH` that precede a program name. Later flags belong to the program. */
export function takeDestination(argv: readonly string[]): {
  readonly to: Destination;
  readonly words: readonly string[];
} {
  const rules = ['file', 'socket'].map((name) => ({ names: [name], value: 'text' }) as const);
  const { given, rest } = readLeadingOptions(argv, rules);
  return { to: Object.fromEntries(given), words: rest };
}
