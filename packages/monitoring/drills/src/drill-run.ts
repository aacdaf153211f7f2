import { setTimeout } from 'node:timers/promises';
import { banNode, type ConfigurationDraft, clearMoves, movesOf, preferNode } from '@holdfast/formats';
import { isSettled } from '@holdfast/health';
import { type Configuration, HoldfastError, primitivesOf } from '@holdfast/model';
import {
  type DrillHome,
  type DrillRecord,
  type DrillReport,
  isStoppedOnPurpose,
  reportedId,
  type StatusReport,
} from '@holdfast/protocol';
import { type DrillActions, edited } from './drill-actions.ts';
import { DrillLifecycle } from './drill-machine.ts';
import { drillRecords, withRunning } from './drill-records.ts';
import { healthProblem, resourcesIn } from './prepare-drill.ts';
import { shownProbe } from './probes.ts';
import { ServiceWatch, type ServiceWatchOptions } from './service-watch.ts';

export interface DrillRunOptions {
  readonly record: DrillRecord;
  readonly actions: DrillActions;
  readonly probe: ServiceWatchOptions;
  /** Kills the service's processes on its node, or only counts them. Resolves with their number. */
  readonly kill: (only?: 'count') => Promise<number>;
}

/** Timeouts of the phases of a drill. `first` allows for a busy host, and `node` for a slow reboot. */
const TIMEOUTS_MS = {
  first: 15_000,
  move: 300_000,
  kill: 300_000,
  node: 900_000,
  back: 300_000,
  answer: 30_000,
} as const;
/** How long probes must succeed before the service counts as recovered. */
const STEADY_MS = 1_000;
const POLL_INTERVAL_MS = 300;
/** Lifetime of a drill's constraints, so that they expire even if no node is left to remove them. */
const LIFETIME_MS = 2 * 3_600_000;

type Outcome = Pick<DrillReport, 'outcome' | 'reason'>;

/** Runs one drill: records the placement, disrupts the service, measures the outage, and restores the placement. */
export class DrillRun {
  readonly record: DrillRecord;
  readonly #options: DrillRunOptions;
  readonly #watch: ServiceWatch;
  readonly #lifecycle = new DrillLifecycle();
  /** Interrupts the pause between two polls. */
  readonly #wake = new AbortController();
  readonly #differences: string[] = [];

  constructor(options: DrillRunOptions) {
    this.#options = options;
    this.record = options.record;
    this.#watch = new ServiceWatch(options.probe);
  }

  /** The present step, as shown to the operator. */
  get phase(): string {
    const { state } = this.#lifecycle;
    if (state === 'checking' || state === 'ready') return 'checking that the resource responds';
    if (state === 'stopped' || state === 'restoring') return 'restoring the previous state';
    return state === 'awaitingNode'
      ? `waiting for ${this.record.source} to rejoin the cluster`
      : PHASES[this.record.kind];
  }

