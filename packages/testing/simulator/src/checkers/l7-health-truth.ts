import {
  assess,
  IncidentDetector,
  IncidentLedger,
  type Moment,
  reportsWithoutLeader,
} from '@holdfast/health';
import type { Incident, StatusReport } from '@holdfast/protocol';
import type { World } from '../world/world.ts';

/** The incident delays of these runs. The warning delay is short, so that a held action outlasts it. */
export const DELAYS = { outageMs: 10_000, warningMs: 30_000, maintenanceMs: 3_600_000 } as const;
/** The interval of every monitor. */
export const MONITOR_MS = 5000;
/** The time until every status shows a change: a monitor or the tolerance, an election, and gossip. */
const DETECTION_MS = MONITOR_MS + 8000;
/** The incidents that report an outage without naming the resource, because its state is unknown. */
const CLUSTER_WIDE: readonly Incident['code'][] = ['NO_QUORUM', 'FENCING_FAILED'];

/** What the simulated services really do. */
export interface ServiceTruth {
  /** The services that should run, by the id of their primitive. */
  readonly services: readonly string[];
  serves(id: string): boolean;
  /** Whether a running host has lost its instance of a clone, and cannot start it again. */
  lacksInstance(id: string): boolean;
}

interface Observer {
  readonly generation: number;
  readonly detector: IncidentDetector;
  leaderlessSince: Moment | undefined;
  hasHadLeader: boolean;
}

/**
 * L7: the assessment of every node and the incidents agree with what the services really do. Each daemon has the real
 * incident detector. They share one ledger, as if gossip were instant.
 */
export class HealthTruthChecker {
  /** Every incident that has been opened, as it was then. */
  readonly opened: Incident[] = [];
  readonly #world: World;
  readonly #truth: ServiceTruth;
  readonly #ledger = new IncidentLedger();
  readonly #observers = new Map<string, Observer>();
  /** Since when each contradiction has lasted. */
  #wrongSinceMs = new Map<string, number>();
  #ids = 0;

  constructor(world: World, truth: ServiceTruth) {
    this.#world = world;
    this.#truth = truth;
  }

  get open(): Incident[] {
    return this.#ledger.open.map(({ incident }) => incident);
  }

  /** Must be called about once a second. */
  observe(): void {
    const { design, queue, checkers } = this.#world;
    const wrong = new Map<string, number>();
    for (const host of design.hostNames) {
      const { node, paused } = this.#world.host(host);
      const status = paused ? undefined : node?.status();
      if (!status) continue;
      this.#detect(host, status);
      for (const claim of this.#falseClaims(status)) wrong.set(`${host} reports that ${claim}`, DETECTION_MS);
    }
    for (const [claim, allowedMs] of this.#falseIncidents()) wrong.set(claim, allowedMs);
    const before = this.#wrongSinceMs;
    this.#wrongSinceMs = new Map([...wrong.keys()].map((claim) => [claim, before.get(claim) ?? queue.nowMs]));
    for (const [claim, sinceMs] of this.#wrongSinceMs) {
      const lastsMs = queue.nowMs - sinceMs;
      if (lastsMs > (wrong.get(claim) ?? 0))
        checkers.report('L7-health-truth', `for ${Math.round(lastsMs / 1000)} s, ${claim}`);
    }
  }

  #detect(host: string, status: StatusReport): void {
    const { generation } = this.#world.host(host);
    const { nowMs } = this.#world.queue;
    const now = { nowMs, wallMs: this.#world.host(host).wallMs() };
    const known = this.#observers.get(host);
    const observer: Observer =
      known?.generation === generation
        ? known
        : {
            generation,
            detector: new IncidentDetector(() => `i${++this.#ids}`),
            leaderlessSince: undefined,
            hasHadLeader: false,
          };
    this.#observers.set(host, observer);
    const { detector } = observer;
    const hasLeader = status.leader !== null;
    observer.hasHadLeader ||= hasLeader;
    observer.leaderlessSince = hasLeader ? undefined : (observer.leaderlessSince ?? now);
    if (observer.leaderlessSince)
      detector.observeLeaderless(status, this.#ledger.open, observer.leaderlessSince, !observer.hasHadLeader);
    else if (assess(status).isKnown) detector.observe(status, this.#ledger.open, now);
    else return;
    if (!(hasLeader ? status.leader === host : reportsWithoutLeader(host, status.nodes))) return;
    for (const entry of detector.decide(this.#ledger.open, DELAYS, now, hasLeader)) this.#record(entry);
  }

  #record(entry: Parameters<IncidentLedger['put']>[0]): void {
    const { id, code, summary, cause, resources, resolvedMs } = entry.incident;
    const isNew = this.#ledger.get(id) === undefined;
    if (isNew) this.opened.push(entry.incident);
    if (isNew || resolvedMs !== undefined)
      this.#world.note(
        `incident ${id} ${isNew ? 'opens' : 'ends'}: ${code} ${resources}: ${summary} (${cause})`,
      );
    this.#ledger.put(entry);
  }

  *#falseClaims(status: StatusReport): Generator<string> {
    const { isKnown, isWell, wanted } = assess(status);
    if (!isKnown) return;
    const truth = this.#truth;
    for (const id of truth.services) {
      const { service } = wanted.find(({ report }) => report.id === id) ?? {};
      const serves = truth.serves(id);
      if (service === (serves ? 'down' : 'up') && status.nodes.every(({ state }) => state !== 'unclean'))
        yield `${id} is ${service}`;
      if (isWell && (!serves || truth.lacksInstance(id))) yield `all is well, although ${id} is not`;
    }
  }

  /** Yields each disagreement of the incidents with the services, and how long the delays may make it last. */
  *#falseIncidents(): Generator<[string, number]> {
    const { open } = this;
    const truth = this.#truth;
    const isReported = (id: string) =>
      open.some(({ code, resources }) => resources.includes(id) || CLUSTER_WIDE.includes(code));
    for (const id of truth.services)
      if ((!truth.serves(id) || truth.lacksInstance(id)) && !isReported(id))
        yield [`no incident reports ${id}`, DETECTION_MS + DELAYS.warningMs];
    for (const { id, code, resources } of open) {
      const isOver =
        (code === 'RESOURCE_DOWN' && resources.every((each) => truth.serves(each))) ||
        (code === 'RESOURCE_DEGRADED' &&
          resources.every((each) => truth.serves(each) && !truth.lacksInstance(each)));
      if (isOver) yield [`${id} (${code}) is open without cause`, DETECTION_MS + DELAYS.outageMs];
    }
  }
}
