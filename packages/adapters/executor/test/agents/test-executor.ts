import { readdirSync, readFileSync } from 'node:fs';
import type { AgentResult, AgentRun, LogRecord } from '@holdfast/ports';
import { createHostExecutor, type HostExecutor, type HostExecutorOptions } from '../../src/index.ts';

/** Wraps a host executor so that tests can run an operation and await its result. */
export class TestExecutor {
  readonly executor: HostExecutor;
  readonly log: LogRecord[] = [];
  /** The resources whose process has exited. */
  readonly exitedProcesses: { readonly resource: string }[] = [];
  readonly #waiting = new Map<number, (result: AgentResult) => void>();
  #nextRunId = 1;

  constructor(options: Omit<HostExecutorOptions, 'logger'> = {}) {
    this.executor = createHostExecutor({
      ...options,
      logger: { log: (record) => void this.log.push(record) },
    });
  }

  /** Starts the executor. With `asks`, it fetches each agent's metadata after the first run, as in a daemon. */
  async start({ asks = false } = {}): Promise<void> {
    const onExit = (resource: string) => this.exitedProcesses.push({ resource });
    await this.executor.agentRunner.start(
      (result) => this.#waiting.get(result.runId)?.(result),
      asks ? onExit : undefined,
    );
  }

  async stop(): Promise<void> {
    await this.executor.agentRunner.stop();
  }

  /** The pid of the spawner, the process that runs agents. */
  get spawner(): number {
    const isSpawner = (pid: number) => readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('spawner-main');
    return Number(this.children(process.pid).find(isSpawner));
  }

  /** Returns the pids of the children of a process, including zombies. */
  children(pid: number): number[] {
    return (readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? []).map(Number);
  }

  /** Returns the pids of live processes with this command line. */
  processes(command: string): number[] {
    return readdirSync('/proc').flatMap((name) => {
      try {
        const words = readFileSync(`/proc/${name}/cmdline`, 'utf8').split('\0').join(' ').trim();
        return words === command ? [Number(name)] : [];
      } catch {
        return [];
      }
    });
  }

  /** Runs an operation of the agent `class:provider:type` or `class:type`. */
  run(agent: string, operation: string, more: Partial<AgentRun> = {}): Promise<AgentResult> {
    return this.submit(agent, operation, more).result;
  }

  submit(
    agent: string,
    operation: string,
    more: Partial<AgentRun> = {},
  ): { runId: number; result: Promise<AgentResult> } {
    const [agentClass = 'ocf', ...names] = agent.split(':');
    const type = names.pop() ?? '';
    const provider = names.pop();
    const runId = this.#nextRunId;
    this.#nextRunId += 1;
    const result = new Promise<AgentResult>((resolve) => this.#waiting.set(runId, resolve));
    this.executor.agentRunner.run({
      runId,
      class: agentClass,
      ...(provider === undefined ? {} : { provider }),
      type,
      resource: 'test-resource',
      operation,
      intervalMs: 0,
      timeoutMs: 20_000,
      attributes: {},
      ...more,
    });
    return { runId, result };
  }
}
