// Bundles the CLI as one small file per command plus shared chunks, so that a command loads only the code it needs.
// Also writes the manifest with which oclif finds a command without loading any.
import { chmodSync, copyFileSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { build } from 'esbuild';
import { lazyBuiltins } from './lazy-builtins.mjs';
import { FIND_NODE } from './node-launcher.mjs';
import { ROOT } from './setup.mjs';

const PACKAGE = join(ROOT, 'packages/programs/cli');
const SOURCES = join(PACKAGE, 'src');
/** The package as it is installed. oclif reads its settings from the package.json above the bundle. */
const INSTALLED = join(ROOT, 'packages/cli');
const BUNDLE = join(INSTALLED, 'dist/bundle');
/** The CLI's launcher scripts, each with the command that is prepended to its arguments. */
const LAUNCHERS = { holdfast: '', crm: 'crm', pcs: 'pcs', crm_simulate: 'crm-simulate' };

/** Fast-path entry points are bundled separately, because shared chunks pull in other commands' code. */
const QUICK = ['simulate/quick-crm-simulate.ts', 'tool/quick-tool.ts', 'complete/quick-complete.ts'];
/**
 * The fast path of `status` executes no `import()`. esbuild would still follow those in unused modules, and it cannot
 * remove dead code from any package that they reach.
 * @type {import('esbuild').Plugin}
 */
const withoutDynamicImports = {
  name: 'without-dynamic-imports',
  setup({ onResolve }) {
    onResolve({ filter: /./ }, ({ kind }) => (kind === 'dynamic-import' ? { external: true } : undefined));
  },
};
/** @type {import('esbuild').Plugin} */
const externalQuickEntries = {
  name: 'quick-apart',
  setup({ onResolve }) {
    onResolve({ filter: /\/quick-[a-z-]+\.ts$/ }, ({ path, importer }) => {
      // Command bundles keep their subdirectories. All other importers end up next to the fast-path bundles.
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
  copyFileSync(join(PACKAGE, 'package.json'), join(INSTALLED, 'package.json'));
  const commands = readdirSync(join(SOURCES, 'commands'), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts'))
    .map((path) => join(SOURCES, 'commands', path));
  /** @type {import('esbuild').BuildOptions} */
  const common = {
    absWorkingDir: ROOT,
    outdir: BUNDLE,
    outExtension: { '.js': '.mjs' },
    bundle: true,
    platform: 'node',
    target: 'node26',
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
      { in: join(ROOT, 'packages/programs/lab/src/dev-main.ts'), out: 'holdfast-dev' },
      { in: join(SOURCES, 'hooks/unknown-command.ts'), out: 'hooks/unknown-command' },
      { in: join(SOURCES, 'help/holdfast-help.ts'), out: 'help/holdfast-help' },
      ...commands.map((path) => ({ in: path, out: relative(SOURCES, path).replace(/\.ts$/, '') })),
    ],
    chunkNames: 'chunks/[hash]',
    splitting: true,
    // CommonJS dependencies call `require()` for built-in modules and read `__dirname`.
    banner: {
      js: "const require = process.getBuiltinModule('node:module').createRequire(import.meta.url); const __dirname = import.meta.dirname; const __filename = import.meta.filename;",
    },
    plugins: [lazyBuiltins, externalQuickEntries],
  });
  for (const [name, word] of Object.entries(LAUNCHERS)) writeLauncher(name, word);
  writeToolLauncher();
  await writeManifest(commands.length);
}

/**
 * Writes a shell script without a file extension that runs the bundle.
 * @param {string} name
 * @param {string} word
 */
function writeLauncher(name, word) {
  const called = word === '' ? '' : `export HOLDFAST_CALLED_AS=${word}\n`;
  // Each subprocess costs milliseconds, so `readlink` runs only if the script is called through a symlink.
  const here =
    'self=$0\n[ -L "$self" ] && self=$(readlink -f "$self")\n' +
    'case $self in */*) ;; *) self=./$self ;; esac\nhere=${self%/*}\n';
  const text = `#!/bin/sh\n${here}${FIND_NODE}${called}exec "$node" "$here/holdfast.mjs" "$@"\n`;
  writeFileSync(join(BUNDLE, name), text);
  chmodSync(join(BUNDLE, name), 0o755);
}

/**
 * Writes the script behind the symlinks named after Pacemaker's tools. It passes most calls to the daemon, through the
 * same scripts that agents use, and the rest to the CLI.
 */
function writeToolLauncher() {
  const text = `#!/bin/sh
name=\${0##*/}
answered=/var/lib/holdfast/commands/$name
[ -z "\${CIB_file-}\${CIB_shadow-}" ] && [ -r "\${answered%/*}" ] && [ -x "$answered" ] && exec "$answered" "$@"
self=$(readlink -f "$0")
exec "\${self%/*}/holdfast" tool "$name" "$@"
`;
  writeFileSync(join(BUNDLE, 'cluster-tool'), text);
  chmodSync(join(BUNDLE, 'cluster-tool'), 0o755);
}

/**
 * Writes the oclif manifest. Checks the command count, since oclif omits commands that fail to load.
 * @param {number} expected
 */
async function writeManifest(expected) {
  const { Config, settings } = await import('@oclif/core');
  settings.enableAutoTranspile = false;
  rmSync(join(INSTALLED, 'oclif.manifest.json'), { force: true });
  const config = new Config({ root: INSTALLED, ignoreManifest: true });
  await config.load();
  // The class of a plugin declares its manifest, but the interface that `plugins` returns does not.
  const plugin = /** @type {import('@oclif/core').Plugin | undefined} */ (
    config.plugins.get('@holdfast/cli')
  );
  const manifest = plugin?.manifest;
  const found = Object.keys(manifest?.commands ?? {}).length;
  if (found !== expected) throw new Error(`the manifest contains only ${found} of ${expected} commands`);
  writeFileSync(join(INSTALLED, 'oclif.manifest.json'), `${JSON.stringify(manifest)}\n`);
}
