import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { JobName, JobState } from '@holdfast/replication';
import type { DatabaseProcedure } from './database-procedure.ts';
import { runOnNode, runOnNodes, type StepParameters } from './setup-steps.ts';

/** Each look at a job runs the agent. */
const POLL_MS = 400;
/** The agent's own limit for a copy of the data. A job that is alive is not given up earlier. */
const JOB_MS = 48 * 3_600_000;

export interface JobRequest {
  readonly node: string;
  readonly job: JobName;
  /** A job that is running under this key is followed instead of begun again. */
  readonly key: string;
  readonly parameters?: StepParameters;
}

/** A job of the agent on one node, which does the long part of a procedure. */
export class DatabaseJob<Result> {
  readonly #procedure: DatabaseProcedure;
  readonly #request: JobRequest;
  #isKept = false;

  constructor(procedure: DatabaseProcedure, request: JobRequest) {
    this.#procedure = procedure;
    this.#request = request;
  }

  /** Ends the job when the command exits, and deletes what it has prepared, unless `keep` has been called. */
  discardAtExit(): this {
    const { node, job, key, parameters } = this.#request;
    this.#procedure.atExit(async () => {
      if (!this.#isKept) await runOnNodes(this.#procedure, [node], 'cancel-job', { ...parameters, job, key });
    });
    return this;
  }

  keep(): void {
    this.#isKept = true;
  }

  /** Checks that the node still has a result. Another command's job takes its place, and deletes its data. */
  async confirm(result: Result, fail: (problem: string) => Error): Promise<void> {
    const { node, job } = this.#request;
    const request = { node, step: 'job', parameters: { job } };
    const state = await runOnNode<JobState<Result> | null>(this.#procedure, request, fail);
    if (!isDeepStrictEqual(state?.result, result))
      throw fail(
        `another db command or a restart has discarded the new data on ${node}; run the command again`,
      );
  }

  /**
   * Begins the job, shows its progress, and returns its result.
   * @param fail makes the error for a job that has failed, or whose node has
   * @param onState sees each state of the running job
   * @throws HoldfastError TIMEOUT
   */
  async run(
    operation: string,
    fail: (problem: string) => Error,
    onState?: (state: JobState) => Promise<void>,
  ): Promise<Result> {
    const procedure = this.#procedure;
    const { node, job, parameters } = this.#request;
    const begin = { node, step: 'begin-job', parameters: { ...parameters, job, key: this.#request.key } };
    const key = await runOnNode<string>(procedure, begin, fail);
    let state: JobState<Result> | undefined;
    let shown = '';
    await procedure.step(operation, {
      waitMs: JOB_MS,
      missing: async (now) => {
        if (!now.nodes.includes(node) || now.offlineProblem(node))
          throw fail(now.offlineProblem(node) ?? `${now.id} has stopped on ${node}`);
        const [outcome] = await runOnNodes<JobState<Result> | null>(procedure, [node], 'job', { job });
        if (!outcome || outcome.problem !== undefined) return `${node}: ${outcome?.problem}`;
        if (outcome.value?.key !== key) throw fail(`${node}: the job was interrupted`);
        state = outcome.value;
        if (state.problem !== undefined) throw fail(`${node}: ${state.problem}`);
        if (state.result !== undefined) return undefined;
        const { progress = '' } = state;
        if (progress !== shown) procedure.log(`${node}: ${progress}`);
        shown = progress;
        await onState?.(state);
        await sleep(POLL_MS);
        return `${node}: ${progress}${state.detail ? `, now at ${state.detail}` : ''}`;
      },
    });
    return state?.result as Result;
  }
}
