import { hasFailed, OP_STATUS } from '@holdfast/model';
import type { AgentResult, AgentRun, AgentRunner, FenceRun, FenceRunner } from '@holdfast/ports';
import { Counter } from './counter.ts';
import { Histogram } from './histogram.ts';
import type { Labels, MetricFamily } from './metric-family.ts';

/** Histogram buckets in seconds, from a healthy monitor up to the longest usual timeouts. */
const BOUNDS = [0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 20, 40, 60, 120, 300];

/** Collects metrics on the resource and fence agents that run on this node. */
export class AgentMeter {
  readonly #durations = new Histogram(BOUNDS);
  readonly #failures = new Counter();
  readonly #fencings = new Counter();
  /** Timeout of the latest run, by agent and action. */
  readonly #timeouts = new Map<string, { readonly labels: Labels; readonly value: number }>();

  wrapAgentRunner(runner: AgentRunner): AgentRunner {
    const running = new Map<number, AgentRun>();
    return {
      start: (onResult, onProcessEnded) =>
        runner.start((result) => {
          const run = running.get(result.runId);
          running.delete(result.runId);
          // Measure in a task of its own, so that an exception cannot lose the result.
          if (run) queueMicrotask(() => this.#record(run, result));
          onResult(result);
        }, onProcessEnded),
      run: (run) => {
        if (run.operation !== 'meta-data') running.set(run.runId, run);
        runner.run(run);
      },
      cancel: (runId) => runner.cancel(runId),
      stop: () => runner.stop(),
    };
  }

  wrapFenceRunner(runner: FenceRunner): FenceRunner {
    const running = new Map<number, FenceRun>();
    return {
      start: (onResult) =>
        runner.start((result) => {
          const run = running.get(result.runId);
          running.delete(result.runId);
          if (run) queueMicrotask(() => this.#recordFencing(run, result.rcCode === 0));
          onResult(result);
        }),
      run: (run) => {
        if (run.action !== 'metadata') running.set(run.runId, run);
        runner.run(run);
      },
      cancel: (runId) => runner.cancel(runId),
      stop: () => runner.stop(),
    };
  }

  families(): MetricFamily[] {
    return [
      {
        name: 'holdfast_agent_duration_seconds',
        type: 'histogram',
        help: 'Duration of resource agent operations on this node',
        samples: this.#durations.samples(),
      },
      {
        name: 'holdfast_agent_timeout_seconds',
        type: 'gauge',
        help: 'Timeout of the most recent run of this action',
        samples: this.#timeouts.values(),
      },
      {
        name: 'holdfast_agent_failures_total',
        type: 'counter',
        help: 'Resource agent operations on this node that failed or timed out',
        samples: this.#failures.samples(),
      },
      {
        name: 'holdfast_fence_agent_runs_total',
        type: 'counter',
        help: 'Fence agent runs on this node, by result',
        samples: this.#fencings.samples(),
      },
    ];
  }

  #recordFencing({ agent, action }: FenceRun, ok: boolean): void {
    for (const result of ['ok', 'failed']) this.#fencings.initialize({ agent, action, result });
    this.#fencings.add({ agent, action, result: ok ? 'ok' : 'failed' });
  }

  #record(run: AgentRun, { opStatus, rcCode, execTimeMs, notExecuted }: AgentResult): void {
    if (opStatus === OP_STATUS.cancelled) return;
    const { provider, type, operation, timeoutMs, attributes } = run;
    const agent = [run.class, ...(provider === undefined ? [] : [provider]), type].join(':');
    const labels = { agent, action: operation };
    this.#failures.initialize(labels);
    if (hasFailed(opStatus, rcCode, Number(attributes.CRM_meta_op_target_rc ?? 0)))
      this.#failures.add(labels);
    if (notExecuted) return;
    this.#durations.observe(labels, execTimeMs / 1000);
    this.#timeouts.set(`${agent} ${operation}`, { labels, value: timeoutMs / 1000 });
  }
}
