import type { AgentResult, AgentRun, AgentRunner } from '@holdfast/ports';

/** Ids of the runs that drills and people ask for: far above those of the node. */
const FIRST_ID = 2 ** 40;
const ENDS: ReadonlySet<string> = new Set(['stop', 'migrate_to']);

/** A question that waits for its answer. */
interface Asked {
  readonly name: string;
  readonly tell: (result: AgentResult) => void;
}

/**
 * The agent runner of a member, which remembers the last monitor of each resource that is active here, with all that
 * the copy was started with, and can run it once more; and anything else that the node does not hear of.
 */
export class MonitorMemory implements AgentRunner {
  readonly #runner: AgentRunner;
  readonly #monitors = new Map<string, AgentRun>();
  readonly #asked = new Map<number, Asked>();
  #newest = FIRST_ID;

  constructor(runner: AgentRunner) {
    this.#runner = runner;
  }

  start(onResult: (result: AgentResult) => void, onProcessEnded?: (resource: string) => void): Promise<void> {
    return this.#runner.start((result) => {
      const asked = this.#asked.get(result.runId);
      if (!asked) {
        onResult(result);
        return;
      }
      this.#asked.delete(result.runId);
      asked.tell(result);
    }, onProcessEnded);
  }

  run(run: AgentRun): void {
    const name = nameOf(run.resource);
    if (run.operation === 'monitor' && run.intervalMs > 0) this.#monitors.set(name, run);
    else if (ENDS.has(run.operation)) {
      this.#monitors.delete(name);
      // Operations of a resource wait for each other, and a cluster that recovers it must not wait for a drill.
      for (const [runId, asked] of this.#asked) if (asked.name === name) this.#runner.cancel(runId);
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
  async isWell(resource: string, promoted = false): Promise<boolean> {
    const known = this.#monitors.get(resource);
    if (!known) return false;
    const { opStatus, rcCode } = await this.runAside(known);
    // 8: it is well, and promoted.
    return opStatus === 0 && (rcCode === 8 || (rcCode === 0 && !promoted));
  }

  /** Runs an agent by the word of a person. It ends early where the cluster stops the resource. */
  runAside(run: Omit<AgentRun, 'runId'>): Promise<AgentResult> {
    return new Promise((tell) => {
      const runId = ++this.#newest;
      this.#asked.set(runId, { name: nameOf(run.resource), tell });
      this.#runner.run({ ...run, runId });
    });
  }
}

/** Instances of a clone go by the name of the resource. */
function nameOf(instance: string): string {
  return instance.replace(/:\d+$/, '');
}