  /** Checks the service and records the drill. @throws HoldfastError DRILL_REFUSED, with nothing changed */
  async start(): Promise<void> {
    const { actions, record, kill } = this.#options;
    if (record.kind === 'kill' && (await kill('count')) === 0)
      refuse(`no process of ${record.resource} was found on ${record.source}: use --kind move instead`);
    this.#watch.start();
    try {
      if (!(await this.#until(async () => this.#watch.isUpFor(STEADY_MS / 2), TIMEOUTS_MS.first)))
        refuse(
          `${record.resource} is not responding to the probe ${shownProbe(record.probe)} from ${record.runner}`,
        );
      await actions.edit((before) => {
        const { running } = drillRecords(before);
        // This drill's own record is no conflict: it is present if the response to an earlier attempt was lost.
        if (running && (running.id !== record.id || running.runner !== record.runner))
          refuse(`drill ${running.id} is already running on ${running.runner}`);
        return withRunning(before, record);
      });
      this.#lifecycle.send('recorded');
    } catch (error) {
      this.#watch.stop();
      throw error;
    }
  }

  /** Cancels the drill. The original placement is restored at once. */
  stop(): void {
    if (this.#lifecycle.send('stop')) this.#wake.abort();
  }

  /** Stops probing when this node shuts down. Another node restores the placement. */
  abandon(): void {
    this.#watch.stop();
  }

  /** Runs the disruption and the restore, and resolves with the report. Never rejects. */
  async finish(): Promise<DrillReport> {
    const { record } = this.#options;
    const startMs = performance.now();
    const result = await this.#disrupt().catch(failed);
    const returnMs = performance.now();
    this.#lifecycle.send('restore');
    const returned = await restorePlacement(this.#options.actions, record).catch(failed);
    const isUp = async () => this.#watch.isUpFor(STEADY_MS / 2);
    if (result.outcome === 'done' && !(await this.#until(isUp, TIMEOUTS_MS.answer)))
      this.#differences.push(`${record.resource} is not responding after its return`);
    this.#watch.stop();
    const endMs = performance.now();
    const silences = [
      ...this.#watch.outages(startMs, returnMs).map((lastedMs) => ({ during: 'drill', lastedMs }) as const),
      ...this.#watch.outages(returnMs, endMs).map((lastedMs) => ({ during: 'return', lastedMs }) as const),
    ];
    const differences = [...this.#differences, ...(Array.isArray(returned) ? returned : [])];
    const worst = Array.isArray(returned) || result.outcome !== 'done' ? result : returned;
    return reportOf(record, { ...worst, silences, differences });
  }

  get #isStopped(): boolean {
    return this.#lifecycle.state === 'stopped';
  }

  async #disrupt(): Promise<Outcome> {
    const lifecycle = this.#lifecycle;
    if (this.#isStopped) return STOPPED;
    const { record, actions, kill } = this.#options;
    const { kind, source, homes } = record;
    const home = homes[0]!;
    const before = await actions.status();
    if (!lifecycle.send('disturb')) return STOPPED;
    if (kind === 'move')
      await actions.edit((now) =>
        edited(now, (draft) => banNode(draft, home.resource, constraintOptions(home, actions.timeMs()))),
      );
    else if (kind === 'node')
      await actions.send({ kind: 'fence', node: source, action: 'reboot', origin: actions.origin });
    else if ((await kill()) === 0)
      return { outcome: 'failed', reason: `no process of ${record.resource} was found on ${source}` };
    const startMs = performance.now();
    const isOver = async (): Promise<boolean> => {
      const status = await actions.status();
      if (
        isDisruptionVisible(record, { before, now: status }) ||
        this.#watch.outages(startMs, Infinity).length > 0
      )
        lifecycle.send('noticed');
      if (lifecycle.state === 'disturbing' || !this.#watch.isUpFor(STEADY_MS) || !isSettled(status))
        return false;
      if (kind === 'node' && status.nodes.find(({ name }) => name === source)?.state !== 'online') {
        lifecycle.send('nodeDown');
        return false;
      }
      return healthProblem(status) === undefined;
    };
    const ended = await this.#until(isOver, TIMEOUTS_MS[kind]);
    if (this.#isStopped) return STOPPED;
    const after = await actions.status();
    this.#compareWithForecast(after);
    if (ended) return { outcome: 'done' };
    const reason = healthProblem(after) ?? `${record.resource} is still not responding`;
    return { outcome: 'failed', reason: `after ${TIMEOUTS_MS[kind] / 1000} s: ${reason}` };
  }

  /** Records how the outcome differs from the forecast: the service's node, and anything else that is down. */
  #compareWithForecast(status: StatusReport): void {
    const { targets, resource, source } = this.#options.record;
    const actual = nodesOf(this.#options.record.homes[0]!, status);
    const expected = targets.length > 0 ? targets : [source];
    if (actual.length > 0 && !actual.some((each) => expected.includes(each)))
      this.#differences.push(
        `${resource} was expected to run on ${expected.join(', ')} but ran on ${actual.join(', ')}`,
      );
    const problem = healthProblem(status);
    if (problem !== undefined) this.#differences.push(`unexpected: ${problem}`);
  }

  async #until(holds: () => Promise<boolean>, limitMs: number): Promise<boolean> {
    const deadlineMs = performance.now() + limitMs;
    const { signal } = this.#wake;
    while (performance.now() < deadlineMs && !this.#isStopped) {
      // An error counts as "not yet", because the status is briefly unavailable during a leader change.
      if (await holds().catch(() => false)) return true;
      await setTimeout(POLL_INTERVAL_MS, undefined, { signal }).catch(() => undefined);
    }
    return false;
  }
}

const STOPPED: Outcome = { outcome: 'stopped', reason: 'cancelled by an operator' };

const PHASES = {
  move: 'moving the resource to another node',
  kill: 'killed the resource, waiting for the cluster to detect the failure',
  node: 'resetting the node',
} as const;

/**
 * Restores the placement after a drill, whichever node ran it, and removes the drill's record. Safe to repeat after an
 * interruption. Resources that an operator deleted, stopped or moved meanwhile are left alone. Returns a message for
 * each resource that is not back on its node.
 */
export async function restorePlacement(actions: DrillActions, record: DrillRecord): Promise<string[]> {
  const { id } = record;
  let homes = record.homes;
  const isOwn = (now: Configuration) => drillRecords(now).running?.runner === record.runner;
  const displaced = (status: StatusReport) =>
    homes.filter((home) => isWanted(home, status) && !nodesOf(home, status).includes(home.node));
  const clear = (draft: ConfigurationDraft) => {
    const known = record.homes.filter(({ resource }) => draft.find(resource) !== undefined);
    for (const { resource, node } of known) clearMoves(draft, resource, node);
    return known;
  };
  await actions.edit((now) => {
    if (!isOwn(now))
      throw new HoldfastError('DRILL_REFUSED', { problem: `another node has taken over drill ${id}` });
    return edited(now, (draft) => {
      homes = clear(draft).filter(({ resource }) => movesOf(draft, resource).length === 0);
      for (const home of homes)
        preferNode(draft, home.resource, {
          ...constraintOptions(home, actions.timeMs()),
          ...whilePromotable(home, now),
        });
    });
  });
  // Fail counts caused by the drill would keep resources off their original nodes.
  for (const resource of failuresOf(record, await actions.status()))
    await actions.send({ kind: 'cleanup', resource, origin: actions.origin });
  await waitForIdle(actions, (status) => displaced(status).length === 0);
  await actions.edit((now) => {
    if (!isOwn(now)) return now;
    return withRunning(edited(now, clear), null);
  });
  // With the constraints gone, a resource without stickiness may move again, so wait before the final check.
  await setTimeout(STEADY_MS);
  const status = await waitForIdle(actions, () => true);
  return displaced(status).map(({ resource, node }) => `${resource} did not return to ${node}`);
}

/** Waits up to five minutes for the cluster to be idle and satisfy the predicate. */
async function waitForIdle(
  actions: DrillActions,
  isWanted: (status: StatusReport) => boolean,
): Promise<StatusReport> {
  const deadlineMs = performance.now() + TIMEOUTS_MS.back;
  let status = await actions.status();
  while (performance.now() < deadlineMs && !(isWanted(status) && isSettled(status))) {
    await setTimeout(POLL_INTERVAL_MS);
    status = await actions.status().catch(() => status);
  }
  return status;
}

/** Returns what a reader is told of a drill, whether or not it has finished. */
export function summaryOf({ id, resource, kind, probe, by, runner, beganAtMs }: DrillRecord) {
  return { id, resource, kind, probe: shownProbe(probe), by: `${by.user}@${by.host}`, runner, beganAtMs };
}

/** Builds the report of a drill that has finished or was refused. */
export function reportOf(
  record: DrillRecord,
  result: Outcome & Partial<Pick<DrillReport, 'silences' | 'differences'>>,
): DrillReport {
  const { beganAtMs, forecast } = record;
  return {
    ...summaryOf(record),
    forecast,
    tookMs: Date.now() - beganAtMs,
    silences: [],
    differences: [],
    ...result,
  };
}

function constraintOptions(
  { node, promoted }: DrillHome,
  nowMs: number,
): { node: string; role?: string; until: string } {
  const until = new Date(nowMs + LIFETIME_MS).toISOString().replace(/\.\d+Z$/, 'Z');
  return { node, until, ...(promoted ? { role: 'Promoted' } : {}) };
}

/** Limits a location preference to nodes with a positive promotion score, so that no unready replica is promoted. */
function whilePromotable(
  { resource, promoted }: DrillHome,
  { resources }: Configuration,
): { whilePositive?: string } {
  if (!promoted) return {};
  const [primitive] = resources.filter(({ id }) => id === resource).flatMap(primitivesOf);
  return { whilePositive: `master-${primitive?.id ?? resource}` };
}

/** Whether the resource should run: at least one of its members is neither deleted nor stopped on purpose. */
function isWanted({ resource }: DrillHome, status: StatusReport): boolean {
  return resourcesIn(resource, status).some((each) => !isStoppedOnPurpose(each) && !each.removed);
}

/** Returns the nodes on which the resource runs, or, if `promoted` is set, those on which it is promoted. */
function nodesOf({ resource, promoted }: DrillHome, status: StatusReport): string[] {
  const inside = resourcesIn(resource, status);
  const instances = inside.flatMap((each) => each.copies ?? []);
  if (promoted) return instances.filter(({ role }) => role === 'Promoted').map(({ node }) => node);
  const all = inside.filter((each) => !isStoppedOnPurpose(each)).map(({ nodes }) => nodes);
  return (all[0] ?? []).filter((node) => all.every((nodes) => nodes.includes(node)));
}

/**
 * Returns the resources whose failures are attributed to the drill. Every failure of the drilled service counts,
 * because it had none before. Other failures count if they occurred after the drill started, going by times that come
 * from other nodes' clocks, in whole seconds.
 */
function failuresOf({ resource, beganAtMs }: DrillRecord, status: StatusReport): Set<string> {
  const own = new Set(resourcesIn(resource, status).map(({ id }) => id));
  const { failures, resources } = status;
  const failed = failures.map((each) => ({ ...each, resource: reportedId(resources, each.resource) }));
  const made = failed.filter((each) => own.has(each.resource) || each.atMs >= beganAtMs);
  return new Set(made.map((each) => each.resource));
}

function isDisruptionVisible(
  record: DrillRecord,
  { before, now }: { readonly before: StatusReport; readonly now: StatusReport },
): boolean {
  const { kind, source, homes } = record;
  if (kind === 'move') return !nodesOf(homes[0]!, now).includes(source);
  if (kind === 'kill') return failuresOf(record, now).size > 0;
  const incarnationOf = ({ nodes }: StatusReport) => nodes.find(({ name }) => name === source)?.incarnation;
  return incarnationOf(now) !== incarnationOf(before);
}

function failed(error: unknown): Outcome {
  return { outcome: 'failed', reason: error instanceof Error ? error.message : String(error) };
}

function refuse(problem: string): never {
  throw new HoldfastError('DRILL_REFUSED', { problem });
}
