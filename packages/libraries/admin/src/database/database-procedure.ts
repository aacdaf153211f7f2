import { setTimeout as sleep } from 'node:timers/promises';
import type { ControlClient } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import type { CostKind, PlannedChange, PlannedCost } from '@holdfast/replication';
import { isTransient } from '../configuration/timed-edit.ts';
import { costsOfStep, requireConsent } from './change-costs.ts';
import { DatabaseState, readCluster } from './database-state.ts';
import { type LingeringConstraints, type Placement, TemporaryConstraints } from './temporary-constraints.ts';

const POLL_MS = 300;
/**
 * On a slow host, the pause is this many times as long as a read. The daemon has priority over the agents, and would
 * otherwise answer reads while the work that is waited for starves.
 */
const PAUSE_PER_READ = 3;
const MAX_POLL_MS = 5000;
const PROGRESS_MS = 15_000;
/** How long a failed precondition is rechecked, because the agents' reports can be a few seconds old. */
const PRECONDITION_TIMEOUT_MS = 12_000;
/** How long constraints can outlive a killed command, not counting `MARGIN_MS`. Milliseconds. */
const MAX_HOLD_MS = 300_000;
const MARGIN_MS = 30_000;
/** How long a placement of `keep` outlives a killed command, and how often it is renewed. Milliseconds. */
const LEASE = { lifetimeMs: 30_000, renewalMs: 8000 };

/** A condition on the database. Returns a description of the unmet part, or undefined if it holds. */
export type Check = (state: DatabaseState) => string | undefined | Promise<string | undefined>;

/** The database and the limits of a `db` command. */
export interface ProcedureOptions {
  /** The command, for messages, such as `the switchover`. */
  readonly name: string;
  readonly id: string;
  readonly clone: string;
  /** Timeout of each step. */
  readonly waitMs: number;
  /** What the user agrees that the command may cost the database. @default nothing */
  readonly accept?: readonly CostKind[] | undefined;
  readonly log: (line: string) => void;
}

/** Shared logic of the `db` commands: preconditions, temporary constraints, and waits that can fail. */
export class DatabaseProcedure {
  readonly client: ControlClient;
  readonly id: string;
  readonly clone: string;
  readonly hold: TemporaryConstraints;
  readonly log: (line: string) => void;
  /** Returns the constraints to leave in place if the command exits during the current step. */
  remainder: ((state: DatabaseState) => LingeringConstraints | undefined) | undefined;
  readonly #options: ProcedureOptions;
  #lease: { readonly placement: Placement; readonly dueMs: number } | undefined;
  readonly #cleanUps: (() => Promise<unknown>)[] = [];

  constructor(client: ControlClient, options: ProcedureOptions) {
    this.client = client;
    this.id = options.id;
    this.clone = options.clone;
    this.log = options.log;
    this.hold = new TemporaryConstraints(client, { clone: options.clone, primitive: options.id });
    this.#options = options;
  }

  /** Returns a state that satisfies the preconditions. @throws HoldfastError DATABASE_NOT_READY */
  async require(check: Check, { needsPrimary = true } = {}): Promise<DatabaseState> {
    const { state, missing } = await this.#poll(
      Math.min(PRECONDITION_TIMEOUT_MS, this.#options.waitMs),
      async (now) => {
        const until = await this.hold.heldByOtherUntil(now.information.configuration);
        if (until === undefined) return (needsPrimary ? now.obstacle : now.maintenanceProblem) ?? check(now);
        return `another db command is running; if it was killed, wait until ${until} or run: holdfast resource clear ${this.clone}`;
      },
    );
    if (state === undefined) throw this.refusal(missing);
    return state;
  }

  /** Waits until the constraints of a killed command have expired, and the cluster has had time to promote again. */
  async awaitTurn(): Promise<void> {
    const heldUntil = (now: DatabaseState) => this.hold.heldByOtherUntil(now.information.configuration);
    const until = await heldUntil(await this.read());
    if (until === undefined) return;
    this.log(
      `waiting for the constraints of another db command, which expire at ${until} unless it is running`,
    );
    await this.#poll(LEASE.lifetimeMs + LEASE.renewalMs, heldUntil);
    await this.#poll(LEASE.lifetimeMs, async (now) => ((await heldUntil(now)) ? undefined : now.obstacle));
  }

  /**
   * Applies a placement for work of any length, or with undefined ends it. The waits of this procedure renew it, so it
   * expires soon after the command has been killed.
   */
  async keep(placement: Placement | undefined): Promise<void> {
    this.#lease = placement && { placement, dueMs: performance.now() + LEASE.renewalMs };
    await (placement ? this.hold.set(placement, LEASE.lifetimeMs) : this.hold.release());
  }

