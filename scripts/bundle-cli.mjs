// Bundles the command line: one small file per command with shared parts, so that a command loads what it needs and no
// more, and a manifest that lets oclif find a command without loading any.
import { chmodSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { build } from 'esbuild';
import { lazyBuiltins } from './lazy-builtins.mjs';
import { FIND_NODE } from './node-launcher.mjs';
import { ROOT } from './setup.mjs';

const PACKAGE = join(ROOT, 'packages/cli');
const SOURCES = join(PACKAGE, 'src');
const BUNDLE = join(PACKAGE, 'dist/bundle');
/** Programs that are the command line under another name: the word put before their arguments. */
const LAUNCHERS = { holdfast: '', crm: 'crm', pcs: 'pcs', crm_simulate: 'crm-simulate' };

/** Programs that must start at once are files of their own: shared parts bring along what other commands need. */
const QUICK = ['simulate/quick-crm-simulate.ts', 'tool/quick-tool.ts', 'complete/quick-complete.ts'];
/**
 * The fast path of `status` executes no `import()`. esbuild would still follow those in unused modules, and it cannot
 * remove dead code from any package that they reach.
 */
const withoutDynamicImports = {
  name: 'without-dynamic-imports',
  setup({ onResolve }) {
    onResolve({ filter: /./ }, ({ kind }) => (kind === 'dynamic-import' ? { external: true } : undefined));
  },
};
const quickApart = {
  name: 'quick-apart',
  setup({ onResolve }) {
    onResolve({ filter: /\/quick-[a-z-]+\.ts$/ }, ({ path, importer }) => {
      // Commands are in folders of their own; every other file that asks for one ends beside them.
      const from = importer.startsWith(join(SOURCES, 'commands')) ? dirname(importer) : SOURCES;
      const up = relative(from, SOURCES) || '.';
      return { path: `${up}/${basename(path, '.ts')}.mjs`, external: true };
    });
  },
};

/** Writes packages/cli/dist/bundle and packages/cli/oclif.manifest.json. */
export async function bundleCli() {
  rmSync(BUNDLE, { recursive: true, force: true });
  mkdirSync(BUNDLE, { recursive: true });
  const commands = readdirSync(join(SOURCES, 'commands'), { recursive: true })
    .filter((path) => path.endsWith('.ts'))
    .map((path) => join(SOURCES, 'commands', path));
  const common = {
    absWorkingDir: ROOT,
    outdir: BUNDLE,
    outExtension: { '.js': '.mjs' },
    bundle: true,
    platform: 'node',
    target: 'node24',
    format: 'esm',
    conditions: ['source'],
    minifySyntax: true,
    minifyWhitespace: true,
    sourcemap: true,
    sourcesContent: false,
    legalComments: 'none',
    logLevel: 'warning',
  };
  await build({
    ...common,
    entryPoints: QUICK.map((path) => ({ in: join(SOURCES, path), out: basename(path, '.ts') })),
    plugins: [lazyBuiltins],
  });
  await build({
    ...common,
    entryPoints: [join(SOURCES, 'status/quick-status.ts')],
    plugins: [lazyBuiltins, withoutDynamicImports],
  });
  await build({
    ...common,
    entryPoints: [
      { in: join(SOURCES, 'main.ts'), out: 'holdfast' },
      { in: join(ROOT, 'packages/lab/src/dev-main.ts'), out: 'holdfast-dev' },
      { in: join(SOURCES, 'hooks/unknown-command.ts'), out: 'hooks/unknown-command' },
      ...commands.map((path) => ({ in: path, out: relative(SOURCES, path).replace(/\.ts$/, '') })),
    ],
    chunkNames: 'chunks/[hash]',
    splitting: true,
    // Dependencies written as CommonJS call require() of Node's own modules and look at __dirname.
    banner: {
      js: "const require = process.getBuiltinModule('node:module').createRequire(import.meta.url); const __dirname = import.meta.dirname; const __filename = import.meta.filename;",
    },
    plugins: [lazyBuiltins, quickApart],
  });
  for (const [name, word] of Object.entries(LAUNCHERS)) writeLauncher(name, word);
  writeToolLauncher();
  await writeManifest(commands.length);
}

/** A command without extension, for people and scripts: runs the bundle. */
function writeLauncher(name, word) {
  const called = word === '' ? '' : `export HOLDFAST_CALLED_AS=${word}\n`;
  // Each process that a shell starts costs milliseconds: links are followed only where there is one.
  const here =
    'self=$0\n[ -L "$self" ] && self=$(readlink -f "$self")\n' +
    'case $self in */*) ;; *) self=./$self ;; esac\nhere=${self%/*}\n';
  const text = `#!/bin/sh\n${here}${FIND_NODE}${called}exec "$node" "$here/holdfast.mjs" "$@"\n`;
  writeFileSync(join(BUNDLE, name), text);
  chmodSync(join(BUNDLE, name), 0o755);
}

/**
 * Stands behind links with the names of Pacemaker's programs: the daemon answers most of them, through the scripts that
 * agents call, and the command line the rest.
 */
function writeToolLauncher() {
  const text = `#!/bin/sh
name=\${0##*/}
answered=/var/lib/holdfast/commands/$name
[ -z "\${CIB_file-}\${CIB_shadow-}" ] && [ -x "$answered" ] && exec "$answered" "$@"
self=$(readlink -f "$0")
exec "\${self%/*}/holdfast" tool "$name" "$@"
`;
  writeFileSync(join(BUNDLE, 'cluster-tool'), text);
  chmodSync(join(BUNDLE, 'cluster-tool'), 0o755);
}

/** @param expected number of commands: one that cannot be loaded would only be missing */
async function writeManifest(expected) {
  const { Config, settings } = await import('@oclif/core');
  settings.enableAutoTranspile = false;
  rmSync(join(PACKAGE, 'oclif.manifest.json'), { force: true });
  const config = new Config({ root: PACKAGE, ignoreManifest: true });
  await config.load();
  const manifest = config.plugins.get('@holdfast/cli')?.manifest;
  const found = Object.keys(manifest?.commands ?? {}).length;
  if (found !== expected) throw new Error(`the manifest holds ${found} of ${expected} commands`);
  writeFileSync(join(PACKAGE, 'oclif.manifest.json'), `${JSON.stringify(manifest)}\n`);
}
