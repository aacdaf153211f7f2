import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { listProcesses } from './marked-processes.ts';
import { sayTrouble } from './say-trouble.ts';
import { prestartMark } from './spawn-protocol.ts';

/**
 * On-disk records of in-flight operations: one file per operation mark, containing the pid. If a spawner is killed
 * together with its daemon, the next one uses them to find the orphans. Otherwise an orphaned start could complete
 * after the new daemon's probe, when the service already runs on another node.
 *
 * Disk errors are logged but not fatal: no agent can run without the spawner, and a restart would hit the same disk.
 * The daemon exits when its own store fails.
 */
export class OperationNotes {
  readonly #folder: string;

  /** Creates the directory if it is missing. */
  constructor(folder: string) {
    this.#folder = folder;
    told('no operation can be noted', () => mkdirSync(folder, { recursive: true, mode: 0o750 }));
  }

  /** Records an operation before it is spawned, since the spawner may be killed before it can write the pid. */
  announced(mark: string): void {
    this.#write(mark, '');
  }

  begun(mark: string, pid: number): void {
    this.#write(mark, String(pid));
  }

  #write(mark: string, text: string): void {
    told(`operation ${mark} is not noted`, () => writeFileSync(join(this.#folder, mark), text));
  }

  ended(mark: string): void {
    told(`the note of operation ${mark} stays`, () => rmSync(join(this.#folder, mark), { force: true }));
  }

  /**
   * Returns the marks of operations whose agent process is still running, and removes the other records: processes left
   * by a finished operation are services. If no pid was recorded, any process with the mark counts as the operation.
   */
  leftRunning(): string[] {
    const all = listProcesses() ?? [];
    const processes = new Map(all.map((entry) => [entry.pid, entry]));
    const marks = told('operations left running are not known', () => readdirSync(this.#folder)) ?? [];
    return marks.filter((mark) => {
      const note = () => readFileSync(join(this.#folder, mark), 'utf8');
      const pid = told(`the note of operation ${mark} is lost`, note) ?? '';
      const entry = pid === '' ? all.find((each) => each.mark === mark) : processes.get(Number(pid));
      const runs =
        entry !== undefined &&
        (entry.mark === mark || entry.mark === prestartMark(mark) || entry.uninterruptible);
      if (!runs) this.ended(mark);
      return runs;
    });
  }
}

/** Runs a file operation. On error, logs a warning and returns undefined. */
function told<T>(loss: string, act: () => T): T | undefined {
  try {
    return act();
  } catch (error) {
    sayTrouble(`${loss}: ${(error as Error).message}`);
    return undefined;
  }
}
