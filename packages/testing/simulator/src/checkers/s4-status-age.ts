import type { StatusReport } from '@holdfast/protocol';
import type { Report } from './finding.ts';

interface Applied {
  readonly atMs: number;
  readonly index: number;
}

/** Gossip latency, including the time for which changes are batched, in milliseconds. */
const GOSSIP_MS = 700;
/** Tolerance for node clocks, which run up to 5 % fast or slow. */
const DRIFT = 0.06;
/** Maximum status age that is checked, in milliseconds. Also bounds the history that is kept. */
const HORIZON_MS = 60_000;

/**
 * S4, second half: a status may be stale but must report its age correctly. Its index must have been the applied index
 * of some node at the time that the age implies, and must not exceed the highest index applied anywhere.
 */
export class StatusAgeChecker {
  readonly #history = new Map<string, Applied[]>();
  readonly #report: Report;
  #newest = 0;
  responses = 0;

  constructor(report: Report) {
    this.#report = report;
  }

  applied(host: string, index: number, nowMs: number): void {
    this.#newest = Math.max(this.#newest, index);
    const known = this.#history.get(host) ?? [];
    this.#history.set(host, known);
    known.push({ atMs: nowMs, index });
    const limitMs = nowMs - 2 * HORIZON_MS;
    while (known.length > 2 && (known[1]?.atMs ?? nowMs) < limitMs) known.shift();
  }

  /** Checks a status. `heldMs` is how long the daemon may have been paused, which the reported age does not include. */
  checkResponse(host: string, status: StatusReport, nowMs: number, heldMs: number): void {
    this.responses++;
    const { appliedIndex, ageMs } = status;
    if (appliedIndex > this.#newest) {
      this.#report(
        'S4-status-label',
        `${host} answers from index ${appliedIndex}, nobody is beyond ${this.#newest}`,
      );
      return;
    }
    if (ageMs === null || ageMs > HORIZON_MS) return;
    const oldestMs = nowMs - ageMs * (1 + DRIFT) - GOSSIP_MS - heldMs;
    const newestMs = nowMs - ageMs * (1 - DRIFT);
    const names = [...this.#history.keys()];
    if (names.some((name) => this.#wasAt(name, appliedIndex, oldestMs, newestMs))) return;
    const text = `index ${appliedIndex}, ${Math.round(ageMs)} ms old`;
    this.#report('S4-status-label', `${host} answers from ${text}, but no member was there then`);
  }

  #wasAt(name: string, index: number, fromMs: number, toMs: number): boolean {
    const known = this.#history.get(name) ?? [];
    return known.some((each, at) => {
      const untilMs = known[at + 1]?.atMs ?? Number.POSITIVE_INFINITY;
      return each.index === index && each.atMs <= toMs && untilMs >= fromMs;
    });
  }
}
