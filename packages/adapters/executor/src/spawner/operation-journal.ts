import { appendFileSync, mkdirSync, readdirSync, readFileSync, unlinkSync } from 'node:fs';
import { tryOrWarn } from './log-warning.ts';
import { listProcesses } from './marked-processes.ts';
import { residentMark } from './spawn-protocol.ts';

/**
 * Records of in-flight operations: one file per operation mark, containing the pid. If a spawner is killed
 * together with its daemon, the next spawner uses the records to find the orphans. Otherwise an orphaned start could
 * complete after the new daemon's probe, when the service already runs on another node.
 *
 * Disk errors are logged but not fatal: no agent can run without the spawner, and a restart would hit the same disk.
 */
export class OperationJournal {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
    tryOrWarn('cannot create the operation journal', () =>
      mkdirSync(directory, { recursive: true, mode: 0o750 }),
    );
  }

  /** Records an operation before it is spawned, since the spawner may be killed before it can write the pid. */
  recordPending(mark: string): void {
    this.#append(mark, '');
  }

  recordStarted(mark: string, pid: number): void {
    this.#append(mark, String(pid));
  }

  /** Appends, because ext4 writes a file that was truncated to the disk when it is closed, and the removal waits. */
  #append(mark: string, text: string): void {
    tryOrWarn(`cannot record operation ${mark}`, () => appendFileSync(this.#pathOf(mark), text));
  }

  remove(mark: string): void {
    tryOrWarn(`cannot remove the record of operation ${mark}`, () => {
      try {
        unlinkSync(this.#pathOf(mark));
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
      }
    });
  }

  /** Avoids `join`, which without the JIT takes half as long as the system calls for a record. */
  #pathOf(mark: string): string {
    return `${this.#directory}/${mark}`;
  }

  /**
   * Returns the marks of the operations whose agent process is still running, with those of their processes. It removes
   * the other records: processes left by a finished operation are services.
   * If no pid was recorded, any process with the mark counts as the operation.
   */
  findOrphans(): string[] {
    const marks = tryOrWarn('cannot check for orphaned operations', () => readdirSync(this.#directory)) ?? [];
    const all = listProcesses();
    if (all === undefined) return marks;
    const processes = new Map(all.map((entry) => [entry.pid, entry]));
    return marks.flatMap((mark) => {
      const note = () => readFileSync(this.#pathOf(mark), 'utf8');
      const pid = tryOrWarn(`cannot read the record of operation ${mark}`, note) ?? '';
      const entry = pid === '' ? all.find((each) => each.mark === mark) : processes.get(Number(pid));
      // A resident process has a mark of its own, which begins like those of its daemon's operations.
      const isOwn = entry?.mark?.split('-')[0] === mark.split('-')[0];
      if (isOwn || entry?.uninterruptible) return [...new Set([mark, entry?.mark ?? residentMark(mark)])];
      this.remove(mark);
      return [];
    });
  }
}