  /** Logs what a change costs the database. @throws HoldfastError CONSENT_REQUIRED unless the user has accepted it */
  async requireConsent(state: DatabaseState, change: PlannedChange): Promise<void> {
    this.requireAccepted(await costsOfStep(this.client, state, change));
  }

  /** Logs costs. @throws HoldfastError CONSENT_REQUIRED unless the user has accepted them */
  requireAccepted(costs: readonly PlannedCost[]): void {
    for (const line of requireConsent(costs, this.#options.accept ?? [])) this.log(`note: ${line}`);
  }

  /** Returns the costs of a change that the user has not accepted. */
  async unacceptedCosts(state: DatabaseState, change: PlannedChange): Promise<PlannedCost[]> {
    const costs = await costsOfStep(this.client, state, change);
    return costs.filter(({ kind }) => !this.#options.accept?.includes(kind));
  }

  refusal(problem: string): HoldfastError {
    return new HoldfastError('DATABASE_NOT_READY', { operation: this.#options.name, id: this.id, problem });
  }

  /**
   * Waits until the `missing` check passes.
   * @param step.failure returns the reason if the step can no longer succeed
   * @param step.placement applied first; it stays until the next placement, or until the constraints are released
   * @param step.waitMs replaces the command's timeout
   * @throws HoldfastError DATABASE_STEP_FAILED, TIMEOUT
   */
  async step(
    operation: string,
    step: {
      readonly placement?: Placement;
      readonly missing: Check;
      readonly failure?: Check;
      readonly waitMs?: number;
    },
  ): Promise<DatabaseState> {
    const { waitMs = this.#options.waitMs } = step;
    const timeoutMs = step.placement ? Math.min(waitMs, MAX_HOLD_MS) : waitMs;
    if (step.placement) await this.hold.set(step.placement, timeoutMs + MARGIN_MS);
    const { state, missing } = await this.#poll(timeoutMs, async (now) => {
      const problem = await step.failure?.(now);
      if (problem !== undefined) throw this.failure(operation, problem);
      return step.missing(now);
    });
    if (state === undefined) throw new HoldfastError('TIMEOUT', { operation, timeoutMs, problem: missing });
    return state;
  }

  /** Waits for a limited time until a check passes. Returns undefined if it has not. */
  async attempt(timeoutMs: number, missing: Check): Promise<DatabaseState | undefined> {
    return (await this.#poll(timeoutMs, missing)).state;
  }

  failure(operation: string, problem: string): HoldfastError {
    return new HoldfastError('DATABASE_STEP_FAILED', { operation, id: this.id, problem });
  }

  /** Returns the error of a step that follows a change which stays in effect. */
  unfinished(operation: string, problem: string): HoldfastError {
    return new HoldfastError('DATABASE_UNFINISHED', { operation, id: this.id, problem });
  }

  /** Registers a cleanup callback that runs on success, failure and interruption. */
  atExit(cleanUp: () => Promise<unknown>): void {
    this.#cleanUps.push(cleanUp);
  }

  /** Runs the cleanup callbacks and removes the temporary constraints, except those of `remainder`. */
  async close(): Promise<void> {
    // Errors are ignored, so that an unresponsive node cannot prevent the removal of the constraints.
    await Promise.allSettled(this.#cleanUps.map((cleanUp) => cleanUp()));
    const { remainder } = this;
    const state = remainder && (await this.read().catch(() => undefined));
    await this.hold.close(state && remainder(state));
  }

  async read(): Promise<DatabaseState> {
    const { information, status } = await readCluster(this.client);
    return new DatabaseState(this.id, information, status);
  }

  async #poll(timeoutMs: number, check: Check): Promise<{ state?: DatabaseState; missing: string }> {
    const deadlineMs = performance.now() + timeoutMs;
    let [pauseMs, lastReadMs] = [POLL_MS, 0];
    for (let progressMs = performance.now() + PROGRESS_MS; ; await sleep(pauseMs)) {
      let missing: string | undefined;
      try {
        if (this.#lease && performance.now() >= this.#lease.dueMs) await this.keep(this.#lease.placement);
        const beganMs = performance.now();
        const state = await this.read();
        const readMs = performance.now() - beganMs;
        // One slow read may only have waited for an election.
        pauseMs = Math.min(MAX_POLL_MS, Math.max(POLL_MS, PAUSE_PER_READ * Math.min(readMs, lastReadMs)));
        lastReadMs = readMs;
        missing = await check(state);
        if (missing === undefined) return { state, missing: '' };
      } catch (error) {
        if (!isTransient(error)) throw error;
        missing = error.message;
      }
      if (performance.now() >= deadlineMs) return { missing };
      if (performance.now() < progressMs) continue;
      progressMs = performance.now() + PROGRESS_MS;
      this.log(`waiting: ${missing}`);
    }
  }
}
