// Runs the workload on a tree of files from git, in a temporary directory.
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { ROOT } from '../../harness/paths.ts';
import { Coverage, type TraceRecord, type UnitTrace } from './record.ts';

const OWN = 'test/simulation/traces';
const INPUTS = ['packages', 'test', 'examples'];
/** The files that decide what a record contains. They are the same for both trees. */
const RECORDER = ['hooks.ts', 'record.ts', 'recorder.ts', 'simulations.ts', 'vitest.config.ts'];

export interface Workload {
  /** The number of seeds of each campaign. */
  readonly seeds: number;
  readonly table: 'sample' | 'whole';
  /** Parts of the paths of the files to run; empty for all. */
  readonly files: readonly string[];
  readonly workers: number;
}

export function git(words: readonly string[], env: NodeJS.ProcessEnv = {}): string {
  const options = {
    cwd: ROOT,
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
    env: { ...process.env, ...env },
  } as const;
  return execFileSync('git', words, options);
}

/** Returns the id of a tree with the files of the checkout as they are, after `edit` has changed git's index. */
export function workingTree(edit: (env: NodeJS.ProcessEnv) => void = () => undefined): string {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-index-'));
  const env = { GIT_INDEX_FILE: join(directory, 'index') };
  try {
    git(['read-tree', 'HEAD'], env);
    git(['add', '--all'], env);
    edit(env);
    return git(['write-tree'], env).trim();
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** Returns the record of a tree. It is kept, so that a series of commits costs one run each. */
export function recordOf(tree: string, workload: Workload): TraceRecord {
  const listed = git(['ls-tree', '-r', tree, ...INPUTS]).split('\n');
  const inputs = listed.filter((line) => !line.includes(OWN) && !line.endsWith('.md'));
  const recorder = RECORDER.map((name) => readFileSync(join(ROOT, OWN, name), 'utf8'));
  const lock = readFileSync(join(ROOT, 'package-lock.json'), 'utf8').replace(/.*@holdfast.*/g, '');
  const key = createHash('sha256').update(
    JSON.stringify([inputs, recorder, lock, { ...workload, workers: 0 }]),
  );
  const kept = join(ROOT, '.holdfast/traces', `${key.digest('hex').slice(0, 20)}.json`);
  if (existsSync(kept)) return JSON.parse(readFileSync(kept, 'utf8'));
  const record = inCheckout(tree, (directory) => {
    runWorkload(directory, workload, workload.files);
    const read = (ending: string) =>
      globSync(join(directory, `*.${ending}`)).map((path) => readFileSync(path, 'utf8'));
    const coverage = new Coverage();
    for (const text of read('reached')) coverage.addRanges(JSON.parse(text));
    const lines = read('units').flatMap((text) => text.trimEnd().split('\n'));
    return { units: lines.map((line): UnitTrace => JSON.parse(line)), reached: coverage.toRanges() };
  });
  mkdirSync(dirname(kept), { recursive: true });
  writeFileSync(kept, JSON.stringify(record));
  return record;
}

/** Runs one unit again, and returns its outputs, one in each line. */
export function stepsOf(tree: string, workload: Workload, { file, name }: UnitTrace): string[] {
  return inCheckout(tree, (directory) => {
    // The tests of a scenario file may depend on each other. Seeds and cells do not, and take much longer.
    const alone = file.startsWith(OWN) ? [`--testNamePattern=^${name.replace(/[^\w ]/g, '.')}$`] : [];
    runWorkload(directory, workload, [file, ...alone], { HOLDFAST_TRACE_STEPS: name });
    return readFileSync(join(directory, 'steps'), 'utf8').split('\n');
  });
}

function inCheckout<Result>(tree: string, work: (directory: string) => Result): Result {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-traces-'));
  try {
    git(['archive', `--output=${directory}/tree.tar`, tree]);
    execFileSync('tar', ['-xf', 'tree.tar'], { cwd: directory });
    for (const name of RECORDER) cpSync(join(ROOT, OWN, name), join(directory, OWN, name));
    const modules = join(directory, 'node_modules');
    mkdirSync(join(modules, '@holdfast'), { recursive: true });
    for (const name of readdirSync(join(ROOT, 'node_modules')))
      if (name !== '@holdfast' && !name.startsWith('.'))
        symlinkSync(join(ROOT, 'node_modules', name), join(modules, name));
    for (const manifest of globSync(join(directory, 'packages/*/*/package.json')))
      symlinkSync(dirname(manifest), join(modules, JSON.parse(readFileSync(manifest, 'utf8')).name));
    return work(directory);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

function runWorkload(directory: string, workload: Workload, filters: readonly string[], env = {}): void {
  const report = join(directory, 'report.json');
  const words = [
    join(ROOT, 'node_modules/vitest/vitest.mjs'),
    'run',
    `--config=${OWN}/vitest.config.ts`,
    `--maxWorkers=${workload.workers}`,
    '--reporter=dot',
    '--reporter=json',
    `--outputFile.json=${report}`,
  ];
  // The variables of the soak tier would change the seeds and the sizes of the scenarios.
  const inherited = Object.entries(process.env).filter(([name]) => !/^(HOLDFAST_|VITEST)/.test(name));
  const { status } = spawnSync(process.execPath, [...words, ...filters], {
    cwd: directory,
    stdio: ['ignore', 2, 2],
    env: {
      ...Object.fromEntries(inherited),
      ...env,
      HOLDFAST_TRACE_DIRECTORY: directory,
      HOLDFAST_TRACE_SEEDS: `${workload.seeds}`,
      HOLDFAST_TRACE_TABLE: workload.table,
    },
  });
  // A test that fails is part of the record. A file that does not load would be missing from it.
  const files: { message: string }[] = existsSync(report)
    ? JSON.parse(readFileSync(report, 'utf8')).testResults
    : [];
  if (files.length === 0 || files.some(({ message }) => message !== ''))
    throw new Error(`the workload did not run whole: vitest exited with ${status}`);
}
