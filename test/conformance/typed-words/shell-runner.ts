import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isRefused } from './is-refused.ts';
import { prepareHome, type ShellLevel, ShellProcess, type ShellProgram } from './shell-process.ts';

export interface LineResult {
  readonly printed: readonly string[];
  readonly isRefused: boolean;
  /** The exit code, if a process was started for this line. */
  readonly code?: number;
  /** The uncommitted configuration after a line at the `configure` level, otherwise the CIB file. */
  readonly xml: string;
}

/** Runs input lines in sequence. Each line sees the changes of the earlier ones. */
export interface LineRunner {
  /** Restores the initial CIB and goes to the level `at`. */
  reset(at: ShellLevel, cib: string): Promise<void>;
  /** Runs the next line. @throws Error if the program does not respond */
  type(line: string): Promise<LineResult>;
  /** Returns whether the resulting configuration fails verification and so could not be committed. */
  isRefusedLater(): Promise<boolean>;
  /** Stops any running process and removes the temporary files. */
  close(): Promise<void>;
}

/** Runs lines in one interactive shell, either crmsh or Holdfast's, in a temporary directory. */
export class ShellRunner implements LineRunner {
  readonly #program: ShellProgram;
  readonly #directory = mkdtempSync(join(tmpdir(), 'holdfast-typed-'));
  readonly #file = join(this.#directory, 'cib.xml');
  readonly #home = join(this.#directory, 'home');
  #shell: ShellProcess | undefined;
  #at: ShellLevel = 'root';

  constructor(program: ShellProgram) {
    this.#program = program;
    mkdirSync(this.#home);
    prepareHome(this.#home);
  }

  async reset(at: ShellLevel, cib: string): Promise<void> {
    writeFileSync(this.#file, cib);
    if (!this.#shell) {
      this.#shell = new ShellProcess(this.#program, { file: this.#file, home: this.#home });
      this.#at = 'root';
    }
    // Both shells cache the CIB and commit pending changes on leaving the level, so a refresh is needed first.
    await this.#shell.type(this.#at === 'root' ? 'configure refresh' : 'refresh', this.#at);
    if (this.#at !== at) await this.#shell.type(at === 'root' ? 'up' : 'configure', at);
    this.#at = at;
  }

  async isRefusedLater(): Promise<boolean> {
    if (!this.#shell) return false;
    return isRefused(await this.#shell.type(this.#at === 'root' ? 'configure verify' : 'verify', this.#at));
  }

  /** Runs a line, and kills the shell if it does not respond. */
  async type(line: string): Promise<LineResult> {
    const shell = this.#shell;
    if (!shell) throw new Error('reset first');
    try {
      const printed = await shell.type(line, this.#at);
      const isDraft = this.#at === 'configure';
      const xml = isDraft
        ? (await shell.type('show xml', this.#at)).join('\n')
        : readFileSync(this.#file, 'utf8');
      return { printed, isRefused: isRefused(printed), xml };
    } catch (error) {
      await this.#closeShell();
      throw error;
    }
  }

  async #closeShell(): Promise<void> {
    await this.#shell?.close();
    this.#shell = undefined;
  }

  async close(): Promise<void> {
    await this.#closeShell();
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
