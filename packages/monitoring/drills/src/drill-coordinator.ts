import { ConfigurationDraft, movesOf } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import type { Logger, ProcessRunner, Transport } from '@holdfast/ports';
import {
  type ApiResponse,
  type DaemonView,
  DRILL_PROTOCOL,
  type DrillAnswer,
  type DrillAuthor,
  type DrillMessage,
  type DrillRecord,
  type DrillReport,
  type DrillRequest,
  type DrillsReport,
  type DrillWish,
  errorResponse,
  type PlannedDrill,
} from '@holdfast/protocol';
import { DrillActions } from './drill-actions.ts';
import { dueNow, nextTime } from './drill-calendar.ts';
import { type CalendarRecord, drillRecords, withCalendar, withRunning } from './drill-records.ts';
import { DrillRun, reportOf, restorePlacement, summaryOf } from './drill-run.ts';
import { countProcesses, killService } from './kill-service.ts';
import type { OutOfBandRunner } from './out-of-band-runner.ts';
import { prepareDrill } from './prepare-drill.ts';
import { probeOf, shownProbe } from './probes.ts';

export interface DrillCoordinatorOptions {
  readonly seen: DaemonView;
  readonly isLeader: () => boolean;
  /** Sends a request to another node. Rejects on timeout. */
  readonly request: Transport['request'];
  readonly monitors: OutOfBandRunner;
  readonly runner: ProcessRunner;
  readonly policyWorker: URL;
  /** Path of this daemon's control socket. */
  readonly socket: string;
  readonly logger: Logger;
}

const POLL_INTERVAL_MS = 5_000;
/** Number of polls that the node running a drill may miss before the leader takes over. */
const MAX_MISSED_POLLS = 3;
const REQUEST_TIMEOUT_MS = 15_000;
/** Timeout of a phase query. Short, because the query is cheap and an operator is waiting. */
const PHASE_TIMEOUT_MS = 3_000;

/** Accepts and runs drills on every node. On the leader, also schedules and supervises them. */
export class DrillCoordinator {
  readonly #options: DrillCoordinatorOptions;
  #run: DrillRun | undefined;
  #timer: NodeJS.Timeout | undefined;
  #missedPolls = 0;
  #polling = false;

  constructor(options: DrillCoordinatorOptions) {
    this.#options = options;
  }

  start(): void {
    this.#timer = setInterval(() => void this.#poll(), POLL_INTERVAL_MS);
  }

  /** Stops the timer. A drill running on this node is left for the leader to clean up. */
  stop(): void {
    clearInterval(this.#timer);
    this.#run?.abandon();
  }

  /** Starts a drill, or schedules it if `when` is set. @throws HoldfastError DRILL_REFUSED */
  async submit(request: Omit<DrillRequest, 'origin'>, by: DrillAuthor): Promise<DrillAnswer> {
    const { resource, kind, probe, accept, when, zone } = request;
    const spec = { resource, kind, probe, ...(accept && { accept }) };
    // Called only for validation: it throws if the probe is invalid.
    probeOf(probe, { runner: this.#options.runner, monitor: async () => false });
    if (when === undefined) return this.#startDrill(spec, by);
    const entry = { ...spec, when, zone: zone ?? ownZone(), by, handledMs: this.#timeMs() };
    const name = `${resource}-${kind}`;
    const planned = plannedDrill(name, entry);
    if (!planned) throw new HoldfastError('DRILL_REFUSED', { problem: `"${when}" is in the past` });
    await this.#actionsFor(by).edit((before) => {
      // Called only for validation: it throws if the resource does not exist.
      movesOf(new ConfigurationDraft(before), resource);
      return withCalendar(before, name, entry);
    });
    return { planned };
  }

  /** Cancels a running drill by id, or a scheduled one by name. @throws HoldfastError NO_SUCH_OBJECT */
  async cancel(name: string, by: DrillAuthor): Promise<void> {
    const actions = this.#actionsFor(by);
    // Read the committed configuration, because the local one may not show the drill yet.
    const { running, calendar } = drillRecords(await actions.configuration());
    if (running?.id === name) {
      await this.#request(running.runner, { kind: 'stop', id: name });
      return;
    }
    const hint = 'list the running and scheduled drills with holdfast drill list';
    if (!calendar.has(name)) throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'drill', id: name, hint });
    await actions.edit((before) => withCalendar(before, name, null));
  }

  async report(): Promise<DrillsReport> {
    const { running, calendar } = this.#records;
    const planned = [...calendar].flatMap(([name, entry]) => plannedDrill(name, entry) ?? []);
    if (!running) return { running: null, planned };
    const { id, runner } = running;
    const phase = await this.#request(runner, { kind: 'phase', id }).catch(() => null);
    const description =
      typeof phase === 'string'
        ? phase
        : `${runner} is not responding: another node will restore the previous state`;
    return { running: { ...summaryOf(running), phase: description }, planned };
  }

