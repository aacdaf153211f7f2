import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tryOrWarn } from './log-warning.ts';
import { hasPendingKill, listProcesses, processEntry } from './marked-processes.ts';
import { sendSignal } from './process-control.ts';

interface Start {
  /** Absent if the record is empty, because the file system was full. It then counts for every resource. */
  readonly resource?: string;
  readonly pid?: number;
  readonly startedAt: string;
}

/**
 * Records the starts and promotions whose end has not been seen. A killed process in uninterruptible sleep still
 * completes its system call, such as a mount. While one is left, the next daemon's probes and stops prove nothing.
 */
export class UnfinishedStarts {
  readonly #directory: string;
  /** The records of earlier spawners, by their operation mark. */
  readonly #inherited = new Map<string, Start>();

  constructor(directory: string) {
    this.#directory = directory;
    const list = () => (existsSync(directory) ? readdirSync(directory) : []);
    for (const mark of tryOrWarn('cannot check for unfinished starts', list) ?? []) {
      const read = (): Start => JSON.parse(readFileSync(join(directory, mark), 'utf8'));
      this.#inherited.set(
        mark,
        tryOrWarn(`cannot read the record of start ${mark}`, read) ?? { startedAt: '0' },
      );
    }
  }

  record(mark: string, resource: string, pid: number): void {
    tryOrWarn(`cannot record the start of ${resource}`, () => {
      const startedAt = processEntry(pid)?.startedAt;
      if (startedAt === undefined) return;
      mkdirSync(this.#directory, { recursive: true, mode: 0o750 });
      writeFileSync(
        join(this.#directory, mark),
        JSON.stringify({ resource, pid, startedAt } satisfies Start),
      );
    });
  }

  remove(mark: string): void {
    this.#inherited.delete(mark);
    tryOrWarn(`cannot remove the record of start ${mark}`, () =>
      rmSync(join(this.#directory, mark), { force: true }),
    );
  }

  /**
   * Returns the starts of earlier spawners that may still take effect, and forgets the others. A sleeping
   * process shows no mark and may have left its session, so any killed one counts that is not older than the agent.
   */
  stuck(): Start[] {
    if (this.#inherited.size === 0) return [];
    const processes = listProcesses();
    for (const [mark, agent] of this.#inherited) {
      const younger = processes?.filter(({ startedAt }) => Number(startedAt) >= Number(agent.startedAt));
      const own = younger?.find(({ pid, startedAt }) => pid === agent.pid && startedAt === agent.startedAt);
      if (own?.uninterruptible) sendSignal(-own.pid, 'SIGKILL');
      if (younger?.every(({ pid }) => !hasPendingKill(pid))) this.remove(mark);
    }
    return [...this.#inherited.values()];
  }

  isStuck(resource: string): boolean {
    const concerns = (start: Start) => (start.resource ?? resource) === resource;
    return [...this.#inherited.values()].some(concerns) && this.stuck().some(concerns);
  }
}
