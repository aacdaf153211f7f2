import type { PlannedStep, TypedEvent } from '@holdfast/protocol';
import { Histogram } from './histogram.ts';
import type { MetricFamily } from './metric-family.ts';

/** Histogram buckets in seconds, from a single-host cluster up to the longest tolerable failover. */
const BOUNDS = [0.1, 0.25, 0.5, 1, 2, 3, 5, 10, 20, 30, 60, 120, 300, 600];
/** A first transition that starts later than this after fencing is not part of the failover. */
const RECOVERY_WINDOW_MS = 10_000;
/** Operations that bring a service back. */
const RECOVERING: ReadonlySet<string> = new Set(['start', 'promote']);

/**
 * Measures the phases of a failover from the leader's events: until the node is declared lost (`detect`), until fencing
 * is confirmed (`fence`), and until its resources have started elsewhere (`start`).
 */
export class FailoverMeter {
  readonly #phases = new Histogram(BOUNDS);
  /** When each lost node was declared lost. */
  readonly #lost = new Map<string, number>();
  /** The last successful fence agent run on this node. */
  #fenced: { readonly target: string; readonly tookMs: number } | undefined;
  /** The fence agent run that broke a two-node tie. In a tie, the peer is fenced before it is declared lost. */
  #tie: { readonly target: string; readonly tookMs: number } | undefined;
  /** When the resources of lost nodes became safe to start elsewhere. Cleared once they have started. */
  #recoverableSinceMs: number | undefined;
  /** Ids of the transitions in progress that start or promote resources. */
  readonly #recoveries = new Set<string>();
  /** When the last recovery transition was superseded. The next one shows whether recovery was complete. */
  #supersededAtMs: number | undefined;

  constructor() {
    for (const phase of ['detect', 'fence', 'start']) this.#phases.initialize({ phase });
  }

  onEvent(event: TypedEvent): void {
    const { atMs } = event;
    switch (event.event) {
      case 'member-lost': {
        const { node, unsafe, silentMs } = event.fields;
        const fencedMs = this.#tie?.target === node ? this.#tie.tookMs : undefined;
        this.#tie = undefined;
        if (silentMs !== undefined) this.#observe('detect', silentMs - (fencedMs ?? 0));
        if (fencedMs !== undefined) this.#observe('fence', fencedMs);
        if (unsafe || fencedMs !== undefined) this.#recoverableSinceMs ??= atMs;
        else this.#lost.set(node, atMs);
        return;
      }
      case 'fence-run-ended': {
        const { target, ok, tookMs } = event.fields;
        if (ok) this.#fenced = { target, tookMs };
        return;
      }
      case 'sole-voter':
        if (this.#fenced?.target === event.fields.target) this.#tie = this.#fenced;
        return;
      case 'watchdog-expired':
      case 'fenced': {
        const sinceMs = this.#lost.get(event.fields.target);
        if (sinceMs === undefined) return;
        this.#observe('fence', atMs - sinceMs);
        this.#lost.delete(event.fields.target);
        this.#recoverableSinceMs ??= atMs;
        return;
      }
      case 'member-admitted':
        this.#lost.delete(event.fields.node);
        return;
      case 'transition': {
        const hasBegun = this.#supersededAtMs !== undefined || this.#recoveries.size > 0;
        if (event.fields.steps.some(isRecovering)) this.#recoveries.add(event.fields.transition);
        else this.#endRecovery(this.#supersededAtMs);
        this.#supersededAtMs = undefined;
        if (!hasBegun && atMs - (this.#recoverableSinceMs ?? atMs) > RECOVERY_WINDOW_MS)
          this.#recoverableSinceMs = undefined;
        return;
      }
      case 'transition-ended': {
        const { transition, phase, failed } = event.fields;
        if (!this.#recoveries.delete(transition)) return;
        if (phase === 'complete') this.#endRecovery(atMs);
        else if (phase === 'superseded' && failed === 0 && this.#recoveries.size === 0)
          this.#supersededAtMs = atMs;
        return;
      }
      case 'leader-changed':
        // The new leader measures the rest of the failover.
        this.#lost.clear();
        this.#recoveries.clear();
        this.#supersededAtMs = undefined;
        this.#recoverableSinceMs = undefined;
        return;
      default:
        return;
    }
  }

  families(): MetricFamily[] {
    // An empty transition emits no event, so a superseded recovery that nothing followed is counted as finished here.
    this.#endRecovery(this.#supersededAtMs);
    return [
      {
        name: 'holdfast_failover_duration_seconds',
        type: 'histogram',
        help: 'Duration of failover phases while this node was the leader; sum over all nodes',
        samples: this.#phases.samples(),
      },
    ];
  }

  /** Records the `start` phase as finished at `atMs`. Does nothing if that is undefined. */
  #endRecovery(atMs: number | undefined): void {
    if (atMs === undefined) return;
    if (this.#recoverableSinceMs !== undefined) this.#observe('start', atMs - this.#recoverableSinceMs);
    this.#recoverableSinceMs = undefined;
    this.#supersededAtMs = undefined;
  }

  #observe(phase: 'detect' | 'fence' | 'start', durationMs: number): void {
    // Clamp to 0, because the wall clock may have been set back during the phase.
    this.#phases.observe({ phase }, Math.max(0, durationMs) / 1000);
  }
}

function isRecovering({ operation }: PlannedStep): boolean {
  return RECOVERING.has(operation);
}
