import { guardedAgentOf, guardedNames, type UnitGuards, type UnitPermits, unitOf } from '@holdfast/executor';
import {
  type Configuration,
  ConfigurationFacts,
  GUARD_LEVEL,
  type GuardedResource,
  guardedResources,
} from '@holdfast/model';
import type { NodeInspection } from '@holdfast/node';
import type { DaemonView, UnitRisk } from '@holdfast/protocol';
import type { Observer } from '../lifecycle/observer.ts';
import type { UnitWatcher } from './unit-watcher.ts';

/** Interval at which the guards are compared with the configuration, which starts no process. */
const TICK_MS = 1000;
/** Interval at which the files are read again, and at which a failed change is repeated. */
const VERIFY_MS = 15_000;

export interface GuardKeeperOptions {
  readonly seen: Pick<DaemonView, 'self' | 'configuration'>;
  readonly node: () => Pick<NodeInspection, 'authority' | 'featureLevel' | 'owners'>;
  readonly isInMaintenance: (instance: string, node: string) => boolean;
  readonly units: Pick<UnitWatcher, 'unitsOf' | 'wantedBy' | 'read' | 'runningAmong'>;
  readonly permits: Pick<UnitPermits, 'isKnown' | 'set'>;
  readonly guards: Pick<UnitGuards, 'list' | 'write' | 'remove'>;
  /** Makes systemd read the units' files again. Returns false if it does not answer, or if that must wait. */
  readonly reload: () => Promise<boolean>;
  /** Returns whether an operation has put off a reload since the last call. */
  readonly takeDueReload: () => boolean;
  readonly onError: (error: unknown) => void;
}

/**
 * Keeps a guard on the units of the cluster's resources on this host, and permits their starts in maintenance. The
 * operations of a resource grant and revoke the cluster's own permit.
 */
export class GuardKeeper implements Observer {
  readonly #options: GuardKeeperOptions;
  readonly #failures = new Map<string, UnitRisk>();
  #configuration: Configuration | undefined;
  #facts: ConfigurationFacts | undefined;
  #subjects: readonly GuardedResource[] = [];
  #installed = new Set<string>();
  /** The state of each unit's permit for maintenance, as this daemon has set it. */
  #opened = new Map<string, boolean>();
  #verifyAtMs = 0;
  #needsReload = false;
  #isUpdating = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: GuardKeeperOptions) {
    this.#options = options;
  }

  /** The guards that could not be written. */
  get failures(): UnitRisk[] {
    return [...this.#failures.values()];
  }

  start(): void {
    this.#timer = setInterval(() => void this.update(), TICK_MS).unref();
  }

  /**
   * The guards stay, and so do the permits of the units that go on running. The other permits of a maintenance go,
   * because nothing would revoke them at its end.
   */
  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    const { units, permits } = this.#options;
    const running = units.runningAmong(this.#subjects.map(({ agent }) => agent));
    const kept = new Set(running.flatMap((agent) => this.#namesOf(agent)));
    permits.set(
      [...this.#opened.keys()].filter((unit) => !kept.has(unit)),
      'maintenance',
      false,
    );
  }

  /** A new status follows the probes of a new resource. */
  onStatus(): void {
    void this.update();
  }

  /** An operator may start a unit as soon as the command for maintenance has returned. */
  onActivity(): void {
    if (this.#options.seen.configuration().configuration !== this.#configuration) void this.update();
  }

  async update(): Promise<void> {
    const { authority, featureLevel } = this.#options.node();
    // Without authority, the configuration may be outdated, and an operator may have removed a guard in an emergency.
    if (this.#timer === undefined || !authority || featureLevel < GUARD_LEVEL) return;
    const wasUpdating = this.#isUpdating;
    this.#isUpdating = true;
    try {
      this.#readConfiguration();
      this.#updatePermits();
      if (!wasUpdating) await this.#updateGuards();
    } catch (error) {
      this.#options.onError(error);
    } finally {
      if (!wasUpdating) this.#isUpdating = false;
    }
  }

  #readConfiguration(): void {
    const { seen } = this.#options;
    const { configuration } = seen.configuration();
    if (configuration === this.#configuration) return;
    this.#configuration = configuration;
    this.#facts = new ConfigurationFacts(configuration, this.#facts);
    this.#subjects = guardedResources(this.#facts, configuration, seen.self).map(({ id, agent }) => ({
      id,
      agent: guardedAgentOf(agent),
    }));
  }

  /** The maintenance of this node alone permits no second instance of a resource that the cluster runs elsewhere. */
  #updatePermits(): void {
    const { seen, node, isInMaintenance, permits } = this.#options;
    const opened = new Map([...this.#opened.keys()].map((unit) => [unit, false]));
    for (const { id, agent } of this.#subjects) {
      const nodes = [seen.self, ...(node().owners.get(id) ?? []).map((each) => each.node)];
      const isOpen = nodes.every((each) => isInMaintenance(id, each));
      for (const unit of this.#namesOf(agent)) opened.set(unit, isOpen || opened.get(unit) === true);
    }
    for (const [unit, isOpen] of opened)
      if (isOpen !== this.#opened.get(unit)) permits.set([unit], 'maintenance', isOpen);
    this.#opened = opened;
  }

  async #updateGuards(): Promise<void> {
    const { units, guards, reload } = this.#options;
    const isDue = performance.now() >= this.#verifyAtMs;
    if (isDue) {
      this.#verifyAtMs = performance.now() + VERIFY_MS;
      this.#failures.clear();
      // One unreadable directory must not keep the other units from getting their guards.
      this.#installed = await guards.list().catch((error: unknown) => {
        this.#options.onError(error);
        return this.#installed;
      });
    }
    const agents = this.#subjects.map(({ agent }) => agent);
    const unread = agents.filter((each) => units.unitsOf(each).length === 0);
    // Silence of systemd does not show that a guard is no longer needed.
    if ((unread.length > 0 && !(await units.read(unread))) || this.#timer === undefined) return;
    this.#updatePermits();
    const wanted = new Map(agents.flatMap((agent) => this.#namesOf(agent).map((unit) => [unit, agent])));
    for (const [unit, agent] of wanted)
      if (!this.#installed.has(unit) && !this.#failures.has(unit)) await this.#write(unit, agent);
    for (const unit of this.#installed) {
      if (wanted.has(unit)) continue;
      this.#installed.delete(unit);
      await guards.remove(unit);
      this.#needsReload = true;
    }
    if (this.#options.takeDueReload()) this.#needsReload = true;
    if (this.#needsReload) this.#needsReload = !(await reload());
  }

  async #write(unit: string, agent: string): Promise<void> {
    try {
      await this.#options.guards.write(unit);
      this.#installed.add(unit);
      this.#needsReload = true;
    } catch {
      this.#failures.set(unit, { agent, kind: 'unguarded', unit });
    }
  }

  /**
   * Returns the units to guard for an agent. A new guard waits for the probe, which permits a unit that is running, and
   * which never comes on a node that has no part in the resource.
   */
  #namesOf(agent: string): string[] {
    const { units, permits } = this.#options;
    const [unit, ...parts] = units.unitsOf(agent);
    if (unit === undefined) return [];
    const isTakenOver = [unit.name, unitOf(agent) ?? unit.name].some(
      (name) => this.#installed.has(name) || permits.isKnown(name),
    );
    return isTakenOver ? [...guardedNames(unit, parts), ...units.wantedBy(agent)] : [];
  }
}