  /** Handles a drill request from another node. */
  async answer(bytes: Uint8Array): Promise<Uint8Array> {
    let answer: ApiResponse;
    try {
      const message = JSON.parse(Buffer.from(bytes).toString('utf8')) as DrillMessage;
      answer = { ok: true, value: await this.#handle(message) };
    } catch (error) {
      const problem = error instanceof Error ? error.message : String(error);
      answer = errorResponse(
        error instanceof HoldfastError ? error : new HoldfastError('REQUEST_INVALID', { problem }),
      );
    }
    return Buffer.from(JSON.stringify(answer));
  }

  async #handle(message: DrillMessage): Promise<unknown> {
    const { monitors, runner, socket, seen } = this.#options;
    switch (message.kind) {
      case 'begin':
        return this.#runLocally(message.record);
      case 'phase':
        return this.#run?.record.id === message.id ? this.#run.phase : null;
      case 'stop':
        if (this.#run?.record.id === message.id) this.#run.stop();
        return null;
      case 'monitor':
        return monitors.isHealthy(message.resource, message.promoted);
      case 'kill': {
        const { resources } = await seen.status();
        const agent = resources.find(({ id }) => id === message.resource)?.agent ?? '';
        const victim = { resource: message.resource, agent, socket };
        return message.only === 'count' ? countProcesses(victim) : killService(victim, runner);
      }
      default:
        throw new HoldfastError('REQUEST_INVALID', { problem: 'unknown drill message' });
    }
  }

  /** Starts a drill, preferably run by a node that the service neither leaves nor moves to, for a client's view. */
  async #startDrill(spec: DrillWish, by: DrillAuthor): Promise<DrillAnswer> {
    const { seen, policyWorker } = this.#options;
    const prepared = await prepareDrill(spec, by, { actions: this.#actionsFor(by), policyWorker });
    const { source, targets, forecast, id } = prepared;
    const online = seen.nodes().flatMap(({ name, online: isOnline }) => (isOnline ? [name] : []));
    const others = online.filter((name) => name !== source);
    const weight = (name: string) => (targets.includes(name) ? 2 : 0) + (name === seen.self ? 0 : 1);
    others.sort((a, b) => weight(a) - weight(b));
    let problem = 'no other node is online to run the drill';
    for (const runner of others) {
      try {
        await this.#request(runner, { kind: 'begin', record: { ...prepared, runner } });
        return { id, runner, forecast };
      } catch (error) {
        if (error instanceof HoldfastError && error.code === 'DRILL_REFUSED') throw error;
        // Cancel the request, or a slow node could start the drill after another node has, or after the client left.
        void this.#request(runner, { kind: 'stop', id }).catch(() => undefined);
        problem = `${runner} cannot run the drill: ${error instanceof Error ? error.message : String(error)}`;
      }
    }
    throw new HoldfastError('DRILL_REFUSED', { problem });
  }

  async #runLocally(record: DrillRecord): Promise<null> {
    if (this.#run)
      throw new HoldfastError('DRILL_REFUSED', {
        problem: `drill ${this.#run.record.id} is already running`,
      });
    const { source, resource } = record;
    const run = new DrillRun({
      record,
      actions: this.#actionsFor(record.by),
      probe: this.#probeOf(record),
      kill: async (only) =>
        Number(await this.#request(source, { kind: 'kill', resource, ...(only ? { only } : {}) })),
    });
    this.#run = run;
    try {
      await run.start();
    } catch (error) {
      this.#run = undefined;
      throw error;
    }
    void run.finish().then((report) => {
      this.#run = undefined;
      this.#log(report);
    });
    return null;
  }

  #probeOf({ probe, resource, source, targets, homes }: DrillRecord) {
    // For a primary, only a promoted instance counts. Any node may be promoted, not just the forecast one.
    const promoted = homes[0]?.promoted === true;
    const candidates = promoted ? this.#options.seen.nodes().map(({ name }) => name) : [source, ...targets];
    const query = { kind: 'monitor', resource, ...(promoted ? { promoted } : {}) } as const;
    const monitor = async (): Promise<boolean> => {
      const results = candidates.map((to) => this.#request(to, query).catch(() => false));
      return (await Promise.all(results)).includes(true);
    };
    return probeOf(probe, { runner: this.#options.runner, monitor });
  }

  /** On the leader, cleans up a drill whose runner is gone, or starts a scheduled drill that is due. */
  async #poll(): Promise<void> {
    if (this.#polling || !this.#options.isLeader()) return;
    const { running, calendar } = this.#records;
    if (!running && calendar.size === 0) return;
    this.#polling = true;
    try {
      if (running) await this.#supervise(running);
      // At most one drill starts per poll. Any other stays due until this one has finished.
      else for (const [name, entry] of calendar) if (await this.#startIfDue(name, entry)) break;
    } catch (error) {
      const message = `drills are delayed: ${error instanceof Error ? error.message : String(error)}`;
      this.#options.logger.log({ level: 'warn', event: 'drill-waits', message, fields: {} });
    } finally {
      this.#polling = false;
    }
  }

  async #supervise(record: DrillRecord): Promise<void> {
    const { self } = this.#options.seen;
    const isOnline = this.#options.seen.nodes().some(({ name, online }) => online && name === record.runner);
    const phase = await this.#request(record.runner, { kind: 'phase', id: record.id }).catch(() => undefined);
    if (typeof phase === 'string') {
      this.#missedPolls = 0;
      return;
    }
    // A runner that responds but does not know the drill (null) has restarted, so take over at once.
    this.#missedPolls = phase === null || !isOnline ? MAX_MISSED_POLLS : this.#missedPolls + 1;
    if (this.#missedPolls < MAX_MISSED_POLLS) return;
    this.#missedPolls = 0;
    const actions = this.#actionsFor(record.by);
    const own = { ...record, runner: self };
    await actions.edit((before) =>
      drillRecords(before).running?.id === record.id ? withRunning(before, own) : before,
    );
    const differences = await restorePlacement(actions, own);
    const reason = `${record.runner} was lost, and ${self} restored the previous state`;
    this.#log(reportOf(own, { outcome: 'interrupted', reason, differences }));
  }

  #timeMs(): number {
    return this.#options.seen.timeMs();
  }

  /** Starts a scheduled drill if it is due. Returns whether it started. */
  async #startIfDue(name: string, entry: CalendarRecord): Promise<boolean> {
    const due = dueNow(entry, this.#timeMs());
    if (!due) return false;
    const { dueMs, isMissed, handledMs } = due;
    let isMine = false;
    // Only one node can commit this update, so the drill runs once even if the leader changes.
    await this.#actionsFor(entry.by).edit((before) => {
      isMine = drillRecords(before).calendar.get(name)?.handledMs === entry.handledMs;
      return isMine
        ? withCalendar(before, name, handledMs === null ? null : { ...entry, handledMs })
        : before;
    });
    if (!isMine) return false;
    try {
      if (isMissed) {
        const problem = `no node could start it at its scheduled time, ${new Date(dueMs).toISOString()}`;
        throw new HoldfastError('DRILL_REFUSED', { problem });
      }
      await this.#startDrill(entry, entry.by);
      return true;
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      const { resource, kind, probe, by } = entry;
      const about = {
        resource,
        kind,
        probe,
        by,
        runner: this.#options.seen.self,
        beganAtMs: dueMs,
        forecast: [],
      };
      const id = `${name}-${new Date(dueMs).toISOString().slice(0, 19).replace(/[-:]/g, '')}`;
      const record = { ...about, id, source: '', homes: [], targets: [] };
      this.#log({ ...reportOf(record, { outcome: 'refused', reason }), tookMs: 0 });
      return false;
    }
  }

  get #records() {
    return drillRecords(this.#options.seen.configuration().configuration);
  }

  #actionsFor(by: DrillAuthor): DrillActions {
    return new DrillActions(this.#options.seen, by);
  }

  /** Sends a drill request to a node. @throws HoldfastError from that node, or Error on timeout */
  async #request(to: string, message: DrillMessage): Promise<unknown> {
    if (to === this.#options.seen.self) return this.#handle(message);
    const bytes = Buffer.from(JSON.stringify(message));
    const timeoutMs = message.kind === 'phase' ? PHASE_TIMEOUT_MS : REQUEST_TIMEOUT_MS;
    const answer = await this.#options.request({ to, protocol: DRILL_PROTOCOL, bytes, timeoutMs });
    const response = JSON.parse(Buffer.from(answer).toString('utf8')) as ApiResponse;
    if (response.ok) return response.value;
    throw new HoldfastError(response.error.code, response.error.details);
  }

  #log(report: DrillReport): void {
    const { resource, outcome, reason, silences } = report;
    const silentMs = silences.reduce((sum, { lastedMs }) => sum + lastedMs, 0);
    const description =
      outcome === 'done' ? `${resource} was unavailable for ${silentMs / 1000} s` : `${reason}`;
    this.#options.logger.log({
      level: outcome === 'done' ? 'info' : 'warn',
      event: 'drill-ended',
      message: `drill ${report.id} ${outcome}: ${description}`,
      fields: { ...report },
    });
  }
}

function plannedDrill(name: string, { by, handledMs, ...entry }: CalendarRecord): PlannedDrill | undefined {
  const nextMs = nextTime(entry.when, entry.zone, Math.max(handledMs, Date.now()));
  const probe = shownProbe(entry.probe);
  return nextMs === undefined ? undefined : { ...entry, probe, name, by: `${by.user}@${by.host}`, nextMs };
}

function ownZone(): string {
  return Intl.DateTimeFormat().resolvedOptions().timeZone;
}
