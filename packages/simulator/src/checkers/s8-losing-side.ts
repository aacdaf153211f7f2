import type { Report } from './finding.ts';

/** Generous bound in milliseconds for the lease, the no-quorum delay and stopping all resources in turn. */
const STOP_BOUND_MS = 12_000;

/**
 * S8, second half: a node without quorum stops its resources after the no-quorum delay. Only resources started by its
 * current incarnation count, since it cannot know of older ones until a leader has probed them.
 */
export class LosingSideChecker {
  readonly #startedIn = new Map<string, number>();
  readonly #report: Report;

  constructor(report: Report) {
    this.#report = report;
  }

  startCommanded(host: string, generation: number, resource: string): void {
    this.#startedIn.set(`${host}/${resource}`, generation);
  }

  /** Called every second for each running daemon, with the time for which it has had no quorum. */
  check(host: string, generation: number, withoutQuorumMs: number, active: readonly string[]): void {
    if (withoutQuorumMs < STOP_BOUND_MS) return;
    for (const resource of active) {
      if (this.#startedIn.get(`${host}/${resource}`) !== generation) continue;
      const seconds = Math.round(withoutQuorumMs / 1000);
      this.#report('S8-losing-side', `${host} still runs ${resource} after ${seconds} s without quorum`);
    }
  }
}
