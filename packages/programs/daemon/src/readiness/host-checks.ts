import { createdDirectories, hasKnownServer, type SystemctlQuery, unitOf } from '@holdfast/executor';
import { checkLinks } from './address-links.ts';
import { type CheckResult, unchecked, unready } from './check-result.ts';
import { untestedFiles } from './configuration-files.ts';
import type { FileSet } from './file-listing.ts';
import { mountsOnDemand } from './host-files.ts';
import {
  type CheckRunners,
  checkByAgent,
  checkByCommand,
  checkConfiguration,
  checkServerOfAgent,
} from './program-checks.ts';
import { stockServerOf } from './stock-agents.ts';
import type { Subject, Subjects } from './subjects.ts';
import { NO_SUPPLIES, type Supplies, suppliesOf, together } from './supplies.ts';
import { Accounts, checkUnitFiles } from './unit-files-check.ts';
import { preparationsOf } from './unit-preparations.ts';
import type { UnitWatcher } from './unit-watcher.ts';

/** Beyond this number of units, the regular reading has to suffice. */
const MAX_READ = 20;

export const SYSTEMD_IS_SILENT = unchecked('systemd has not answered');

export interface HostChecksOptions extends CheckRunners {
  readonly units: Pick<UnitWatcher, 'unitsOf' | 'read'>;
  /** Returns a function for the queries of one reading, or undefined if systemd is not running. */
  readonly query: () => SystemctlQuery | undefined;
  /** Returns those of the agents that are not installed on this host. */
  readonly missing: (agents: readonly string[]) => Promise<readonly string[]>;
}

/** The checks of this host at one moment. A standby and the active node run the same ones. */
export class HostChecks {
  readonly #options: HostChecksOptions;
  readonly #subjects: Subjects;
  /** What each resource that does not run here would supply. */
  readonly #absent: ReadonlyMap<string, Supplies>;
  /** The mount points and links among that, and the addresses. They are not missed even if no order says so. */
  readonly #moving: Supplies;

  /** @param here the resources that run on this host */
  static async of(
    options: HostChecksOptions,
    subjects: Subjects,
    here: ReadonlySet<string>,
  ): Promise<HostChecks> {
    const absent = subjects.suppliers
      .filter(({ id }) => !here.has(id))
      .map((each) => [each.id, suppliesOf(each, options.units.unitsOf(each.agent))] as const);
    return new HostChecks(options, subjects, new Map(absent), await mountsOnDemand());
  }

  private constructor(
    options: HostChecksOptions,
    subjects: Subjects,
    absent: ReadonlyMap<string, Supplies>,
    onDemand: readonly string[],
  ) {
    this.#options = options;
    this.#subjects = subjects;
    this.#absent = absent;
    const { paths, addresses } = together([...absent.values()].filter(({ hasServer }) => !hasServer));
    this.#moving = {
      ...NO_SUPPLIES,
      addresses,
      paths: [...paths, ...onDemand.filter((each) => each.startsWith('/'))],
    };
  }

  /** The paths that a comparison of files leaves out. */
  get skipped(): readonly string[] {
    return this.#moving.paths;
  }

  /** Checks that the agents are installed, and that the units have their programs, users and files. */
  async checkFiles(
    subjects: readonly (Subject & { readonly isSuspect: boolean })[],
  ): Promise<Map<string, CheckResult>> {
    const { units, missing, runner, query } = this.#options;
    const agentsOf = (some: typeof subjects) => [...new Set(some.map(({ agent }) => agent))];
    const ofUnits = subjects.filter(({ agent }) => unitOf(agent) !== undefined);
    // A finding must not rest on an old reading of the unit.
    const stale = agentsOf(
      ofUnits.filter(({ agent, isSuspect }) => isSuspect || units.unitsOf(agent).length === 0),
    );
    const isFresh = stale.length === 0 || (await units.read(stale.slice(0, MAX_READ)));
    const others = agentsOf(subjects).filter((agent) => unitOf(agent) === undefined);
    const absent = new Set(others.length === 0 ? [] : await missing(others));
    const accounts = new Accounts(runner);
    const results = new Map<string, CheckResult>();
    for (const { id, agent } of subjects) {
      const own = units.unitsOf(agent);
      if (unitOf(agent) === undefined)
        results.set(id, absent.has(agent) ? unready(`the agent ${agent} is not installed`) : undefined);
      else if (own.length === 0 || (!isFresh && stale.includes(agent))) results.set(id, SYSTEMD_IS_SILENT);
      else results.set(id, await checkUnitFiles(own, this.#suppliesFor(id), accounts, query));
    }
    return results;
  }

  /** Runs the test of a resource, or else the `validate-all` action of its agent. */
  async runProgram(subject: Subject): Promise<CheckResult> {
    const { id, agent, primitive, parameters, test } = subject;
    const units = this.#options.units.unitsOf(agent);
    if (unitOf(agent) !== undefined && units.length === 0) return SYSTEMD_IS_SILENT;
    const own = {
      ...NO_SUPPLIES,
      paths: units.flatMap(createdDirectories),
      isAnything: await this.#prepares(agent),
    };
    const supplies = together([this.#suppliesFor(id), own]);
    if (test.command !== undefined) return checkByCommand(subject, units, supplies, this.#options);
    if (primitive.class !== 'ocf') return checkConfiguration(subject, units, supplies, this.#options);
    const deadLink = await checkLinks(subject, supplies, this.#options);
    if (deadLink) return deadLink;
    const command = parameters && stockServerOf(agent)?.test?.(parameters);
    return command
      ? checkServerOfAgent(subject, command, supplies, this.#options)
      : checkByAgent(subject, supplies, this.#options);
  }

  /** Whether a start may write the files of a resource. The members of a group inherit `same-files`, so all count. */
  async isPrepared(id: string): Promise<boolean> {
    const { subjects } = this.#subjects;
    const top = subjects.get(id)?.top;
    for (const each of subjects.values())
      if (each.top === top && (this.#suppliesFor(each.id).isAnything || (await this.#prepares(each.agent))))
        return true;
    return false;
  }

  async #prepares(agent: string): Promise<boolean> {
    for (const unit of this.#options.units.unitsOf(agent)) {
      const preparations = await preparationsOf(unit, this.#options.query);
      if (!preparations || preparations.hasCommand || preparations.hasUnit) return true;
    }
    return false;
  }

  /** Returns what would appear on this host before a resource starts here. */
  #suppliesFor(id: string): Supplies {
    const earlier = this.#subjects.order.earlierThan(id).flatMap((each) => this.#absent.get(each) ?? []);
    const own = this.#absent.get(id) ?? NO_SUPPLIES;
    const moving = {
      ...this.#moving,
      paths: this.#moving.paths.filter((each) => !own.paths.includes(each)),
      addresses: this.#moving.addresses.filter((each) => !own.addresses.includes(each)),
    };
    return together([moving, ...earlier]);
  }
}

/** Whether a resource has a test that is cheaper than a call of an agent. */
export function hasTest({ agent, test }: Subject, units: HostChecksOptions['units']): boolean {
  const hasServerTest = stockServerOf(agent)?.test !== undefined || units.unitsOf(agent).some(hasKnownServer);
  return test.command !== undefined || hasServerTest;
}

export function fileSetOf(subject: Subject, watcher: HostChecksOptions['units']): FileSet {
  const { id, agent, sameFiles, test } = subject;
  const units = watcher.unitsOf(agent);
  const names = [unitOf(agent) ?? [], units.map(({ name }) => name)].flat();
  return { id, sameFiles, units: test.isEnabled ? names : [], ...untestedFiles(subject, units) };
}
