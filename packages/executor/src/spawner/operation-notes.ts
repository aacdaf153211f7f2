import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { listProcesses } from './marked-processes.ts';
import { sayTrouble } from './say-trouble.ts';
import { prestartMark } from './spawn-protocol.ts';

/**
 * Notes on disk of the operations in flight: one file per mark, with the process id. A spawner that is killed with its
 * daemon ends nothing; the next one finds here what it left behind. A start that went on unseen could end after the
 * probe of the new daemon, when the service has been given to another member.
 *
 * Trouble of the disk is told and ends nothing here: without this process no agent runs, and it would come back to the
 * same disk. The daemon's own store will end the daemon.
 */
export class OperationNotes {
  readonly #folder: string;

  /** Makes the folder if it is missing. */
  constructor(folder: string) {
    this.#folder = folder;
    told('no operation can be noted', () => mkdirSync(folder, { recursive: true, mode: 0o750 }));
  }

  /** Before the process is made: a spawner may be killed before it can tell which one that is. */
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
   * Marks of operations whose own process still runs. Notes of the others are removed: what an ended operation has left
   * running is a service. Where nobody could note the process, all that carries the mark counts as the operation.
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

/** Does something on the disk. Gives undefined, and says so, when the disk refuses. */
function told<T>(loss: string, act: () => T): T | undefined {
  try {
    return act();
  } catch (error) {
    sayTrouble(`${loss}: ${(error as Error).message}`);
    return undefined;
  }
}
