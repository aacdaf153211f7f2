import { setTimeout as sleep } from 'node:timers/promises';
import type { ControlClient } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import { isTransient } from '../configuration/timed-edit.ts';
import { DatabaseState, readCluster } from './database-state.ts';
import { type Placement, PlacementHold, type Remainder } from './placement-hold.ts';

const POLL_MS = 300;
/** A wait that goes on says what it waits for this often. Milliseconds. */
const PROGRESS_MS = 15_000;
/** A refusal comes only after this time: agents report every few seconds, so a reason may be out of date. */
const REFUSAL_MS = 12_000;
/** The longest that constraints outlive a command that was killed, not counting `MARGIN_MS`. Milliseconds. */
const LONGEST_HOLD_MS = 300_000;
const MARGIN_MS = 30_000;

/** Returns what is still missing, in words; undefined when nothing is. */
export type Check = (state: DatabaseState) => string | undefined | Promise<string | undefined>;

/** The database and the limits of a `db` command. */
export interface ProcedureOptions {
  /** The command, for messages, such as `the switchover`. */
  readonly name: string;
  readonly id: string;
  readonly clone: string;
  /** Longest wait for one step. */
  readonly waitMs: number;
  readonly say: (line: string) => void;
}

/** The means that the `db` commands share: preconditions, temporary constraints, and waits that can fail. */
export class DatabaseProcedure {
  readonly client: ControlClient;
  readonly id: string;
  readonly clone: string;
  readonly hold: PlacementHold;
  readonly say: (line: string) => void;
  /** Returns the constraints that must outlive the command if it ends during the current step. */
  remainder: ((state: DatabaseState) => Remainder | undefined) | undefined;
  readonly #options: ProcedureOptions;
  readonly #cleanUps: (() => Promise<unknown>)[] = [];

  constructor(client: ControlClient, options: ProcedureOptions) {
    this.client = client;
    this.id = options.id;
    this.clone = options.clone;
    this.say = options.say;
    this.hold = new PlacementHold(client, { clone: options.clone, primitive: options.id });
    this.#options = options;
  }

  /** Returns a state that satisfies the preconditions. @throws HoldfastError DATABASE_NOT_READY */
  async require(check: Check): Promise<DatabaseState> {
    const { state, missing } = await this.#poll(Math.min(REFUSAL_MS, this.#options.waitMs), async (now) => {
      const until = await this.hold.heldByOtherUntil(now.information.configuration);
      if (until === undefined) return now.obstacle ?? check(now);
      return `another db command is running; if it was killed, wait until ${until} or run: holdfast resource clear ${this.clone}`;
    });
    if (state === undefined) throw this.refusal(missing);
    return state;
  }

  refusal(problem: string): HoldfastError {
    return new HoldfastError('DATABASE_NOT_READY', { operation: this.#options.name, id: this.id, problem });
  }

  /**
   * Waits until nothing is missing.
   * @param step.failure why the step cannot succeed any more
   * @param step.placement applied first; it stays until the next one, or until the hold is released
   * @throws HoldfastError DATABASE_STEP_FAILED, TIMEOUT
   */
  async step(
    operation: string,
    step: { readonly placement?: Placement; readonly missing: Check; readonly failure?: Check },
  ): Promise<DatabaseState> {
    const { waitMs } = this.#options;
    const timeoutMs = step.placement ? Math.min(waitMs, LONGEST_HOLD_MS) : waitMs;
    if (step.placement) await this.hold.set(step.placement, timeoutMs + MARGIN_MS);
    const { state, missing } = await this.#poll(timeoutMs, async (now) => {
      const problem = await step.failure?.(now);
      if (problem !== undefined) throw this.failure(operation, problem);
      return step.missing(now);
    });
    if (state === undefined) throw new HoldfastError('TIMEOUT', { operation, timeoutMs, problem: missing });
    return state;
  }

  failure(operation: string, problem: string): HoldfastError {
    return new HoldfastError('DATABASE_STEP_FAILED', { operation, id: this.id, problem });
  }

  /** Registers something to undo however the command ends. */
  atExit(cleanUp: () => Promise<unknown>): void {
    this.#cleanUps.push(cleanUp);
  }

  /** Gives the database back to the cluster. */
  async close(): Promise<void> {
    // A node that does not answer must not keep the constraints in place.
    await Promise.allSettled(this.#cleanUps.map((cleanUp) => cleanUp()));
    const { remainder } = this;
    const state = remainder && (await this.#read().catch(() => undefined));
    await this.hold.close(state && remainder(state));
  }

  async #read(): Promise<DatabaseState> {
    const { information, status } = await readCluster(this.client);
    return new DatabaseState(this.id, information, status);
  }

  async #poll(timeoutMs: number, check: Check): Promise<{ state?: DatabaseState; missing: string }> {
    const endMs = performance.now() + timeoutMs;
    for (let progressMs = performance.now() + PROGRESS_MS; ; await sleep(POLL_MS)) {
      let missing: string | undefined;
      try {
        const state = await this.#read();
        missing = await check(state);
        if (missing === undefined) return { state, missing: '' };
      } catch (error) {
        if (!isTransient(error)) throw error;
        missing = error.message;
      }
      if (performance.now() >= endMs) return { missing };
      if (performance.now() < progressMs) continue;
      progressMs = performance.now() + PROGRESS_MS;
      this.say(`waiting: ${missing}`);
    }
  }
}
