import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { defineConfig } from 'vitest/config';

const root = join(import.meta.dirname, '../../..');

/** Returns true if a test file uses the in-memory cluster, itself or through a fixture. */
function runsNodes(path: string): boolean {
  const text = existsSync(path) && !path.includes('/src/') ? readFileSync(path, 'utf8') : '';
  const fixtures = [...text.matchAll(/from '(\..*\.ts)'/g)].map(([, name = '']) => join(dirname(path), name));
  // A mock would outlast its file, because the files share their processes.
  if (/^vi\.mock\(/m.test(text)) return false;
  return text.includes('@holdfast/in-memory-cluster') || fixtures.some(runsNodes);
}

const scenarios = globSync('packages/core/*/test/**/*.test.ts', { cwd: root });

// biome-ignore lint/style/noDefaultExport: vitest reads its configuration from the default export.
export default defineConfig({
  root,
  resolve: { conditions: ['source'] },
  ssr: { resolve: { conditions: ['source'], externalConditions: ['source'] } },
  test: {
    include: [
      'test/simulation/traces/simulations.ts',
      ...scenarios.filter((path) => runsNodes(join(root, path))),
    ],
    setupFiles: ['test/simulation/traces/hooks.ts'],
    execArgv: ['--conditions=source'],
    // Node's own removal of types keeps the offsets, to which the coverage refers.
    server: { deps: { external: [/\/packages\/[^/]+\/[^/]+\/src\//, /\/traces\/record(er)?\.ts$/] } },
    tags: ['system', 'soak', 'scalable', 'slow', 'exclusive', 'recorded'].map((name) => ({ name })),
    isolate: false,
    cache: false,
    testTimeout: 3_600_000,
    hookTimeout: 3_600_000,
  },
});
