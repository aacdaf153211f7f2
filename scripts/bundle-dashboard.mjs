// Bundles the dashboard's browser code and the server that serves it from memory.
import { copyFileSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { lazyBuiltins } from './lazy-builtins.mjs';
import { renderManualPage } from './manual-page.mjs';
import { ROOT } from './setup.mjs';

const SOURCES = join(ROOT, 'packages/programs/dashboard/src');
const BUNDLE = join(ROOT, 'packages/dashboard/dist/bundle');

/** Writes packages/dashboard/dist/bundle. */
export async function bundleDashboard() {
  rmSync(BUNDLE, { recursive: true, force: true });
  mkdirSync(join(BUNDLE, 'page'), { recursive: true });
  /** @type {import('esbuild').BuildOptions} */
  const common = {
    absWorkingDir: ROOT,
    bundle: true,
    conditions: ['source'],
    minify: true,
    legalComments: 'none',
    logLevel: 'warning',
  };
  await Promise.all([
    build({
      ...common,
      entryPoints: { page: join(SOURCES, 'page/page.tsx'), style: join(SOURCES, 'page/page.css') },
      outdir: join(BUNDLE, 'page'),
      platform: 'browser',
      format: 'esm',
      target: 'es2023',
      charset: 'utf8',
      // Calls of `h` are shorter than those of the automatic runtime, which the package's tsconfig.json would select.
      tsconfigRaw: { compilerOptions: { jsx: 'react', jsxFactory: 'h', jsxFragmentFactory: 'Fragment' } },
      inject: ['preact'],
    }),
    build({
      ...common,
      entryPoints: {
        dashboard: join(SOURCES, 'server/main.ts'),
        network: join(SOURCES, 'server/network-main.ts'),
        tasks: join(SOURCES, 'tasks/main.ts'),
      },
      outdir: BUNDLE,
      outExtension: { '.js': '.mjs' },
      platform: 'node',
      target: 'node26',
      format: 'esm',
      plugins: [lazyBuiltins],
    }),
  ]);
  for (const file of ['page.html', 'icon.svg'])
    copyFileSync(join(SOURCES, 'page', file), join(BUNDLE, 'page', file));
  // The server has its own copy of the runbooks, because many hosts are set up not to install documentation.
  const pages = globSync(['runbooks/*.md', 'troubleshooting.md'], { cwd: join(ROOT, 'docs') });
  mkdirSync(join(BUNDLE, 'manual/runbooks'), { recursive: true });
  for (const page of pages) {
    const html = renderManualPage(readFileSync(join(ROOT, 'docs', page), 'utf8'), page, pages);
    writeFileSync(join(BUNDLE, 'manual', `${page}.html`), html);
  }
}
