// Bundles each program into one file, for fast startup and few open files. Runs on the pinned Node.js.
import { chmodSync, cpSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { build } from 'esbuild';
import { V8_FLAGS } from '../packages/programs/daemon/src/lifecycle/v8-flags.ts';
import { buildAgents } from '../resource-agents/build.mjs';
import { bundleCli } from './bundle-cli.mjs';
import { bundleDashboard } from './bundle-dashboard.mjs';
import { CACHED_BUNDLE_OPTIONS, sourceOf, writeCachedProgram } from './code-cache.mjs';
import { lazyBuiltins } from './lazy-builtins.mjs';
import { FIND_NODE, REQUIRE_EXECUTABLE_MEMORY } from './node-launcher.mjs';
import { ROOT } from './setup.mjs';

/** The bundles to build, each with its entry point. `cacheFlags` are the V8 flags in force when a cached one loads. */
const PROGRAMS = [
  {
    file: 'packages/daemon/dist/bundle/holdfastd.mjs',
    entry: 'packages/programs/daemon/src/main.ts',
    command: true,
    cacheFlags: [],
  },
  {
    file: 'packages/daemon/dist/bundle/policy-worker.mjs',
    entry: 'packages/programs/daemon/src/policy/policy-worker.ts',
    cacheFlags: V8_FLAGS,
  },
  {
    file: 'packages/daemon/dist/bundle/access-worker.mjs',
    entry: 'packages/programs/daemon/src/access/access-worker.ts',
  },
  {
    file: 'packages/daemon/dist/bundle/check-worker.mjs',
    entry: 'packages/programs/daemon/src/changes/check-worker.ts',
    cacheFlags: V8_FLAGS,
  },
  { file: 'packages/daemon/dist/bundle/alert.mjs', entry: 'packages/monitoring/alerts/src/program/main.ts' },
  {
    file: 'packages/daemon/dist/bundle/spawner.mjs',
    entry: 'packages/adapters/executor/src/spawner/spawner-main.ts',
  },
];

const built = PROGRAMS.filter(({ entry }) => existsSync(join(ROOT, entry)));
for (const directory of new Set(PROGRAMS.map(({ file }) => dirname(join(ROOT, file))))) {
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
}
await Promise.all(
  built.map(({ file, entry, cacheFlags }) =>
    build({
      absWorkingDir: ROOT,
      entryPoints: [entry],
      outfile: file,
      bundle: true,
      platform: 'node',
      target: 'node26',
      format: 'esm',
      conditions: ['source'],
      sourcemap: true,
      sourcesContent: false,
      minifySyntax: true,
      legalComments: 'none',
      // These packages are native or load their own files by path, so they cannot be bundled.
      external: ['level', 'classic-level', 'pino', 'koffi', 'xpath'],
      // CommonJS dependencies call `require()` for built-in modules.
      banner: {
        js: "import { createRequire as __createRequire } from 'node:module'; const require = __createRequire(import.meta.url);",
      },
      plugins: [lazyBuiltins],
      logLevel: 'warning',
      ...(cacheFlags ? { ...CACHED_BUNDLE_OPTIONS, outfile: sourceOf(file) } : {}),
    }),
  ),
);
for (const name of ['client.sh', 'dlm_tool.sh'])
  cpSync(
    join(ROOT, 'packages/programs/daemon/src/agent-commands', name),
    join(ROOT, 'packages/daemon/dist/bundle', name),
  );
cpSync(join(ROOT, 'packages/programs/daemon/systemd'), join(ROOT, 'packages/daemon/systemd'), {
  recursive: true,
});
await bundleCli();
await bundleDashboard();
for (const { file, command, cacheFlags } of built) {
  if (cacheFlags) writeCachedProgram(join(ROOT, file), cacheFlags);
  if (command) writeLauncher(join(ROOT, file));
}

await buildAgents();

/**
 * Writes the shell script that starts the daemon. It limits malloc to two arenas to save memory. It enlarges the libuv
 * thread pool, of which DNS may block half, and hung disks one thread for each part that uses files. It trusts the
 * system CAs for self-hosted object stores; older Node.js versions ignore that variable.
 * @param {string} bundle
 */
function writeLauncher(bundle) {
  const launcher = bundle.replace(/\.mjs$/, '');
  const file = launcher.split('/').pop();
  const text = `#!/bin/sh
here=$(dirname "$(readlink -f "$0")")
# A package keeps a copy of its files that an upgrade does not delete.
kept=\${here%/packages/*}.kept/packages/daemon/dist/bundle
case $here in */usr/lib/holdfast/*) [ ! -d "$kept" ] || here=$kept ;; esac
export MALLOC_ARENA_MAX="\${MALLOC_ARENA_MAX:-2}"
export UV_THREADPOOL_SIZE="\${UV_THREADPOOL_SIZE:-16}"
export NODE_USE_SYSTEM_CA="\${NODE_USE_SYSTEM_CA:-1}"
${FIND_NODE}${REQUIRE_EXECUTABLE_MEMORY}exec "$node" "$here/${file}.mjs" "$@"
`;
  writeFileSync(launcher, text);
  chmodSync(launcher, 0o755);
}
