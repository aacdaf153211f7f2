import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { CaseOutput } from '../case-files.ts';

/**
 * The path of Pacemaker's `crm_simulate`, by default Debian's. It is a full path because under npm Holdfast's command
 * of the same name comes first in `PATH`.
 */
export const CRM_SIMULATE = process.env['HOLDFAST_REFERENCE'] ?? '/usr/sbin/crm_simulate';

/** Returns why the comparison cannot run, or undefined if `CRM_SIMULATE` is Pacemaker 3.0. */
export function missingPacemaker(): string | undefined {
  let version = 'none';
  try {
    const text = execFileSync(CRM_SIMULATE, ['--version'], { encoding: 'utf8' });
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
export class PacemakerSimulator {
  readonly #directory = mkdtempSync(join(tmpdir(), 'scheduler-fuzz-'));
  #manyRuns: string | undefined;

  /** Returns the output for a CIB, or undefined if Pacemaker rejects it. */
  run(document: string): CaseOutput | undefined {
    const input = join(this.#directory, 'input.xml');
    const graph = join(this.#directory, 'graph.xml');
    writeFileSync(input, document);
    const args = ['-x', input, '-S', '-s', '-G', graph];
    const result = spawnSync(CRM_SIMULATE, args, {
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
    const directories = documents.map((document, index) => {
      const directory = join(this.#directory, String(index));
      rmSync(directory, { recursive: true, force: true });
      mkdirSync(directory);
      writeFileSync(join(directory, 'input.xml'), document);
      return directory;
    });
    spawnSync(CRM_SIMULATE, ['-x', 'input.xml', '-R', '-G', 'graph.xml'], {
      env: { ...this.#environment(), LD_PRELOAD: this.#preloaded(), RUNS: String(documents.length) },
      cwd: this.#directory,
      stdio: 'ignore',
      timeout: 30_000 * documents.length,
    });
    return directories.map((directory) => {
      if (!existsSync(join(directory, 'status'))) return undefined;
      const [summary, graph] = ['output', 'graph.xml'].map((name) =>
        readFileSync(join(directory, name), 'utf8'),
      );
      return { summary: summary ?? '', graph: withoutVersion(graph ?? ''), scores: '' };
    });
  }

  dispose(): void {
    rmSync(this.#directory, { recursive: true, force: true });
  }

  #environment(): NodeJS.ProcessEnv {
    const schemas = join(dirname(CRM_SIMULATE), '../share/pacemaker');
    const own = { CIB_shadow_dir: this.#directory, PCMK_schema_directory: schemas };
    return { ...process.env, ...own, LC_ALL: 'C', TZ: 'UTC' };
  }

  /** Builds the `LD_PRELOAD` library that lets one start of `crm_simulate` process many CIBs, and returns its path. */
  #preloaded(): string {
    if (this.#manyRuns === undefined) {
      this.#manyRuns = join(this.#directory, 'many-runs.so');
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
