import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { CaseOutput } from '../case-files.ts';

/**
 * The path of Pacemaker's `crm_simulate`, by default Debian's. It is a full path because under npm Holdfast's command
 * of the same name comes first in `PATH`.
 */
export const REFERENCE_SIMULATOR = process.env['HOLDFAST_REFERENCE'] ?? '/usr/sbin/crm_simulate';

/** Returns why the comparison cannot run, or undefined if `REFERENCE_SIMULATOR` is Pacemaker 3.0. */
export function missingReference(): string | undefined {
  let version = 'none';
  try {
    const text = execFileSync(REFERENCE_SIMULATOR, ['--version'], { encoding: 'utf8' });
    version = /Pacemaker (\S+)/.exec(text)?.[1] ?? 'another program';
  } catch {
    // The program is missing or does not start.
  }
  return version.startsWith('3.0.') ? undefined : `needs crm_simulate 3.0, found ${version}`;
}

/** Returns whether a C compiler is available, which `decideAll` requires. */
export function hasCompiler(): boolean {
  return spawnSync('cc', ['--version']).status === 0;
}

/** Runs Pacemaker's `crm_simulate` on CIB documents in a temporary directory. */
export class ReferenceSimulator {
  readonly #folder = mkdtempSync(join(tmpdir(), 'scheduler-fuzz-'));
  #manyRuns: string | undefined;

  /** Returns the output for a CIB, or undefined if Pacemaker rejects it. */
  run(document: string): CaseOutput | undefined {
    const input = join(this.#folder, 'input.xml');
    const graph = join(this.#folder, 'graph.xml');
    writeFileSync(input, document);
    const words = ['-x', input, '-S', '-s', '-G', graph];
    const result = spawnSync(REFERENCE_SIMULATOR, words, {
      env: this.#environment(),
      encoding: 'utf8',
      timeout: 30_000,
    });
    if (result.status !== 0 || !result.stdout.includes('Revised Cluster Status')) return undefined;
    return { ...withoutScores(result.stdout), graph: withoutVersion(readFileSync(graph, 'utf8')) };
  }

  /**
   * Computes the transitions of many CIBs with one start of `crm_simulate`, without scores or execution. The result is
   * undefined for a CIB that produces no output. Requires a C compiler.
   */
  decideAll(documents: readonly string[]): (CaseOutput | undefined)[] {
    const folders = documents.map((document, index) => {
      const folder = join(this.#folder, String(index));
      rmSync(folder, { recursive: true, force: true });
      mkdirSync(folder);
      writeFileSync(join(folder, 'input.xml'), document);
      return folder;
    });
    spawnSync(REFERENCE_SIMULATOR, ['-x', 'input.xml', '-R', '-G', 'graph.xml'], {
      env: { ...this.#environment(), LD_PRELOAD: this.#preloaded(), RUNS: String(documents.length) },
      cwd: this.#folder,
      stdio: 'ignore',
      timeout: 30_000 * documents.length,
    });
    return folders.map((folder) => {
      if (!existsSync(join(folder, 'status'))) return undefined;
      const [summary, graph] = ['output', 'graph.xml'].map((name) =>
        readFileSync(join(folder, name), 'utf8'),
      );
      return { summary: summary ?? '', graph: withoutVersion(graph ?? ''), scores: '' };
    });
  }

  dispose(): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }

  #environment(): NodeJS.ProcessEnv {
    const schemas = join(dirname(REFERENCE_SIMULATOR), '../share/pacemaker');
    const own = { CIB_shadow_dir: this.#folder, PCMK_schema_directory: schemas };
    return { ...process.env, ...own, LC_ALL: 'C', TZ: 'UTC' };
  }

  /** Builds the `LD_PRELOAD` library that lets one start of `crm_simulate` process many CIBs, and returns its path. */
  #preloaded(): string {
    if (this.#manyRuns === undefined) {
      this.#manyRuns = join(this.#folder, 'many-runs.so');
      const source = join(import.meta.dirname, 'many-runs.c');
      execFileSync('cc', ['-O1', '-shared', '-fPIC', '-o', this.#manyRuns, source, '-ldl']);
    }
    return this.#manyRuns;
  }
}

/** Separates the scores from the summary. `crm_simulate -s` prints them between the status and the decisions. */
function withoutScores(text: string): Pick<CaseOutput, 'summary' | 'scores'> {
  const from = text.search(/\n(Allocation|Assignment) Scores:\n/);
  const to = text.indexOf('\nTransition Summary:\n');
  if (from < 0 || to < from) return { summary: text, scores: '' };
  const scores = text.slice(from, to).split('\n').slice(2);
  return {
    summary: text.slice(0, from) + text.slice(to),
    scores: scores.map((line) => line.replace(/^ *\* /, '')).join('\n'),
  };
}

function withoutVersion(graph: string): string {
  return graph.replace(/ crm_feature_set="[^"]*"/g, '');
}
