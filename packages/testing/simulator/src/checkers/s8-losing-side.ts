import type { SimulatedHost } from '../world/host.ts';
import type { Report } from './finding.ts';

/** Generous bound in milliseconds for the lease, the no-quorum delay and stopping all resources in turn. */
const STOP_BOUND_MS = 12_000;

/** A restarted daemon first waits this long for its links, in milliseconds. */
const CONNECT_MS = 5000;

/**
 * S8, second half: a node without quorum stops its limited resources after the no-quorum delay, whichever of its
 * incarnations started them.
 */
export class LosingSideChecker {
  readonly #startedIn = new Map<string, number>();
  readonly #report: Report;
  #boundMs: number;

  constructor(report: Report, toleranceMs: number) {
    this.#boundMs = STOP_BOUND_MS + toleranceMs;
    this.#report = report;
  }

  /** Called when an operator asks for another tolerance. A node that is cut off may keep the longest for ever. */
  toleranceRequested(toleranceMs: number): void {
    this.#boundMs = Math.max(this.#boundMs, STOP_BOUND_MS + toleranceMs);
  }

  startCommanded(host: string, generation: number, resource: string): void {
    this.#startedIn.set(`${host}/${resource}`, generation);
  }

  /** Called when a host's store is replaced or restored, so that its next daemon cannot know what was started. */
  storeLost(host: string): void {
    for (const key of this.#startedIn.keys()) if (key.startsWith(`${host}/`)) this.#startedIn.delete(key);
  }

  /** Called every second for each running daemon, with the time for which it has had no quorum. */
  check(daemon: SimulatedHost, withoutQuorumMs: number, active: readonly string[]): void {
    const { name: host, generation } = daemon;
    if (withoutQuorumMs < this.#boundMs) return;
    for (const resource of active) {
      const startedIn = this.#startedIn.get(`${host}/${resource}`);
      if (
        startedIn === undefined ||
        (startedIn !== generation && withoutQuorumMs < this.#boundMs + CONNECT_MS)
      )
        continue;
      const seconds = Math.round(withoutQuorumMs / 1000);
      this.#report('S8-losing-side', `${host} still runs ${resource} after ${seconds} s without quorum`);
    }
  }
}
