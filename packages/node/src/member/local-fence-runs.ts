import type { ReplicatedState } from '@holdfast/cluster-state';
import type { ProofMethod } from '@holdfast/fencing';
import type { StoreOperation } from '@holdfast/ports';
import type { FencingNote } from '@holdfast/protocol';
import type { ClusterClock } from '../cluster-clock.ts';

interface Run {
  readonly target: string;
  readonly targetIncarnation: number;
  /** The fencing method that a successful run confirms; null if this run alone is not sufficient. */
  readonly method: ProofMethod | null;
  readonly device: string;
  /** The devices that must be switched on after a successful run. */
  readonly powerOn?: readonly string[];
  readonly untilMs: number;
  done: boolean;
  /** Duration of the run in milliseconds; 0 until it has finished. */
  tookMs: number;
}

/** A reboot that may have left its target off. */
export type Reboot = Pick<Run, 'target' | 'targetIncarnation' | 'powerOn'>;

const REBOOT_KEY = 'fence-reboot';

/**
 * Tracks fence agent runs on this host until the log records them. The leader that ordered a run may fail before it
 * commits the result, possibly because of that very run. The next leader checks these records before it fences the same
 * incarnation again.
 */
export class LocalFenceRuns {
  /** How often this node has transferred leadership because it was to be fenced. */
  leadershipTransfers = 0;
  /** A reboot that an earlier incarnation had ordered, with the wall clock time at which the order times out. */
  interrupted: (Reboot & { readonly endsAtMs: number }) | undefined;
  readonly #runs = new Map<number, Run>();
  readonly #switchedOn = new WeakSet<Reboot>();
  readonly #persist: (batch: readonly StoreOperation[]) => void;
  #stored: Reboot | undefined;

  constructor(records: ReadonlyMap<string, unknown>, persist: (batch: readonly StoreOperation[]) => void) {
    this.interrupted = records.get(REBOOT_KEY) as LocalFenceRuns['interrupted'];
    this.#stored = this.interrupted;
    this.#persist = persist;
  }

  started(
    runId: number,
    note: Omit<Run, 'untilMs' | 'done' | 'tookMs'>,
    { nowMs, clock }: { nowMs: number; clock: Pick<ClusterClock, 'hostTimeAt'> },
    timeoutMs: number,
  ): void {
    const run = { ...note, untilMs: nowMs + timeoutMs, done: false, tookMs: 0 };
    this.#runs.set(runId, run);
    const { target, targetIncarnation, powerOn } = run;
    if (!powerOn) return;
    this.interrupted = undefined;
    this.#stored = run;
    // The next incarnation reads this before it knows the cluster's time.
    const value = { target, targetIncarnation, powerOn, endsAtMs: clock.hostTimeAt(nowMs) + timeoutMs };
    this.#persist([{ op: 'put', key: REBOOT_KEY, value }]);
  }

  finished(runId: number, ok: boolean, tookMs: number): void {
    const run = this.#runs.get(runId);
    if (!run) return;
    run.tookMs = tookMs;
    if (ok && run.method !== null) run.done = true;
    else this.#drop(runId, run);
  }

  /** Drops the finished runs that the log records, or that a newer incarnation of the target has voided. */
  prune(state: ReplicatedState): void {
    for (const [runId, run] of this.#runs) {
      const { target, targetIncarnation, done } = run;
      const member = state.members.get(target);
      const known = (state.proofs.get(target)?.targetIncarnation ?? -1) >= targetIncarnation;
      if (done && (known || !member || member.incarnation > targetIncarnation)) this.#drop(runId, run);
    }
  }

  #drop(runId: number, run: Run): void {
    this.#runs.delete(runId);
    this.finishReboot(run);
  }

  /** Returns a successful run that fenced this incarnation of the target, or a later one. */
  proofOf(target: string, incarnation: number): Readonly<Run> | undefined {
    return [...this.#runs.values()].find(
      (run) => run.done && run.target === target && run.targetIncarnation >= incarnation,
    );
  }

  /** The successful runs that have left a host off, and for which neither the log nor this node has taken over. */
  get leftOff(): Readonly<Run>[] {
    return [...this.#runs.values()].filter((run) => run.done && run.powerOn && !this.#switchedOn.has(run));
  }

  /** Records that this node need not switch the target on any more. */
  finishReboot(reboot: Reboot): void {
    this.#switchedOn.add(reboot);
    if (reboot !== this.#stored) return;
    this.#stored = undefined;
    this.interrupted = undefined;
    this.#persist([{ op: 'delete', key: REBOOT_KEY }]);
  }

  /** Returns true while an agent is running against this target. */
  isBusy(target: string): boolean {
    for (const run of this.#runs.values()) if (!run.done && run.target === target) return true;
    return false;
  }

  list(nowMs: number): FencingNote[] {
    return [...this.#runs.values()].map(({ untilMs, tookMs: _, ...note }) => ({
      ...note,
      remainingMs: Math.max(0, Math.round(untilMs - nowMs)),
    }));
  }
}
