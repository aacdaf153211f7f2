import { readdirSync } from 'node:fs';
import {
  guardedAgentOf,
  hasLoadedDropIn,
  isDown,
  isPackageManagerRunning,
  readUnits,
  risksAmong,
  type SystemctlQuery,
  servingUnits,
  showUnits,
  type UnitProperties,
  unitOf,
  wantedUnits,
  workingParts,
} from '@holdfast/executor';
import { type Configuration, namedAgents } from '@holdfast/model';
import {
  type DaemonView,
  describeUnitRisk,
  type ResourceReport,
  type StatusReport,
  type StatusWarning,
  statusWarning,
  type UnitRisk,
} from '@holdfast/protocol';
import type { Observer } from '../lifecycle/observer.ts';

/** Interval at which the running units are listed, which starts no process. */
const TICK_MS = 2000;
/**
 * Interval at which systemd is asked about all units. It grows with their number, so that the cost does not: systemd
 * loads an inactive unit for each query.
 */
const READ_MS = { least: 15_000, perUnit: 2400 };
/** Delay after a change of the configuration, so that the starts that follow it come first. */
const CHANGE_DELAY_MS = 1000;
/** systemd keeps a link here for each unit with processes. It is only a hint: a probe or systemctl confirms it. */
const INVOCATIONS = '/run/systemd/units';

export interface UnitWatcherOptions {
  readonly seen: Pick<DaemonView, 'self' | 'configuration' | 'request'>;
  /** Returns a function for the queries of one reading, or undefined if systemd is not running. */
  readonly query: () => SystemctlQuery | undefined;
  /** Returns the units whose guards could not be written. */
  readonly unguarded: () => readonly UnitRisk[];
  /** Receives this node's warnings whenever they change. */
  readonly onRisks: (warnings: readonly StatusWarning[]) => void;
  /** Called when `upgrading` has changed. */
  readonly onUpgrade: () => void;
  readonly onError: (error: unknown) => void;
}

/**
 * Watches what systemd and the package manager do with the cluster's units on this host. It acts on no unit itself: it
 * warns of risks, reports a service that an upgrade has stopped, and has a second instance probed. Only a host without
 * a guard can have one, or an operator who has started it in maintenance or in an emergency.
 */
export class UnitWatcher implements Observer {
  /** The resources that a package manager has stopped here. */
  readonly upgrading = new Set<string>();
  readonly #options: UnitWatcherOptions;
  readonly #units = new Map<string, UnitProperties>();
  /** For each target, the units that only it wants. */
  readonly #wanted = new Map<string, readonly string[]>();
  /** The resources that were found stopped in the last tick, while a package manager was running. */
  #stopped = new Set<string>();
  /** Since when each second instance has been seen, and when it was last reported. */
  #strays = new Map<string, { readonly sinceMs: number; reportedAtMs?: number }>();
  #configured: Pick<Configuration, 'resources' | 'templates'> | undefined;
  #agents: readonly string[] = [];
  #status: StatusReport | undefined;
  #readAtMs = 0;
  /** Set from when a tick is scheduled until it has finished. */
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;
  #published = '[]';

  constructor(options: UnitWatcherOptions) {
    this.#options = options;
  }

  onStatus(status: StatusReport): void {
    this.#status = status;
  }

