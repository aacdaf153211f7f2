import { spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { environment, isNoise, prepareHome, type ShellProgram, withoutColours } from './shell-process.ts';
import type { LineResult, LineRunner } from './shell-runner.ts';
import { splitWords } from './split-words.ts';

const TIMEOUT_MS = 60_000;
/** Matches an error that Pacemaker's tools print without a nonzero exit code. */
const NOT_FOUND = /^Attribute '.*' not found for/;

/** Options for `ProcessRunner`. */
interface CallOptions {
  /** Whether to compare the exit code and ignore stderr. */
  readonly isExact?: boolean;
  /** Whether the program is a system shell, which gets the unsplit line and runs in the fixture directory. */
  readonly isShell?: boolean;
}

/** Starts a program once for each line, passing the line as its arguments. */
export class ProcessRunner implements LineRunner {
  readonly #program: ShellProgram;
  readonly #isExact: boolean;
  readonly #isShell: boolean;
  readonly #directory = mkdtempSync(join(tmpdir(), 'holdfast-called-'));
  readonly #file = join(this.#directory, 'cib.xml');

  constructor(program: ShellProgram, { isExact = false, isShell = false }: CallOptions = {}) {
    this.#program = program;
    this.#isExact = isExact;
    this.#isShell = isShell;
    mkdirSync(join(this.#directory, 'home'));
    prepareHome(join(this.#directory, 'home'));
  }

  async reset(_: unknown, cib: string): Promise<void> {
    writeFileSync(this.#file, cib);
  }

  /** Returns false, because a single invocation reports its errors immediately. */
  async isRefusedLater(): Promise<boolean> {
    return false;
  }

  async type(line: string): Promise<LineResult> {
    const { command, args } = this.#program;
    const home = join(this.#directory, 'home');
    const child = spawn(command, [...args, ...(this.#isShell ? [line] : splitWords(line))], {
      env: environment({ file: this.#file, home }),
      cwd: this.#isShell ? home : this.#directory,
      stdio: ['ignore', 'pipe', 'pipe'],
      timeout: TIMEOUT_MS,
      killSignal: 'SIGKILL',
    });
    let printed = '';
    const streams = this.#isExact ? [child.stdout] : [child.stdout, child.stderr];
    for (const stream of streams)
      stream.setEncoding('utf8').on('data', (text: string) => {
        printed += text;
      });
    child.stderr.resume();
    const code = await new Promise<number | null>((resolve, reject) => {
      child.once('error', reject);
      child.once('close', resolve);
    });
    if (code === null) throw new Error(`no answer of ${args.at(-1) ?? command} to: ${line}\n${printed}`);
    if (printed.includes('Traceback')) throw new Error(printed);
    const lines = printed.split('\n').map(withoutColours);
    return {
      ...(this.#isExact ? { code } : {}),
      printed: lines.filter((each) => each.trim() !== '' && !isNoise(each)),
      isRefused: code !== 0 || lines.some((each) => NOT_FOUND.test(each)),
      xml: readFileSync(this.#file, 'utf8'),
    };
  }

  async close(): Promise<void> {
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
