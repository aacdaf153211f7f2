import { resourceIdOf } from '@holdfast/model';
import type { AgentResult, AgentRun, AgentRunner, ReadOnlyRun } from '@holdfast/ports';

/** First run id for drills and operator requests, far above the ids that the node assigns. */
const FIRST_ID = 2 ** 40;
const STOPPING_ACTIONS: ReadonlySet<string> = new Set(['stop', 'migrate_to']);

interface PendingRun {
  readonly name: string;
  readonly resolve: (result: AgentResult) => void;
}

/**
 * An agent runner that remembers the last recurring monitor of each locally active resource, with the parameters the
 * instance was started with, and can repeat it. Also runs the actions that change nothing, without reporting their
 * results to the node.
 */
export class OutOfBandRunner implements AgentRunner {
  readonly #runner: AgentRunner;
  readonly #monitors = new Map<string, AgentRun>();
  readonly #pending = new Map<number, PendingRun>();
  #lastRunId = FIRST_ID;

  constructor(runner: AgentRunner) {
    this.#runner = runner;
  }

  start(onResult: (result: AgentResult) => void, onProcessEnded?: (resource: string) => void): Promise<void> {
    return this.#runner.start((result) => {
      const pending = this.#pending.get(result.runId);
      if (!pending) {
        onResult(result);
        return;
      }
      this.#pending.delete(result.runId);
      pending.resolve(result);
    }, onProcessEnded);
  }

  run(run: AgentRun): void {
    const name = resourceIdOf(run.resource);
    if (run.operation === 'monitor' && run.intervalMs > 0) this.#monitors.set(name, run);
    else if (STOPPING_ACTIONS.has(run.operation)) {
      this.#monitors.delete(name);
      // Cancel out-of-band runs, because operations on a resource are serialized and recovery must not wait.
      for (const [runId, pending] of this.#pending) if (pending.name === name) this.#runner.cancel(runId);
    }
    this.#runner.run(run);
  }

  cancel(runId: number): void {
    this.#runner.cancel(runId);
  }

  stop(): Promise<void> {
    return this.#runner.stop();
  }

  /** True if the resource is active here and its monitor succeeds; with `promoted`, only in the promoted role. */
  async isHealthy(resource: string, promoted = false): Promise<boolean> {
    const known = this.#monitors.get(resource);
    if (!known) return false;
    const { opStatus, rcCode } = await this.#run(known);
    // Exit code 8 is OCF_RUNNING_PROMOTED.
    return opStatus === 0 && (rcCode === 8 || (rcCode === 0 && !promoted));
  }

  /** Runs an action that changes nothing. It is cancelled if the cluster stops the resource. */
  runOutOfBand(run: ReadOnlyRun): Promise<AgentResult> {
    return this.#run(run);
  }

  #run(run: Omit<AgentRun, 'runId'>): Promise<AgentResult> {
    return new Promise((resolve) => {
      const runId = ++this.#lastRunId;
      this.#pending.set(runId, { name: resourceIdOf(run.resource), resolve });
      this.#runner.run({ ...run, runId });
    });
  }
}
