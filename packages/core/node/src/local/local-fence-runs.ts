import type { ReplicatedState } from '@holdfast/cluster-state';
import type { ConfirmationMethod } from '@holdfast/fencing';
import type { StoreOperation } from '@holdfast/ports';
import type { FencingNote } from '@holdfast/protocol';
import type { ClusterClock } from '../cluster-clock.ts';

interface Run {
  readonly target: string;
  readonly targetIncarnation: number;
  /** The fencing method that a successful run confirms; null if this run alone is not sufficient. */
  readonly method: ConfirmationMethod | null;
  readonly device: string;
  /** The devices that must be switched on after a successful run. */
  readonly powerOn?: readonly string[];
  readonly startedMs: number;
  readonly untilMs: number;
  done: boolean;
  /** Duration of the run in milliseconds; 0 until it has finished. */
  tookMs: number;
}

/** A reboot that may have left its target off. */
export type Reboot = Pick<Run, 'target' | 'targetIncarnation' | 'powerOn'>;

/** The `off` of a reboot, which the device may carry out whether or not the node that ordered it survives. */
export interface RebootOrder extends Reboot, Pick<Run, 'device'> {
  /** When the order times out, by this host's clock: the next incarnation reads it before it knows the cluster's. */
  readonly endsAtMs: number;
}

interface Time {
  readonly nowMs: number;
  readonly clock: Pick<ClusterClock, 'hostTimeAt'>;
}

const REBOOT_KEY = 'fence-reboot';
/** Notices of one order differ by their time in transit. A smaller difference than this is not stored. */
const SAME_ORDER_MS = 1000;

/**
 * Tracks fence agent runs on this host until the log records them. The leader that ordered a run may fail before it
 * commits the result, possibly because of that very run. The next leader checks these records before it fences the same
 * incarnation again.
 */
export class LocalFenceRuns {
  /** How often this node has transferred leadership because it was to be fenced. */
  leadershipTransfers = 0;
  /** The latest reboot of each target that any node has ordered, until some time after the order has timed out. */
  orders: readonly RebootOrder[];
  readonly #runs = new Map<number, Run>();
  readonly #switchedOn = new WeakSet<Reboot>();
  readonly #persist: (batch: readonly StoreOperation[]) => void;

  constructor(records: ReadonlyMap<string, unknown>, persist: (batch: readonly StoreOperation[]) => void) {
    this.orders = [records.get(REBOOT_KEY) ?? []].flat() as RebootOrder[];
    this.#persist = persist;
  }

  started(
    runId: number,
    note: Omit<Run, 'startedMs' | 'untilMs' | 'done' | 'tookMs'>,
    time: Time,
    timeoutMs: number,
  ): void {
    this.#runs.set(runId, {
      ...note,
      startedMs: time.nowMs,
      untilMs: time.nowMs + timeoutMs,
      done: false,
      tookMs: 0,
    });
    this.noteOrder({ ...note, remainingMs: timeoutMs }, time);
  }

  /** Records a run of this node or of another that switches a host off. A plain `off` supersedes a reboot. */
  noteOrder(note: Omit<FencingNote, 'done'>, { nowMs, clock }: Time): void {
    const { target, targetIncarnation, method, device, powerOn, remainingMs } = note;
    if (method !== 'off') return;
    const endsAtMs = clock.hostTimeAt(nowMs) + remainingMs;
    const known = this.orders.find((each) => each.target === target);
    const isSame = known?.targetIncarnation === targetIncarnation && known.device === device;
    const others = this.orders.filter((each) => each !== known);
    if (!powerOn) this.finishReboot(note);
    else if (!isSame || endsAtMs >= known.endsAtMs + SAME_ORDER_MS)
      this.#store([...others, { target, targetIncarnation, device, powerOn, endsAtMs }]);
  }

  #store(orders: readonly RebootOrder[]): void {
    this.orders = orders;
    this.#persist([
      orders.length > 0 ? { op: 'put', key: REBOOT_KEY, value: orders } : { op: 'delete', key: REBOOT_KEY },
    ]);
  }

  finished(runId: number, ok: boolean, tookMs: number): void {
    const run = this.#runs.get(runId);
    if (!run) return;
    run.tookMs = tookMs;
    if (ok && run.method !== null) run.done = true;
    else this.#runs.delete(runId);
  }

  /** Drops the finished runs that the log records, or that a newer incarnation of the target has voided. */
  prune(state: ReplicatedState): void {
    for (const [runId, run] of this.#runs) {
      const { target, targetIncarnation, done } = run;
      const member = state.members.get(target);
      const known = (state.confirmations.get(target)?.targetIncarnation ?? -1) >= targetIncarnation;
      if (done && (known || !member || member.incarnation > targetIncarnation)) this.#runs.delete(runId);
    }
  }

  /** Returns a successful run that fenced this incarnation of the target, or a later one. */
  confirmationOf(target: string, incarnation: number): Readonly<Run> | undefined {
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
    const others = this.orders.filter(({ target }) => target !== reboot.target);
    if (others.length < this.orders.length) this.#store(others);
  }

  /** Returns true if a run may switch a host off or cut it off, as opposed to a query or a power-on. */
  isFencing(runId: number): boolean {
    return this.#runs.has(runId);
  }

  /** Returns the run of an agent that is fencing this target now. */
  runningAgainst(target: string): Readonly<Run> | undefined {
    return [...this.#runs.values()].find((run) => !run.done && run.target === target);
  }

  list(nowMs: number): FencingNote[] {
    return [...this.#runs.values()].map(({ untilMs, startedMs: _started, tookMs: _took, ...note }) => ({
      ...note,
      remainingMs: Math.max(0, Math.round(untilMs - nowMs)),
    }));
  }
}
