import type { FenceResult, FenceRun, FenceRunner } from '@holdfast/ports';

/** First run id for operator queries, far above the ids that the node assigns. */
const FIRST_ID = 2 ** 40;

/** A fence runner that also runs operator queries, without reporting their results to the node. */
export class FenceQueryRunner implements FenceRunner {
  readonly #runner: FenceRunner;
  readonly #pending = new Map<number, (result: FenceResult) => void>();
  #lastRunId = FIRST_ID;

  constructor(runner: FenceRunner) {
    this.#runner = runner;
  }

  start(onResult: (result: FenceResult) => void): Promise<void> {
    return this.#runner.start((result) => {
      const callback = this.#pending.get(result.runId) ?? onResult;
      this.#pending.delete(result.runId);
      callback(result);
    });
  }

  run(run: FenceRun): void {
    this.#runner.run(run);
  }

  cancel(runId: number): void {
    this.#runner.cancel(runId);
  }

  stop(): Promise<void> {
    return this.#runner.stop();
  }

  /** Runs a read-only fence agent action and resolves with its result. */
  query(request: FenceQuery): Promise<FenceResult> {
    return new Promise((callback) => {
      const runId = ++this.#lastRunId;
      this.#pending.set(runId, callback);
      this.#runner.run({ ...request, runId });
    });
  }
}

/** A read-only fence agent run, such as `monitor` or `list`. */
export interface FenceQuery
  extends Pick<FenceRun, 'agent' | 'device' | 'parameters' | 'timeoutMs' | 'attempts'> {
  /** Action name as configured for the device (`pcmk_monitor_action`, `pcmk_list_action`). */
  readonly action: string;
}
