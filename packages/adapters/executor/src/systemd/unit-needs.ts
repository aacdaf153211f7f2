import { basename } from 'node:path';
import type { UnitProperties } from './unit-properties.ts';

/** A file without which a unit cannot start. */
export interface NeededFile {
  readonly path: string;
  /** What it is to the unit, such as `program`. */
  readonly what: 'program' | 'script' | 'environment file' | 'credential' | 'working directory' | 'file';
}

/** One line of `ExecStart` or a similar property. The arguments are joined by spaces, without quotes. */
const COMMAND = /^\{ path=(.+?) ; argv\[\]=(.*?) ; ignore_errors=(yes|no)/;
/** Programs whose first absolute argument is the script or configuration that they read. */
const READS_ARGUMENT =
  /^(?:python[\d.]*|node(?:js)?|ruby|perl|php[\d.]*|java|(?:ba|da)?sh|(?:redis|valkey)-server|.*memcached-wrapper)$/;
const CONDITION = /^(?:Condition|Assert)(?:PathExists|FileNotEmpty|FileIsExecutable|PathIsDirectory)$/;

/** Returns the words of the commands that start a unit, without those that may fail. */
export function commandsOf({ ExecStartPre, ExecStart }: UnitProperties): string[][] {
  const parse = (lines: string, isMain: boolean) =>
    lines.split('\n').flatMap((line) => {
      const [, path, words = '', mayFail] = COMMAND.exec(line) ?? [];
      if (path === undefined || (mayFail === 'yes' && !isMain)) return [];
      return [[path, ...words.split(' ').slice(path.split(' ').length)]];
    });
  return [...parse(ExecStartPre, false), ...parse(ExecStart, true)];
}

/** Returns the words of a unit's main command or, if that is a script that ends with `exec`, of the command there. */
export function serverCommandOf(unit: UnitProperties): string[] {
  const words = commandsOf(unit).at(-1) ?? [];
  const isScript = /^(?:ba|da)?sh$/.test(basename(words[0] ?? '')) && words[1] === '-c';
  const rest = words.slice(words.lastIndexOf('exec') + 1);
  const isLast = words.includes('exec') && isPlainPath(rest[0] ?? '') && !/[;&|]/.test(rest.join(''));
  return isScript && isLast ? rest : words;
}

export function programsOf(unit: UnitProperties): string[] {
  return commandsOf(unit).map(([program = '']) => program);
}

/**
 * Returns the files that a unit needs.
 * @param texts the unit's file and its drop-ins, in order. systemctl does not print conditions and credentials.
 */
export function neededFiles(unit: UnitProperties, texts: readonly string[]): NeededFile[] {
  const as = (what: NeededFile['what'], paths: readonly string[]) => paths.map((path) => ({ path, what }));
  const settings = settingsIn(texts);
  const conditions = settings.flatMap(([name, value]) => (CONDITION.test(name) ? value : []));
  const credentials = settings.flatMap(([name, value]) =>
    name.startsWith('LoadCredential') ? value.slice(value.indexOf(':') + 1) : [],
  );
  const hasDefaults = settings.some(([name]) => name.startsWith('SetCredential'));
  return [
    ...as('program', [...new Set([...programsOf(unit), ...serverCommandOf(unit).slice(0, 1)])]),
    ...as('script', commandsOf(unit).flatMap(scriptOf)),
    ...as(
      'environment file',
      environmentFilesOf(unit).flatMap(({ path, isOptional }) => (isOptional ? [] : path)),
    ),
    ...as('credential', hasDefaults ? [] : credentials.filter(isPlainPath)),
    ...as('working directory', [unit.WorkingDirectory].filter(isPlainPath)),
    ...as('file', conditions.filter(isPlainPath)),
  ];
}

export function environmentFilesOf({
  EnvironmentFiles,
}: UnitProperties): { path: string; isOptional: boolean }[] {
  return [...EnvironmentFiles.matchAll(/^(\/[^*?[]*) \(ignore_errors=(yes|no)\)$/gm)].map(
    ([, path = '', ignores]) => ({
      path,
      isOptional: ignores === 'yes',
    }),
  );
}

/** Returns the directories that systemd creates or mounts when it starts a unit. */
export function createdDirectories(unit: UnitProperties): string[] {
  const words = (text: string) => text.match(/\S+/g) ?? [];
  const below = (root: string, names: string) => words(names).map((name) => `${root}/${name}`);
  // A bind mount is shown as SOURCE:DESTINATION:OPTIONS.
  const mounted = words(`${unit.BindPaths} ${unit.BindReadOnlyPaths}`).flatMap(
    (each) => each.split(':')[1] ?? [],
  );
  return [
    ...below('/var/lib', unit.StateDirectory),
    ...below('/var/cache', unit.CacheDirectory),
    ...below('/var/log', unit.LogsDirectory),
    ...mounted,
  ];
}

/** Whether the paths of a unit mean other files than they do for the daemon. */
export function hasOwnRoot({ RootDirectory, RootImage }: UnitProperties): boolean {
  return RootDirectory !== '' || RootImage !== '';
}

function scriptOf([program = '', ...args]: readonly string[]): string[] {
  if (!READS_ARGUMENT.test(basename(program))) return [];
  const isJava = basename(program) === 'java';
  const at = isJava ? args.indexOf('-jar') + 1 : args.findIndex((each) => !/^-[uBESsI]$/.test(each));
  const [path = '', next = ''] = args.slice(at);
  // The rest of a path with a space would look like a further argument.
  const isWhole = /\.\w+$/.test(path) || next === '' || /^[-/]/.test(next);
  return at >= (isJava ? 1 : 0) && isWhole && isPlainPath(path) ? [path] : [];
}

/** Excludes negations, alternatives, specifiers, variables and escapes, which only systemd can resolve. */
function isPlainPath(text: string): boolean {
  return /^\/[^%$\\"']*$/.test(text);
}

/** Returns the assignments that are in force. An empty one resets the earlier ones of its kind. */
function settingsIn(texts: readonly string[]): [string, string][] {
  const kindOf = (name: string) => /^(?:Condition|Assert|LoadCredential|SetCredential)/.exec(name)?.[0];
  let settings: [string, string][] = [];
  for (const [, name = '', value = ''] of texts
    .join('\n')
    // A continued line belongs to the value before it, which may be a script. A comment is not continued.
    .replace(/^[ \t]*[#;].*\n/gm, '')
    .replaceAll('\\\n', ' ')
    .matchAll(/^[ \t]*(\w+)[ \t]*=[ \t]*(.*?)[ \t\r]*$/gm)) {
    if (kindOf(name) === undefined) continue;
    if (value === '') settings = settings.filter(([earlier]) => kindOf(earlier) !== kindOf(name));
    else settings.push([name, value]);
  }
  return settings;
}
