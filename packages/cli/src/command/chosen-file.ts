import { shadowFile } from '@holdfast/crmsh-pcs';
import { readLeadingOptions } from '@holdfast/pacemaker-tools';

/** Environment variable that names a file to work on in place of a cluster, as for Pacemaker's commands. */
const FILE_VARIABLE = 'CIB_file';
/** The same for a copy of the configuration, by its name; it goes before a file. */
const COPY_VARIABLE = 'CIB_shadow';

/** The cluster or file that a command was told to work on. */
export interface Destination {
  readonly socket?: string | undefined;
  readonly file?: string | undefined;
}

/**
 * The file that a command works on; undefined when it is a cluster. A named daemon goes before the environment.
 * @throws HoldfastError USAGE for a copy that can have no such name
 */
export function cibFileOf({ socket, file }: Destination): string | undefined {
  if (file !== undefined || socket !== undefined) return file;
  const copy = process.env[COPY_VARIABLE];
  return copy ? shadowFile(copy) : process.env[FILE_VARIABLE] || undefined;
}

/** Has all commands of this process work on a file, whatever the environment chooses. */
function chooseFile(file: string): void {
  process.env[FILE_VARIABLE] = file;
  delete process.env[COPY_VARIABLE];
}

/** Has all commands of this process work on a copy of the configuration. @throws HoldfastError USAGE for an odd name */
export function chooseCopy(name: string): void {
  shadowFile(name);
  process.env[COPY_VARIABLE] = name;
}

/** The copy that the environment chooses, for who goes over to it and back: the environment has none afterwards. */
export function takeCopy({ socket, file }: Destination): string | undefined {
  if (file !== undefined || socket !== undefined) return undefined;
  const copy = process.env[COPY_VARIABLE];
  delete process.env[COPY_VARIABLE];
  return copy || undefined;
}

/** `--file FILE` before the command is for whatever command follows. Returns the other words. */
export function takeLeadingFile(argv: readonly string[]): readonly string[] {
  const { given, rest } = readLeadingOptions(argv, [{ names: ['file'], value: 'text' }]);
  const file = given.get('file');
  if (!file) return argv;
  chooseFile(file);
  return rest;
}

/** `--file FILE` and `--socket PATH` before the name of a program, whose arguments may have the same names. */
export function takeDestination(argv: readonly string[]): {
  readonly to: Destination;
  readonly words: readonly string[];
} {
  const rules = ['file', 'socket'].map((name) => ({ names: [name], value: 'text' }) as const);
  const { given, rest } = readLeadingOptions(argv, rules);
  return { to: Object.fromEntries(given), words: rest };
}
