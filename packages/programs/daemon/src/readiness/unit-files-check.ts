import { stat } from 'node:fs/promises';
import {
  createdDirectories,
  hasOwnRoot,
  type NeededFile,
  neededFiles,
  type SystemctlQuery,
  type UnitProperties,
} from '@holdfast/executor';
import type { ProcessRunner } from '@holdfast/ports';
import { type CheckResult, SUPPLIED_LATER, unchecked, unready, worstOf } from './check-result.ts';
import { appearsLater, isAbsence, isBelow, readStart } from './host-files.ts';
import type { Supplies } from './supplies.ts';
import { preparationsOf } from './unit-preparations.ts';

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
  supplies: Supplies,
  accounts: Accounts,
  query: () => SystemctlQuery | undefined,
): Promise<CheckResult> {
  const results: CheckResult[] = [];
  for (const unit of units) {
    const problem = LOAD_PROBLEMS[unit.LoadState];
    if (problem !== undefined) return unready(`the unit ${unit.name} ${problem}`);
    if (hasOwnRoot(unit)) return unchecked(`${unit.name} has a file system of its own`);
    const preparations = await preparationsOf(unit, query);
    if (!preparations) return unchecked(`systemd has not shown what ${unit.name} requires`);
    for (const { name, LoadState } of preparations.required)
      if (LOAD_PROBLEMS[LoadState]) return unready(`the required unit ${name} ${LOAD_PROBLEMS[LoadState]}`);
    const paths = [...supplies.paths, ...createdDirectories(unit)];
    const isAnything = supplies.isAnything || preparations.hasUnit;
    const unlessSupplied = (result: CheckResult, maybe = isAnything) =>
      maybe && result?.state === 'unready'
        ? unchecked(`an earlier start may cure this: ${result.reason}`)
        : result;
    if (unit.DynamicUser !== 'yes')
      results.push(
        unlessSupplied(await accounts.check('user', unit.User)),
        unlessSupplied(await accounts.check('group', unit.Group)),
      );
    const [first] = /(?<=^\{ path=).+?(?= ; )/.exec(unit.ExecStartPre || unit.ExecStart) ?? [];
    for (const file of await needsOf(unit)) {
      // A part that a condition skips is no failure of its resource.
      if (file.what === 'file' && unit !== units[0]) continue;
      // systemd needs the other files before it runs any command.
      const isAfterCommand = file.what === 'script' || (file.what === 'program' && file.path !== first);
      const maybe = isAnything || (preparations.hasCommand && isAfterCommand);
      results.push(unlessSupplied(await checkFile(file, paths), maybe && !isPackaged(file.path)));
    }
  }
  return worstOf(results);
}

/** Only a package supplies such a file. */
function isPackaged(path: string): boolean {
  return isBelow(path, ['/usr', '/bin', '/sbin', '/lib']) && !isBelow(path, ['/usr/local']);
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
  supplied: readonly string[],
  isInterpreter = false,
): Promise<CheckResult> {
  if (isBelow(path, supplied)) return unchecked(SUPPLIED_LATER);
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
      : checkFile({ path: interpreter, what }, supplied, true);
  }
  if (await appearsLater(path, supplied)) return unchecked(SUPPLIED_LATER);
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