  onActivity(): void {
    const { configuration } = this.#options.seen.configuration();
    const { resources, templates } = configuration;
    if (this.#configured?.resources === resources && this.#configured.templates === templates) return;
    this.#configured = { resources, templates };
    this.#agents = [...namedAgents(configuration).keys()]
      .map(guardedAgentOf)
      .filter((each) => unitOf(each) !== undefined);
    this.#readAtMs = performance.now() + CHANGE_DELAY_MS;
    this.#schedule(CHANGE_DELAY_MS);
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
    this.#publish([]);
  }

  /** Returns the unit of an agent and then the units that do its work, as last read. Empty if it has not been read. */
  unitsOf(agent: string): UnitProperties[] {
    const unit = this.#units.get(unitOf(agent) ?? '');
    return unit ? [unit, ...workingParts(unit, this.#units)] : [];
  }

  /** Returns those of the agents whose units seem to run here. systemd is not asked. */
  runningAmong(agents: readonly string[]): string[] {
    const isActive = activityTest();
    return agents.filter((agent) => this.#instanceOf(agent).some(isActive));
  }

  /** Asks systemd about the units of these agents. Returns false if it does not answer. */
  async read(agents: readonly string[]): Promise<boolean> {
    const query = this.#options.query();
    const units = query && (await readUnits(query, agents));
    if (!query || !units) return false;
    for (const [name, unit] of units) this.#units.set(name, unit);
    let isAnswered = true;
    const show = async (names: readonly string[]) => {
      const shown = await showUnits(query, names);
      isAnswered &&= shown !== undefined;
      return [...(shown?.values() ?? [])];
    };
    const { configuration } = this.#options.seen.configuration();
    for (const agent of agents.filter((each) => each.endsWith('.target'))) {
      const { own } = await wantedUnits(this.unitsOf(agent), show, configuration);
      if (isAnswered) this.#wanted.set(agent, own);
    }
    return isAnswered;
  }

  /** Returns the units that only an agent's target wants, as last read. */
  wantedBy(agent: string): readonly string[] {
    return this.#wanted.get(agent) ?? [];
  }

  /** Returns the units that make an instance. A job that runs without its timer has been started by a person. */
  #instanceOf(agent: string): UnitProperties[] {
    return this.unitsOf(agent).slice(0, agent.endsWith('.timer') ? 1 : undefined);
  }

  #schedule(afterMs: number): void {
    if (this.#timer !== undefined || this.#isStopped) return;
    const next = () => {
      this.#timer = undefined;
      if (this.#agents.length + this.upgrading.size > 0 || this.#published !== '[]') this.#schedule(TICK_MS);
    };
    this.#timer = setTimeout(
      () => void this.#tick().catch(this.#options.onError).finally(next),
      afterMs,
    ).unref();
  }

  async #tick(): Promise<void> {
    if (performance.now() >= this.#readAtMs) await this.#readAll();
    const { self } = this.#options.seen;
    const status = this.#status;
    if (this.#isStopped || !status?.quorate) return;
    const isAttended = status.nodes.some(
      ({ name, state, maintenance }) => name === self && state === 'online' && !maintenance,
    );
    const resources = status.resources.filter(
      ({ agent, managed, maintenance }) =>
        isAttended && managed && !maintenance && unitOf(agent) !== undefined,
    );
    const isActive = activityTest();
    const here = resources.filter(({ nodes }) => nodes.includes(self));
    await this.#watchUpgrades(here, isActive);
    // Two resources may share a unit.
    const own = status.resources.filter(({ nodes }) => nodes.includes(self));
    const owned = new Set(own.flatMap(({ agent }) => this.unitsOf(agent).map(({ name }) => name)));
    const isStray = (unit: UnitProperties) => isActive(unit) && !owned.has(unit.name);
    const strays = resources.filter(
      ({ nodes, guarantee, agent }) =>
        nodes.length === 1 && guarantee === 'exclusivity' && this.#instanceOf(agent).some(isStray),
    );
    this.#strays = new Map(
      strays.map(({ id }) => [id, this.#strays.get(id) ?? { sinceMs: performance.now() }]),
    );
    // The stop of an instance that has been reported may take minutes.
    const isDue = ({ id }: ResourceReport) =>
      status.transition?.state !== 'running' || !this.#strays.get(id)?.reportedAtMs;
    for (const resource of strays.filter(isDue)) await this.#reportStray(resource, isStray);
  }

  async #readAll(): Promise<void> {
    const agents = this.#agents;
    this.#readAtMs = performance.now() + Math.max(READ_MS.least, READ_MS.perUnit * agents.length);
    if (agents.length === 0) this.#units.clear();
    // Silence of systemd does not show that a risk has ended.
    if ((agents.length > 0 && !(await this.read(agents))) || this.#isStopped) return;
    const { configuration } = this.#options.seen.configuration();
    // A clone is meant to run on several nodes.
    const resources = configuration.resources.filter(({ kind }) => kind !== 'clone');
    const exclusive = [...namedAgents({ ...configuration, resources }).keys()];
    this.#publish([...risksAmong(this.#units, exclusive), ...this.#options.unguarded()]);
  }

  /** A probe lets the leader decide, as it does for any instance that it did not expect. */
  async #reportStray(
    { id, agent }: ResourceReport,
    isStray: (unit: UnitProperties) => boolean,
  ): Promise<void> {
    const { seen } = this.#options;
    const [seenStray, nowMs] = [this.#strays.get(id), performance.now()];
    const { sinceMs = nowMs, reportedAtMs = -Infinity } = seenStray ?? {};
    // The probe may not be allowed on this node, so the pauses between the requests double.
    if (!seenStray || nowMs - reportedAtMs < Math.max(READ_MS.least, reportedAtMs - sinceMs)) return;
    seenStray.reportedAtMs = nowMs;
    if (
      !(await this.read([agent])) ||
      !this.#instanceOf(agent).some((each) => isStray(each) && !isDown(each))
    )
      return;
    // The status may not show yet that the cluster has started the unit here.
    if (this.unitsOf(agent).some(hasLoadedDropIn)) return;
    await seen.request({
      kind: 'cleanup',
      resource: id,
      node: seen.self,
      refresh: true,
      origin: 'holdfastd',
    });
  }

  /** A package's script that only restarts a service is done within one tick, so the service stays. */
  async #watchUpgrades(
    here: readonly ResourceReport[],
    isActive: (unit: UnitProperties) => boolean,
  ): Promise<void> {
    const servicesOf = (agent: string) => {
      const [unit, ...parts] = this.unitsOf(agent);
      return unit ? servingUnits({ unit, parts }) : [];
    };
    const down = here.filter(
      ({ agent, role }) =>
        role === 'Started' && !agent.endsWith('.timer') && !servicesOf(agent).every(isActive),
    );
    if (down.length + this.upgrading.size === 0) {
      this.#stopped.clear();
      return;
    }
    const isLocked = isPackageManagerRunning();
    const before = [...this.upgrading].join();
    const lasting = down.filter(({ id }) => this.#stopped.has(id) && !this.upgrading.has(id));
    this.#stopped = new Set(isLocked ? down.map(({ id }) => id) : []);
    if (lasting.length > 0 && (await this.read(lasting.map(({ agent }) => agent))))
      for (const { id, agent } of lasting)
        if (servicesOf(agent).some(({ ActiveState }) => ActiveState === 'inactive')) this.upgrading.add(id);
    // Until the cluster has stopped the resource here, the end of the ban would make its state a failure.
    for (const id of this.upgrading)
      if (!isLocked && here.every((each) => each.id !== id)) this.upgrading.delete(id);
    if ([...this.upgrading].join() !== before) this.#options.onUpgrade();
  }

  #publish(risks: readonly UnitRisk[]): void {
    const encoded = JSON.stringify(risks);
    if (encoded === this.#published) return;
    this.#published = encoded;
    this.#options.onRisks(risks.map((each) => warningOf(each, this.#options.seen.self)));
  }
}

/** Returns a test of whether a unit runs now. A timer has no processes, so only the last reading shows its state. */
function activityTest(): (unit: UnitProperties) => boolean {
  const invoked = new Set(invocations());
  return (unit) => (unit.name.endsWith('.service') ? invoked.has(`invocation:${unit.name}`) : !isDown(unit));
}

/** The directory is in memory, and is read synchronously because the thread pool may be waiting for a stalled disk. */
function invocations(): string[] {
  try {
    return readdirSync(INVOCATIONS);
  } catch {
    return [];
  }
}

function warningOf(risk: UnitRisk, node: string): StatusWarning {
  const { text, action } = describeUnitRisk(risk, [node]);
  const capitalized = (phrase: string) => phrase.charAt(0).toUpperCase() + phrase.slice(1);
  return statusWarning('UNIT_UNCONTROLLED', `${capitalized(text)}.`, {
    nodes: [node],
    key: `${node} ${risk.agent} ${risk.unit}`,
    advice: capitalized(action),
  });
}
