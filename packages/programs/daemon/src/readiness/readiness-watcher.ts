import { isPackageManagerRunning, unitOf } from '@holdfast/executor';
import { OCF } from '@holdfast/model';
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
import { type CheckResult, unchecked, worstOf } from './check-result.ts';
import { type ControlKind, type ControlResponse, Controls } from './controls.ts';
import { fileSetOf, HostChecks, type HostChecksOptions, hasTest, SYSTEMD_IS_SILENT } from './host-checks.ts';
import { RecurringCheck } from './recurring-check.ts';
import { FILES_SERVICE, type FilesRequest, type FilesResponse, SameFiles } from './same-files.ts';
import { isShallow } from './stock-agents.ts';
import { type Subject, type Subjects, subjectsOf } from './subjects.ts';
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

export interface ReadinessWatcherOptions extends HostChecksOptions {
  readonly seen: Pick<DaemonView, 'self' | 'configuration' | 'attributesOf' | 'request'>;
  readonly units: Pick<UnitWatcher, 'unitsOf' | 'read' | 'upgrading'>;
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
  readonly #controls: Controls;
  #read: { readonly from: readonly unknown[]; readonly subjects: Subjects } | undefined;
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
    this.#controls = new Controls(options.services, (kind, ids) =>
      this.#enqueue(() => this.#runControl(kind, ids)),
    );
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
      const subject = this.#subjects().subjects.get(id);
      return subject && fileSetOf(subject, this.#options.units);
    };
    return this.#enqueue(() => this.#files.answer(request, setOf));
  }

  /** The requests of the standbys are served one at a time too. */
  #enqueue<T>(serve: () => Promise<T>): Promise<T> {
    const answer = this.#answering.then(serve);
    this.#answering = answer.catch(() => undefined);
    return answer;
  }

  /** Repeats checks that have failed on a standby. */
  async #runControl(kind: ControlKind, ids: readonly string[]): Promise<ControlResponse> {
    const resources = this.#timer === undefined ? [] : (this.#status?.resources ?? []);
    const { subjects } = this.#subjects();
    const active = resources.flatMap(({ id, nodes, managed, maintenance }) =>
      ids.includes(id) && managed && !maintenance && nodes.includes(this.#options.seen.self)
        ? (subjects.get(id) ?? [])
        : [],
    );
    const checks = await this.#hostChecks(resources);
    const results = await checks.checkFiles(
      kind === 'files' ? active.map((each) => ({ ...each, isSuspect: true })) : [],
    );
    if (kind === 'program') for (const each of active) results.set(each.id, await checks.runProgram(each));
    const answered = [...results].filter(([, result]) => result !== SYSTEMD_IS_SILENT);
    // The files are many checks in one, and a directory that systemd creates is not checked on any node.
    const passes = (result: CheckResult) => (kind === 'files' ? result?.state !== 'unready' : !result);
    return {
      passed: answered.flatMap(([id, result]) => (passes(result) ? id : [])),
      failed: answered.flatMap(([id, result]) => (passes(result) ? [] : id)),
    };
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
    this.#select(own.maintenance ? [] : status.resources, rejectedHere(status, own.name));
    this.#roundSinceMs = performance.now();
    try {
      await this.#runDue(status);
    } finally {
      this.#roundSinceMs = undefined;
    }
    await this.publish();
  }

  #subjects(): Subjects {
    const { configuration } = this.#options.seen.configuration();
    const { resources, templates, resourceDefaults, constraints, tags } = configuration;
    const from = [resources, templates, resourceDefaults, constraints, tags];
    if (this.#read?.from.every((list, at) => list === from[at])) return this.#read.subjects;
    this.#read = { from, subjects: subjectsOf(configuration) };
    this.#files.keepOnly(new Set(this.#read.subjects.subjects.keys()));
    return this.#read.subjects;
  }

  #hostChecks(resources: StatusReport['resources']): Promise<HostChecks> {
    const here = resources.flatMap(({ id, nodes }) => (nodes.includes(this.#options.seen.self) ? id : []));
    return HostChecks.of(this.#options, this.#subjects(), new Set(here));
  }

  /** Watches the resources that the cluster may start here. A changed definition is checked again. */
  #select(resources: StatusReport['resources'], rejected: ReadonlySet<string>): void {
    const { subjects } = this.#subjects();
    const watched = new Map<string, Watched>();
    for (const { id, nodes, managed, maintenance, disabled } of resources) {
      const subject = subjects.get(id);
      const known = this.#watched.get(id);
      if (known && rejected.has(id)) watched.set(id, known);
      if (!subject || !managed || maintenance || disabled || nodes.includes(this.#options.seen.self))
        continue;
      if (watched.has(id)) continue;
      const checks =
        known?.subject.definition === subject.definition ? known.checks : new Map<Kind, RecurringCheck>();
      const kinds = this.#kindsOf(subject, nodes.length === 1 || checks.has('same'));
      watched.set(id, {
        subject,
        checks: new Map(kinds.map((kind) => [kind, checks.get(kind) ?? new RecurringCheck(GRACE_MS[kind])])),
      });
    }
    this.#watched = watched;
    this.#controls.keepOnly((id) => watched.has(id));
  }

  #kindsOf(subject: Subject, hasActiveNode: boolean): Kind[] {
    const { agent, primitive, test, sameFiles } = subject;
    const { units } = this.#options;
    const kinds: Kind[] = test.isEnabled ? ['files'] : [];
    if (test.isEnabled && hasTest(subject, units)) kinds.push('test');
    else if (test.isEnabled && primitive.class === 'ocf') kinds.push('agent');
    const hasFiles =
      sameFiles.length > 0 ||
      (test.isEnabled && (unitOf(agent) !== undefined || fileSetOf(subject, units).configuration.length > 0));
    return hasFiles && hasActiveNode ? [...kinds, 'same'] : kinds;
  }

  async #runDue(status: StatusReport): Promise<void> {
    const rejected = rejectedHere(status, this.#options.seen.self);
    const all = [...this.#watched.values()].flatMap(({ subject, checks }) =>
      rejected.has(subject.id) ? [] : [...checks].map(([kind, check]) => ({ subject, kind, check })),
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
    const activeNodes = new Map(
      status.resources.map(({ id, nodes }) => [id, nodes.length === 1 ? nodes[0] : undefined]),
    );
    const recordControlled = async (kind: ControlKind, some: typeof due, found: Map<string, CheckResult>) => {
      const runs = some.map(({ subject: { id, test } }) => ({
        id,
        activeNode: activeNodes.get(id),
        timeoutMs: test.timeoutMs,
        result: found.get(id),
      }));
      const results = await this.#controls.judge(kind, runs, performance.now());
      for (const each of some) record(each, results.get(each.subject.id));
    };
    const checks = await this.#hostChecks(status.resources);
    const files = due.filter(({ kind }) => kind === 'files');
    const suspects = files.map(({ subject, check }) => ({ ...subject, isSuspect: check.isSuspect }));
    await recordControlled('files', files, await checks.checkFiles(suspects));
    const byNode = Map.groupBy(
      due.filter(({ kind }) => kind === 'same'),
      ({ subject }) => activeNodes.get(subject.id),
    );
    byNode.delete(undefined);
    for (const [node = '', group] of [...byNode].slice(0, MAX_ASKED)) {
      const sets = group.map(({ subject }) => fileSetOf(subject, this.#options.units));
      const comparison = { node, skipped: checks.skipped, isPrepared: (id: string) => checks.isPrepared(id) };
      const results = await this.#files.compare(sets, comparison, (request) =>
        this.#activeNodes.ask(node, request),
      );
      for (const each of group) {
        // A finding matters most when the active node is lost.
        const last = each.check.result?.state === 'unchecked' ? undefined : each.check.result;
        record(
          each,
          results ? results.get(each.subject.id) : (last ?? unchecked(`${node} does not compare its files`)),
        );
      }
    }
    // The first runs of many agents must not keep the tests waiting.
    const programs = due.filter(({ kind }) => kind === 'test' || kind === 'agent');
    const program =
      programs.find(({ kind, check }) => kind === 'test' && check.dueMs < dueMs - 2 * ROUND_MS) ??
      programs[0];
    if (!program || this.#timer === undefined) return;
    const result = await checks.runProgram(program.subject);
    await recordControlled('program', [program], new Map([[program.subject.id, result]]));
  }
}

/**
 * Returns the resources whose agents have reported a configuration error on a node. A finding confines that error to
 * the node, so it must last until the failure is cleared.
 */
function rejectedHere({ failures }: StatusReport, self: string): Set<string> {
  return new Set(
    failures.flatMap(({ resource, node, rcCode }) =>
      node === self && rcCode === OCF.notConfigured ? resource : [],
    ),
  );
}

/** Returns why the checks of a resource leave something out. */
function omissionOf({ agent, primitive, test }: Subject): CheckResult {
  if (!test.isEnabled) return unchecked('its validate-all operation is disabled');
  if (isShallow(agent) && test.command === undefined)
    return unchecked('the validate-all action of its agent does not test its configuration');
  return primitive.class === 'lsb' && test.command === undefined
    ? unchecked('an init script has no test')
    : undefined;
}
