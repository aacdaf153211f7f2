import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PROGRAMS } from '@holdfast/pacemaker-tools';
import { runPacemakerCommand } from '../../../packages/programs/cli/src/tool/run-pacemaker-command.ts';
import { ProcessRunner } from './process-runner.ts';
import { isNoise, OUR_TOOLS, withoutColours } from './shell-process.ts';
import type { LineResult, LineRunner } from './shell-runner.ts';
import { splitWords } from './split-words.ts';

/** Runs Holdfast's versions of Pacemaker's tools in this process, to avoid starting hundreds of Node processes. */
export class InProcessTools implements LineRunner {
  readonly #directory = mkdtempSync(join(tmpdir(), 'holdfast-own-tools-'));
  readonly #file = join(this.#directory, 'cib.xml');

  /** The fallback for tools that must run as a separate process. */
  readonly #others = new ProcessRunner(OUR_TOOLS, { isExact: true });

  async reset(at: unknown, cib: string): Promise<void> {
    writeFileSync(this.#file, cib);
    await this.#others.reset(at, cib);
  }

  /** Returns false, because a single invocation reports its errors immediately. */
  async isRefusedLater(): Promise<boolean> {
    return false;
  }

  async type(line: string): Promise<LineResult> {
    const [program = '', ...args] = splitWords(line);
    // Commands that name a file need a subprocess, because the path is relative to the working directory.
    if (!PROGRAMS.includes(program) || line.includes('cib.xml')) return this.#others.type(line);
    // Agent queries find the CIB through this environment variable.
    process.env['CIB_file'] = this.#file;
    process.env['CIB_shadow_dir'] = this.#directory;
    const { code, stdout } = await runPacemakerCommand(program, args, { file: this.#file });
    const printed = stdout
      .split('\n')
      .map(withoutColours)
      .filter((each) => each.trim() !== '' && !isNoise(each));
    return { code, printed, isRefused: code !== 0, xml: readFileSync(this.#file, 'utf8') };
  }

  async close(): Promise<void> {
    delete process.env['CIB_file'];
    delete process.env['CIB_shadow_dir'];
    await this.#others.close();
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
