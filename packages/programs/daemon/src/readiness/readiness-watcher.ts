import { hasKnownServer, isPackageManagerRunning, unitOf } from '@holdfast/executor';
import type { Configuration } from '@holdfast/model';
import {
  type DaemonView,
  findingsToText,
  type ReadinessFinding,
  type StatusReport,
  UNCHECKED_ATTRIBUTE,
  UNREADY_ATTRIBUTE,
} from '@holdfast/protocol';
import type { Observer } from '../lifecycle/observer.ts';
import type { PeerServiceClient, PeerServices } from '../peers/peer-services.ts';
import { type AbsentStorage, type CheckResult, unchecked, unready, worstOf } from './check-result.ts';
import { mountsOnDemand } from './host-files.ts';
import { type CheckRunners, checkByAgent, checkByCommand, checkConfiguration } from './program-checks.ts';
import { RecurringCheck } from './recurring-check.ts';
import {
  FILES_SERVICE,
  type FileSet,
  type FilesRequest,
  type FilesResponse,
  SameFiles,
} from './same-files.ts';
import { type Storage, type Subject, subjectsOf } from './subjects.ts';
import { Accounts, checkUnitFiles } from './unit-files-check.ts';
import type { UnitWatcher } from './unit-watcher.ts';

/** The pause between rounds. A round runs at most one test or agent, which bounds the cost of those. */
const ROUND_MS = 4000;
/** The interval of each kind of check: at least the first value, and the second for each resource, up to the third. */
const INTERVALS_MS = {
  files: [10_000, 300, 40_000],
  same: [10_000, 300, 40_000],
  test: [15_000, 8000, Infinity],
  agent: [45_000, 15_000, Infinity],
} as const;
const GRACE_MS = { files: 3000, test: 3000, agent: 3000, same: 30_000 };
/** The active nodes that one round asks, so that the requests of a large cluster do not grow with its square. */
const MAX_ASKED = 2;
/** A round that takes longer is stuck on a file system, and its earlier results no longer count. */
const STUCK_MS = 120_000;
/** With more resources still to be checked than this, their list is updated only once in `LONG_LIST_MS`. */
const LONG_LIST = 20;
const LONG_LIST_MS = 60_000;

type Kind = keyof typeof GRACE_MS;

interface Watched {
  readonly subject: Subject;
  readonly checks: Map<Kind, RecurringCheck>;
}

export interface ReadinessWatcherOptions extends Omit<CheckRunners, 'isClusterAddress'> {
  readonly seen: Pick<DaemonView, 'self' | 'configuration' | 'attributesOf' | 'request'>;
  readonly units: Pick<UnitWatcher, 'unitsOf' | 'read' | 'upgrading'>;
  /** Returns those of the agents that are not installed on this host. */
  readonly missing: (agents: readonly string[]) => Promise<readonly string[]>;
  readonly services: PeerServices;
  readonly onError: (error: unknown) => void;
}

/**
 * Checks that this node could start the resources that run elsewhere, and publishes its findings in transient node
 * attributes. The checks run one at a time, so that a hung file system takes only one thread from the store's pool.
 */
export class ReadinessWatcher implements Observer {
  readonly #options: ReadinessWatcherOptions;
  readonly #files = new SameFiles();
  readonly #activeNodes: PeerServiceClient<FilesRequest, FilesResponse>;
  #configured: readonly unknown[] = [];
  #subjects = new Map<string, Subject>();
  #storage: readonly Storage[] = [];
  #watched = new Map<string, Watched>();
  #status: StatusReport | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** When the round in progress began. */
  #roundSinceMs: number | undefined;
  #answering: Promise<unknown> = Promise.resolve();
  #listedAtMs = -Infinity;

  constructor(options: ReadinessWatcherOptions) {
    this.#options = options;
    this.#activeNodes = options.services.offer(FILES_SERVICE, (request) => this.#answer(request));
  }

  start(): void {
    this.#timer = setInterval(() => void this.#round().catch(this.#options.onError), ROUND_MS).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  onStatus(status: StatusReport): void {
    this.#status = status;
  }

