import type { FenceResult, FenceRun, FenceRunner } from '@holdfast/ports';

/** First run id for operator queries, far above the ids that the node assigns. */
const FIRST_ID = 2 ** 40;

/** A fence runner that also runs operator queries, without reporting their results to the node. */
export class FenceQuestions implements FenceRunner {
  readonly #runner: FenceRunner;
  readonly #asked = new Map<number, (result: FenceResult) => void>();
  #newest = FIRST_ID;

  constructor(runner: FenceRunner) {
    this.#runner = runner;
  }

  start(onResult: (result: FenceResult) => void): Promise<void> {
    return this.#runner.start((result) => {
      const tell = this.#asked.get(result.runId) ?? onResult;
      this.#asked.delete(result.runId);
      tell(result);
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
  ask(question: FenceQuestion): Promise<FenceResult> {
    return new Promise((tell) => {
      const runId = ++this.#newest;
      this.#asked.set(runId, tell);
      this.#runner.run({ ...question, runId });
    });
  }
}

/** A read-only fence agent run, such as `monitor` or `list`. */
export interface FenceQuestion extends Pick<FenceRun, 'agent' | 'parameters' | 'timeoutMs' | 'attempts'> {
  /** Action name as configured for the device (`pcmk_monitor_action`, `pcmk_list_action`). */
  readonly action: string;
}
