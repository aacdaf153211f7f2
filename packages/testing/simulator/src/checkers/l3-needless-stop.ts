import type { AgentRun } from '@holdfast/ports';
import type { Report } from './finding.ts';

/** A time longer than any election plus the wait for a lease, even with 25 % packet loss. */
const SETTLED_MS = 5000;

/**
 * L3: a node that has been well connected to a majority for a while stops no resource on its own, whatever happens to
 * the leader. A node that was leader in this incarnation is exempt, because its commands to itself are not visible as
 * messages.
 */
export class NeedlessStopChecker {
  /** Stop commands not yet executed, by `host#generation resource`. There can be several, as each leader sends one. */
  readonly #ordered = new Map<string, Set<string>>();
  /** Each `host resource` whose last operation was a probe that found nothing. */
  readonly #absent = new Set<string>();
  readonly #led = new Set<string>();
  readonly #connectedSinceMs = new Map<string, number>();
  readonly #report: Report;

  constructor(report: Report) {
    this.#report = report;
  }

  leads(host: string, generation: number): void {
    this.#led.add(`${host}#${generation}`);
  }

  /** @param order identifies the command across retransmissions */
  stopOrdered(host: string, generation: number, resource: string, order: string): void {
    const key = `${host}#${generation} ${resource}`;
    this.#ordered.set(key, (this.#ordered.get(key) ?? new Set()).add(order));
  }

  /** Called several times a second with the hosts that are currently well connected to a majority. */
  observe(nowMs: number, connected: ReadonlySet<string>): void {
    for (const host of this.#connectedSinceMs.keys())
      if (!connected.has(host)) this.#connectedSinceMs.delete(host);
    for (const host of connected)
      if (!this.#connectedSinceMs.has(host)) this.#connectedSinceMs.set(host, nowMs);
  }

  returned(host: string, resource: string, isAbsent: boolean): void {
    if (isAbsent) this.#absent.add(`${host} ${resource}`);
    else this.#absent.delete(`${host} ${resource}`);
  }

  stops(host: string, generation: number, run: AgentRun, nowMs: number): void {
    const orders = this.#ordered.get(`${host}#${generation} ${run.resource}`);
    const [order] = orders ?? [];
    if ((order !== undefined && orders?.delete(order)) || this.#led.has(`${host}#${generation}`)) return;
    // A restarted daemon follows such a probe with a stop, in case its predecessor died during an operation.
    if (this.#absent.has(`${host} ${run.resource}`)) return;
    const connectedMs = nowMs - (this.#connectedSinceMs.get(host) ?? nowMs);
    if (connectedMs < SETTLED_MS) return;
    const seconds = (connectedMs / 1000).toFixed(1);
    this.#report('L3-needless-stop', `${host} stops ${run.resource} after ${seconds} s with a majority`);
  }
}
