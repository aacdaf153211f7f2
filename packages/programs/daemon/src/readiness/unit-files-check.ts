import { stat } from 'node:fs/promises';
import {
  createdDirectories,
  hasOwnRoot,
  type NeededFile,
  neededFiles,
  type UnitProperties,
} from '@holdfast/executor';
import type { ProcessRunner } from '@holdfast/ports';
import {
  type AbsentStorage,
  type CheckResult,
  ON_MOVING_STORAGE,
  unchecked,
  unready,
  worstOf,
} from './check-result.ts';
import { appearsLater, isAbsence, isBelow, readStart } from './host-files.ts';

/** Where systemd looks for a program without a directory. */
const SEARCH_PATH = ['/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/usr/bin', '/sbin', '/bin'];
const LOOKUP_TIMEOUT_MS = 5000;
const GETENT_NOT_FOUND = 2;
const LOAD_PROBLEMS: Readonly<Record<string, string>> = {
  'not-found': 'does not exist',
  masked: 'is masked',
  'bad-setting': 'has an invalid setting',
  error: 'cannot be loaded',
};

/** The files that each reading of a unit has named. */
const NEEDS = new WeakMap<UnitProperties, readonly NeededFile[]>();

/** Checks that a unit and its parts have their programs, users and files on this host. */
export async function checkUnitFiles(
  units: readonly UnitProperties[],
  storage: AbsentStorage,
  accounts: Accounts,
): Promise<CheckResult> {
  const results: CheckResult[] = [];
  for (const unit of units) {
    const problem = LOAD_PROBLEMS[unit.LoadState];
    if (problem !== undefined) return unready(`the unit ${unit.name} ${problem}`);
    if (hasOwnRoot(unit)) return unchecked(`${unit.name} has a file system of its own`);
    if (unit.DynamicUser !== 'yes')
      results.push(await accounts.check('user', unit.User), await accounts.check('group', unit.Group));
    const later = { ...storage, directories: [...storage.directories, ...createdDirectories(unit)] };
    // A part that a condition skips is no failure of its resource.
    for (const file of await needsOf(unit))
      if (file.what !== 'file' || unit === units[0]) results.push(await checkFile(file, later));
  }
  return worstOf(results);
}

async function needsOf(unit: UnitProperties): Promise<readonly NeededFile[]> {
  const known = NEEDS.get(unit);
  if (known) return known;
  const texts: string[] = [];
  for (const path of [unit.FragmentPath, ...unit.DropInPaths.split(' ')])
    if (path !== '') texts.push((await readStart(path)) ?? '');
  const needs = neededFiles(unit, texts);
  NEEDS.set(unit, needs);
  return needs;
}

async function checkFile(
  { path, what }: NeededFile,
  storage: AbsentStorage,
  isInterpreter = false,
): Promise<CheckResult> {
  if (isBelow(path, storage.directories)) return unchecked(ON_MOVING_STORAGE);
  for (const candidate of path.startsWith('/') ? [path] : SEARCH_PATH.map((each) => `${each}/${path}`)) {
    const found = await stat(candidate).catch((error: Error) => error);
    if (found instanceof Error && isAbsence(found)) continue;
    if (found instanceof Error) return unchecked(`${candidate} cannot be read`);
    if (what !== 'program') return undefined;
    if (!found.isFile() || (found.mode & 0o111) === 0)
      return unready(`the program ${candidate} is not executable`);
    const [, named, viaEnv] =
      /^#!\s*(\/\S+)(?: +([\w.]+)\s)?/.exec((await readStart(candidate, 256)) ?? '') ?? [];
    // A unit may give env(1) another search path, so only env itself is known.
    const interpreter = viaEnv !== undefined && named?.endsWith('/env') ? undefined : named;
    return interpreter === undefined || isInterpreter
      ? undefined
      : checkFile({ path: interpreter, what }, storage, true);
  }
  if (storage.isAnywhere || (await appearsLater(path, storage.directories)))
    return unchecked(ON_MOVING_STORAGE);
  return unready(`the ${what} ${path} does not exist`);
}

/** Looks up users and groups for one round of checks. */
export class Accounts {
  readonly #runner: Pick<ProcessRunner, 'run'>;
  readonly #local = new Map<string, Promise<string | undefined>>();
  readonly #results = new Map<string, CheckResult>();

  constructor(runner: Pick<ProcessRunner, 'run'>) {
    this.#runner = runner;
  }

  async check(kind: 'user' | 'group', name: string): Promise<CheckResult> {
    if (/^\d*$/.test(name)) return undefined;
    const database = kind === 'user' ? 'passwd' : 'group';
    const local = this.#local.get(database) ?? readStart(`/etc/${database}`, 1 << 18);
    this.#local.set(database, local);
    if (`\n${await local}`.includes(`\n${name}:`)) return undefined;
    const key = `${kind} ${name}`;
    if (!this.#results.has(key)) {
      const args = ['--', database, name];
      const { code } = await this.#runner.run({
        file: 'getent',
        args,
        environment: {},
        timeoutMs: LOOKUP_TIMEOUT_MS,
      });
      const failure =
        code === GETENT_NOT_FOUND
          ? unready(`the ${key} does not exist`)
          : unchecked(`the ${key} cannot be looked up`);
      this.#results.set(key, code === 0 ? undefined : failure);
    }
    return this.#results.get(key);
  }
}