  /** Handles a standby's request for the files of resources that run here. */
  #answer(request: FilesRequest): Promise<FilesResponse> {
    const setOf = (id: string) => {
      const subject = this.#subjects.get(id);
      return subject && this.#fileSetOf(subject);
    };
    const answer = this.#answering.then(() => this.#files.answer(request, setOf));
    this.#answering = answer.catch(() => undefined);
    return answer;
  }

  /** Makes the node's attributes match its findings. They outlive a daemon, and are cleared after fencing. */
  async publish(): Promise<void> {
    const { seen, units } = this.#options;
    const isStuck = performance.now() - (this.#roundSinceMs ?? Infinity) > STUCK_MS;
    const findings = [...this.#watched].flatMap(([resource, { subject, checks }]): ReadinessFinding[] => {
      const results = [...checks.values()].map(({ result }) => result);
      const result = isStuck ? unchecked('the checks hang') : worstOf([...results, omissionOf(subject)]);
      return result ? [{ resource, ...result }] : [];
    });
    const upgrading = [...units.upgrading].map(
      (resource) => ({ resource, state: 'upgrading', reason: '' }) as const,
    );
    const open = findings.filter(({ state }) => state === 'unchecked');
    const wanted = new Map([
      [UNREADY_ATTRIBUTE, [...upgrading, ...findings.filter(({ state }) => state !== 'unchecked')]],
    ]);
    if (open.length <= LONG_LIST || performance.now() - this.#listedAtMs > LONG_LIST_MS) {
      wanted.set(UNCHECKED_ATTRIBUTE, open);
      if (open.length > LONG_LIST) this.#listedAtMs = performance.now();
    }
    for (const [name, list] of wanted) {
      const value = findingsToText(list);
      if (this.#timer === undefined || seen.attributesOf(seen.self)[name] === value) continue;
      await seen.request({
        kind: 'attribute',
        node: seen.self,
        name,
        value: value ?? null,
        lifetime: 'reboot',
        origin: 'holdfastd',
      });
    }
  }

  async #round(): Promise<void> {
    const status = this.#status;
    const own = status?.nodes.find(({ name }) => name === this.#options.seen.self);
    // A transition has the host to itself.
    const isBusy = status?.transition?.state === 'running' || status?.transition?.state === 'computing';
    if (!status?.quorate || own?.state !== 'online' || own.witness || isBusy) return;
    if (this.#roundSinceMs !== undefined) return this.publish();
    this.#readConfiguration(this.#options.seen.configuration().configuration);
    this.#select(own.maintenance ? [] : status.resources);
    this.#roundSinceMs = performance.now();
    try {
      await this.#runDue(status);
    } finally {
      this.#roundSinceMs = undefined;
    }
    await this.publish();
  }

  #readConfiguration(configuration: Configuration): void {
    const lists = [configuration.resources, configuration.templates, configuration.resourceDefaults];
    if (lists.every((list, at) => list === this.#configured[at])) return;
    this.#configured = lists;
    const { subjects, storage } = subjectsOf(configuration);
    this.#subjects = new Map(subjects.map((each) => [each.id, each]));
    this.#storage = storage;
    this.#files.keepOnly(new Set(this.#subjects.keys()));
  }

  /** Watches the resources that the cluster may start here. A changed definition is checked again. */
  #select(resources: StatusReport['resources']): void {
    const watched = new Map<string, Watched>();
    for (const { id, nodes, managed, maintenance, disabled } of resources) {
      const subject = this.#subjects.get(id);
      if (!subject || !managed || maintenance || disabled || nodes.includes(this.#options.seen.self))
        continue;
      const known = this.#watched.get(id);
      const checks =
        known?.subject.definition === subject.definition ? known.checks : new Map<Kind, RecurringCheck>();
      const kinds = this.#kindsOf(subject, nodes.length === 1 || checks.has('same'));
      watched.set(id, {
        subject,
        checks: new Map(kinds.map((kind) => [kind, checks.get(kind) ?? new RecurringCheck(GRACE_MS[kind])])),
      });
    }
    this.#watched = watched;
  }

  #kindsOf({ agent, primitive, test, sameFiles }: Subject, hasActiveNode: boolean): Kind[] {
    const kinds: Kind[] = test.isEnabled ? ['files'] : [];
    const hasTest = test.command !== undefined || this.#options.units.unitsOf(agent).some(hasKnownServer);
    if (test.isEnabled && (hasTest || primitive.class === 'ocf')) kinds.push(hasTest ? 'test' : 'agent');
    const hasFiles = sameFiles.length > 0 || (test.isEnabled && unitOf(agent) !== undefined);
    return hasFiles && hasActiveNode ? [...kinds, 'same'] : kinds;
  }

  async #runDue(status: StatusReport): Promise<void> {
    const all = [...this.#watched.values()].flatMap(({ subject, checks }) =>
      [...checks].map(([kind, check]) => ({ subject, kind, check })),
    );
    // The rounds are not exact, so a check that is nearly due does not wait for another one.
    const dueMs = performance.now() + ROUND_MS / 2;
    const due = all.filter(({ check }) => check.dueMs <= dueMs).sort((a, b) => a.check.dueMs - b.check.dueMs);
    if (due.length === 0) return;
    const counts = Map.groupBy(all, ({ kind }) => kind);
    const record = ({ kind, check }: (typeof due)[number], result: CheckResult) => {
      const [least, each, most] = INTERVALS_MS[kind];
      const intervalMs = Math.min(most, Math.max(least, each * (counts.get(kind)?.length ?? 0)));
      const isNew = result?.state === 'unready' && check.result?.state !== 'unready';
      const shown = isNew && isPackageManagerRunning() ? unchecked('a package manager is running') : result;
      check.record(shown, performance.now(), shown === result ? intervalMs : least);
    };
    const storage = await this.#absentStorage(status);
    const files = due.filter(({ kind }) => kind === 'files');
    const ofFiles = await this.#checkFiles(
      files.map(({ subject, check }) => ({ ...subject, isSuspect: check.isSuspect })),
      storage,
    );
    for (const each of files) record(each, ofFiles.get(each.subject.id));
    const activeNodes = new Map(
      status.resources.map(({ id, nodes }) => [id, nodes.length === 1 ? nodes[0] : undefined]),
    );
    const byNode = Map.groupBy(
      due.filter(({ kind }) => kind === 'same'),
      ({ subject }) => activeNodes.get(subject.id),
    );
    byNode.delete(undefined);
    for (const [node = '', group] of [...byNode].slice(0, MAX_ASKED)) {
      const sets = group.map(({ subject }) => this.#fileSetOf(subject));
      const results = await this.#files.compare(sets, { node, storage }, (request) =>
        this.#activeNodes.ask(node, request),
      );
      for (const each of group) record(each, results.get(each.subject.id));
    }
    // The first runs of many agents must not keep the tests waiting.
    const programs = due.filter(({ kind }) => kind === 'test' || kind === 'agent');
    const program =
      programs.find(({ kind, check }) => kind === 'test' && check.dueMs < dueMs - 2 * ROUND_MS) ??
      programs[0];
    if (program && this.#timer !== undefined)
      record(program, await this.#runProgram(program.subject, storage));
  }

  async #checkFiles(
    subjects: readonly (Subject & { readonly isSuspect: boolean })[],
    storage: AbsentStorage,
  ): Promise<Map<string, CheckResult>> {
    const { units, missing, runner } = this.#options;
    const agentsOf = (some: typeof subjects) => [...new Set(some.map(({ agent }) => agent))];
    const ofUnits = subjects.filter(({ agent }) => unitOf(agent) !== undefined);
    // A finding must not rest on an old reading of the unit. Where many are missing, the regular reading suffices.
    const stale = agentsOf(
      ofUnits.filter(({ agent, isSuspect }) => isSuspect || units.unitsOf(agent).length === 0),
    );
    const isFresh = stale.length === 0 || (await units.read(stale.slice(0, LONG_LIST)));
    const others = agentsOf(subjects).filter((agent) => unitOf(agent) === undefined);
    const absent = new Set(others.length === 0 ? [] : await missing(others));
    const accounts = new Accounts(runner);
    const results = new Map<string, CheckResult>();
    for (const { id, agent } of subjects) {
      const own = units.unitsOf(agent);
      if (unitOf(agent) === undefined)
        results.set(id, absent.has(agent) ? unready(`the agent ${agent} is not installed`) : undefined);
      else if (own.length === 0 || (!isFresh && stale.includes(agent)))
        results.set(id, unchecked('systemd has not answered'));
      else results.set(id, await checkUnitFiles(own, storage, accounts));
    }
    return results;
  }

  #runProgram(subject: Subject, storage: AbsentStorage): Promise<CheckResult> {
    const { seen, units } = this.#options;
    const isClusterAddress = (address: string) =>
      JSON.stringify(seen.configuration().configuration.resources)
        .split(/[^\da-f.:]+/i)
        .includes(address);
    const runners = { ...this.#options, isClusterAddress };
    if (subject.test.command !== undefined) return checkByCommand(subject, storage, runners);
    if (subject.primitive.class === 'ocf') return checkByAgent(subject, storage, runners);
    return checkConfiguration(subject, units.unitsOf(subject.agent), storage, runners);
  }

  async #absentStorage({ resources }: StatusReport): Promise<AbsentStorage> {
    const { seen, units } = this.#options;
    const here = new Set(resources.flatMap(({ id, nodes }) => (nodes.includes(seen.self) ? id : [])));
    const absent = this.#storage.filter(({ id }) => !here.has(id));
    const pointOf = ({ agent, directory }: Storage) =>
      /:filesystem$/i.test(agent)
        ? directory
        : /\.(?:auto)?mount$/.test(agent)
          ? units.unitsOf(agent)[0]?.Where
          : '';
    const directories = [...absent.flatMap((each) => pointOf(each) || []), ...(await mountsOnDemand())];
    const isAnywhere = absent.some((each) => /zfs/i.test(each.agent) || pointOf(each) === undefined);
    return {
      directories: directories.filter((each) => each.startsWith('/')),
      isAny: absent.some((each) => pointOf(each) !== '') || isAnywhere,
      isAnywhere,
    };
  }

  #fileSetOf({ id, agent, sameFiles, test }: Subject): FileSet {
    const names = [unitOf(agent) ?? [], this.#options.units.unitsOf(agent).map(({ name }) => name)].flat();
    return { id, sameFiles, units: test.isEnabled ? names : [] };
  }
}

/** Returns why the checks of a resource leave something out. */
function omissionOf({ primitive, test }: Subject): CheckResult {
  if (!test.isEnabled) return unchecked('its validate-all operation is disabled');
  return primitive.class === 'lsb' && test.command === undefined
    ? unchecked('an init script has no test')
    : undefined;
}
