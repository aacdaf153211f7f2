import type { FenceResult, FenceRun, FenceRunner } from '@holdfast/ports';

/** Ids of runs that people ask for: far above those of the node. */
const FIRST_ID = 2 ** 40;

/** The fence runner of a member, which people can have ask a device something. The node does not hear of that. */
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

  /** Has an agent answer. Nothing is done to any target. */
  ask(question: FenceQuestion): Promise<FenceResult> {
    return new Promise((tell) => {
      const runId = ++this.#newest;
      this.#asked.set(runId, tell);
      this.#runner.run({ ...question, runId });
    });
  }
}

/** A run that changes nothing. */
export interface FenceQuestion extends Pick<FenceRun, 'agent' | 'parameters' | 'timeoutMs' | 'attempts'> {
  /** As the device names it (`pcmk_monitor_action`, `pcmk_list_action`). */
  readonly action: string;
}
