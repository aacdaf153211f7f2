import { readXml } from '@holdfast/formats';
import { currentOptionName } from '@holdfast/model';
import { CASE_DIRECTORIES, listCases, readInput } from '../case-files.ts';
import { documentOf } from '../fuzz/compare-clusters.ts';
import { generateCluster } from '../fuzz/generate-cluster.ts';
import { featuresIn } from './cib-features.ts';
import { COVERAGE_EXCEPTIONS } from './coverage-exceptions.ts';
import { knownFeatures } from './known-features.ts';

/** The number of generated clusters to examine, starting at seed 1. */
const GENERATED = 2000;

/** How often one input feature of the scheduler is exercised. */
export interface Coverage {
  readonly section: string;
  readonly thing: string;
  /** The number of recorded cases that use the feature. */
  readonly cases: number;
  /** The number of clusters among the first 2000 generated that use the feature. */
  readonly generated: number;
}

/** Counts the uses of every known feature. Returns undefined if a case directory is missing. */
export function measureCoverage(): Coverage[] | undefined {
  const directories = CASE_DIRECTORIES.map(listCases);
  if (directories.includes(undefined)) return undefined;
  const recorded = countFeatures(
    directories.flatMap((list) => list ?? []).map((test) => () => readInput(test)),
  );
  const seeds = Array.from({ length: GENERATED }, (_unused, index) => index + 1);
  const generated = countFeatures(seeds.map((seed) => () => documentOf(generateCluster(seed))));
  return Object.entries(knownFeatures()).flatMap(([section, things]) =>
    things.map((thing) => ({
      section,
      thing,
      cases: recorded.get(thing) ?? 0,
      generated: generated.get(thing) ?? 0,
    })),
  );
}

function countFeatures(documents: readonly (() => string | Uint8Array)[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const read of documents) {
    const things = new Set([...featuresIn(readXml(read()))].map(withCurrentName));
    for (const thing of things) counts.set(thing, (counts.get(thing) ?? 0) + 1);
  }
  return counts;
}

/** Replaces a legacy option name with its current name, so that both are counted together. */
function withCurrentName(thing: string): string {
  return thing.replace(/^option ([^=]+)/, (_all, name: string) => `option ${currentOptionName(name)}`);
}

export function formatCoverage(coverage: readonly Coverage[]): string {
  const sections = [...new Set(coverage.map(({ section }) => section))].map((section) => {
    const rows = coverage
      .filter((each) => each.section === section)
      .map(({ thing, cases, generated }) => {
        const reason = COVERAGE_EXCEPTIONS[thing] ?? '';
        return `| \`${thing}\` | ${cases} | ${generated} | ${reason} |`;
      });
    return `## ${section}\n\n| | cases | generated | why none |\n| --- | --: | --: | --- |\n${rows.join('\n')}\n`;
  });
  const head =
    '# What the cases and the generator exercise\n\n' +
    `Recorded cases, and of the first ${GENERATED} generated clusters those, that have what the scheduler knows, in the ` +
    'words of the CIB.\nWritten by `HOLDFAST_REWRITE=1 vitest run test/conformance/scheduler/exercised`.\n\n';
  return head + sections.join('\n');
}
