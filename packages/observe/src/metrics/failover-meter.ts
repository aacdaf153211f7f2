import type { PlannedStep, TypedEvent } from '@holdfast/protocol';
import { Histogram } from './histogram.ts';
import type { MetricFamily } from './metric-family.ts';

/** From what a cluster on one machine takes to the patience of people. Seconds. */
const BOUNDS = [0.1, 0.25, 0.5, 1, 2, 3, 5, 10, 20, 30, 60, 120, 300, 600];
/** The plan that recovers something begins sooner after the proof; a later one is about something else. */
const PLANNED_WITHIN_MS = 10_000;
/** Operations that bring a service back. */
const RECOVERING: ReadonlySet<string> = new Set(['start', 'promote']);

/**
 * Tells where the time of a failover goes, from the events that the leader tells: until a member was known to be lost
 * (`detect`), until there was proof that it had ended (`fence`), until what it ran had started elsewhere (`start`).
 */
export class FailoverMeter {
  readonly #phases = new Histogram(BOUNDS);
  /** Lost members, by when that was known. */
  readonly #lost = new Map<string, number>();
  /** The last success of a fence agent here. */
  #fenced: { readonly target: string; readonly tookMs: number } | undefined;
  /** The same, where it broke a tie: of two voters one is proven off before it can be called lost. */
  #tie: { readonly target: string; readonly tookMs: number } | undefined;
  /** Since when services of lost members may start elsewhere, while they have not. */
  #freeSinceMs: number | undefined;
  /** Plans under way that bring services back. */
  readonly #recoveries = new Set<string>();
  /** End of the last of them where news ended it: services may have started by then, or the next plan starts them. */
  #cutShortMs: number | undefined;

  constructor() {
    for (const phase of ['detect', 'fence', 'start']) this.#phases.expect({ phase });
  }

  take(event: TypedEvent): void {
    const { atMs } = event;
    switch (event.event) {
      case 'member-lost': {
        const { node, unsafe, silentMs } = event.fields;
        const fencedMs = this.#tie?.target === node ? this.#tie.tookMs : undefined;
        this.#tie = undefined;
        if (silentMs !== undefined) this.#observe('detect', silentMs - (fencedMs ?? 0));
        if (fencedMs !== undefined) this.#observe('fence', fencedMs);
        if (unsafe || fencedMs !== undefined) this.#freeSinceMs ??= atMs;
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
      case 'fenced': {
        const sinceMs = this.#lost.get(event.fields.target);
        if (sinceMs === undefined) return;
        this.#observe('fence', atMs - sinceMs);
        this.#lost.delete(event.fields.target);
        this.#freeSinceMs ??= atMs;
        return;
      }
      case 'member-admitted':
        this.#lost.delete(event.fields.node);
        return;
      case 'transition':
        if (event.fields.steps.some(isRecovering)) this.#recoveries.add(event.fields.transition);
        else this.#endRecovery(this.#cutShortMs);
        this.#cutShortMs = undefined;
        if (atMs - (this.#freeSinceMs ?? atMs) > PLANNED_WITHIN_MS) this.#freeSinceMs = undefined;
        return;
      case 'transition-ended': {
        const { transition, phase, failed } = event.fields;
        if (!this.#recoveries.delete(transition)) return;
        if (phase === 'complete') this.#endRecovery(atMs);
        else if (phase === 'superseded' && failed === 0 && this.#recoveries.size === 0)
          this.#cutShortMs = atMs;
        return;
      }
      case 'leader-changed':
        // Another member sees what becomes of it.
        this.#lost.clear();
        this.#recoveries.clear();
        this.#cutShortMs = undefined;
        this.#freeSinceMs = undefined;
        return;
      default:
        return;
    }
  }

  families(): MetricFamily[] {
    // A plan that had nothing left to do is not told of.
    this.#endRecovery(this.#cutShortMs);
    return [
      {
        name: 'holdfast_failover_duration_seconds',
        type: 'histogram',
        help: 'Phases of failovers that this member led; add up those of all members',
        samples: this.#phases.samples(),
      },
    ];
  }

  /** @param atMs when everything had started; undefined: not known to have */
  #endRecovery(atMs: number | undefined): void {
    if (atMs === undefined) return;
    if (this.#freeSinceMs !== undefined) this.#observe('start', atMs - this.#freeSinceMs);
    this.#freeSinceMs = undefined;
    this.#cutShortMs = undefined;
  }

  #observe(phase: 'detect' | 'fence' | 'start', durationMs: number): void {
    // The wall clock may have been set meanwhile.
    this.#phases.observe({ phase }, Math.max(0, durationMs) / 1000);
  }
}

function isRecovering({ operation }: PlannedStep): boolean {
  return RECOVERING.has(operation);
}
