import { appendFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { writePrivateFile } from '@holdfast/admin';
import { printConfiguration } from '@holdfast/formats';
import type { Configuration } from '@holdfast/model';

export const HISTORY_LINES = 1000;
const HISTORY = 'shell-history';

/** The files of an interactive shell: its history, and a copy of its pending changes that survives any signal. */
export class ShellFiles {
  readonly #warn: (line: string) => void;
  readonly #pendingName = `pending-${new Date().toISOString().replace(/[-:]|\..*/g, '')}-${process.pid}.crm`;
  #hasWarned = false;

  constructor(warn: (line: string) => void) {
    this.#warn = warn;
  }

  /** Returns the history, newest line first, and removes older lines from its file. */
  loadHistory(): string[] {
    const load = (file: string): string[] => {
      const all = existsSync(file) ? readFileSync(file, 'utf8').split('\n').filter(Boolean) : [];
      const kept = all.slice(-HISTORY_LINES);
      if (kept.length < all.length) writePrivateFile(file, `${kept.join('\n')}\n`);
      return kept.reverse();
    };
    return this.#use(HISTORY, load) ?? [];
  }

  addToHistory(line: string): void {
    this.#use(HISTORY, (file) => appendFileSync(file, `${line}\n`, { mode: 0o600 }));
  }

  /** Saves the configuration with the pending changes, or deletes the copy if there are none. */
  savePending(configuration: Configuration | undefined): void {
    this.#use(this.#pendingName, (file) =>
      configuration
        ? writePrivateFile(file, printConfiguration(configuration))
        : rmSync(file, { force: true }),
    );
  }

  /** Returns the copies that shells have left behind. */
  abandoned(): string[] {
    const isAbandoned = (name: string): boolean => {
      const pid = /^pending-\w+-(\d+)\.crm$/.exec(name)?.[1];
      return pid !== undefined && !isOtherProcess(Number(pid));
    };
    const list = (directory: string) =>
      readdirSync(directory)
        .filter(isAbandoned)
        .map((name) => join(directory, name));
    return this.#use('', list) ?? [];
  }

  /** A full or read-only disk must not keep an operator from using the shell. */
  #use<T>(name: string, action: (path: string) => T): T | undefined {
    try {
      // Under sudo, HOME may belong to another user.
      const directory = join(
        process.env.XDG_STATE_HOME || join(userInfo().homedir, '.local/state'),
        'holdfast',
      );
      mkdirSync(directory, { recursive: true, mode: 0o700 });
      return action(join(directory, name));
    } catch (error) {
      if (!this.#hasWarned)
        this.#warn(`warning: cannot save the history and pending changes: ${(error as Error).message}`);
      this.#hasWarned = true;
      return undefined;
    }
  }
}

function isOtherProcess(pid: number): boolean {
  try {
    return pid !== process.pid && process.kill(pid, 0);
  } catch {
    return false;
  }
}
