import { readFileSync } from 'node:fs';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { LONGEST } from './scripts/test-tiers.mjs';

const manifest = readFileSync(new URL('package.json', import.meta.url), 'utf8');
const pinned: string = JSON.parse(manifest).dependencies.node;
// Under another version some tests hang: their daemons and agents start the Node that runs them.
if (process.versions.node.split('.')[0] !== pinned.split('.')[0]) {
  console.error(
    `The tests run on Node ${pinned}, and this is ${process.versions.node}. ` +
      'Try: npm test -- FOLDER, or node_modules/.bin/node node_modules/vitest/vitest.mjs run FOLDER',
  );
  process.exit(1);
}

/** Begins with the files that take longest: in a fresh checkout vitest knows no times, and would go by their size. */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const place = ({ moduleId }: TestSpecification) => {
      const found = LONGEST.findIndex((path) => moduleId.endsWith(path));
      return found < 0 ? LONGEST.length : found;
    };
    return (await super.sort(files)).sort((one, other) => place(one) - place(other));
  }
}

// Tests import the packages' sources, so that no build is needed before a test run.
// biome-ignore lint/style/noDefaultExport: vitest reads its configuration from the default export.
export default defineConfig({
  resolve: { conditions: ['source'] },
  ssr: { resolve: { conditions: ['source'], externalConditions: ['source'] } },
  test: {
    include: ['packages/*/test/**/*.test.ts', 'test/*/**/*.test.ts', 'resource-agents/test/**/*.test.ts'],
    // Generous: many tests start real processes, and a busy machine makes those slow, not wrong.
    testTimeout: 90_000,
    hookTimeout: 90_000,
    expect: { poll: { timeout: 15_000 } },
    pool: 'forks',
    maxWorkers: 2,
    sequence: { sequencer: LongestFirst },
  },
});
