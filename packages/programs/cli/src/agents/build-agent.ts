import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { parseAgentMetadata } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';

interface Bundler {
  buildSync(options: Readonly<Record<string, unknown>>): unknown;
}

const METADATA_TIMEOUT_MS = 20_000;
/** Defines `require` and related globals, which bundled CommonJS dependencies need to load Node's modules. */
const BANNER =
  "const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);" +
  ' const __dirname = import.meta.dirname; const __filename = import.meta.filename;';

/**
 * Bundles an agent written with the SDK into one executable, which runs under any OCF resource manager on a host with
 * Node. Returns its path. @throws HoldfastError USAGE if the agent cannot be built
 */
export function buildAgent(entry: string, out: string | undefined): string {
  const source = resolve(entry);
  if (!existsSync(source)) throw new HoldfastError('USAGE', { problem: `${entry} does not exist` });
  const directory = join(dirname(source), 'dist');
  const bundle = join(directory, 'agent.mjs');
  mkdirSync(directory, { recursive: true });
  try {
    bundlerOf(source).buildSync({
      entryPoints: [source],
      outfile: bundle,
      bundle: true,
      platform: 'node',
      target: 'node26',
      format: 'esm',
      minify: true,
      keepNames: true,
      legalComments: 'none',
      logLevel: 'error',
      banner: { js: BANNER },
    });
    const metadata = metadataOf(bundle);
    const read = parseAgentMetadata(metadata);
    if (!read.ok) throw new HoldfastError('USAGE', { problem: `invalid agent metadata: ${read.problem}` });
    const file = resolve(out ?? join(directory, read.metadata.name));
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, programText(metadata, readFileSync(bundle, 'utf8')));
    chmodSync(file, 0o755);
    return file;
  } finally {
    rmSync(bundle, { force: true });
  }
}

/** Loads esbuild from the agent's project, because esbuild is a platform-specific binary. */
function bundlerOf(source: string): Bundler {
  try {
    return createRequire(source)('esbuild') as Bundler;
  } catch {
    throw new HoldfastError('USAGE', {
      problem:
        'esbuild is not installed in this project: run npm install, or npm install --save-dev esbuild ' +
        'if package.json does not list it',
    });
  }
}

function metadataOf(bundle: string): string {
  try {
    return execFileSync(process.execPath, ['--no-warnings', bundle, 'meta-data'], {
      encoding: 'utf8',
      timeout: METADATA_TIMEOUT_MS,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
  } catch {
    throw new HoldfastError('USAGE', {
      problem: 'the meta-data action of the agent failed: check that it calls runAgent()',
    });
  }
}

/**
 * Builds a polyglot script: Node treats the shell preamble as a comment. The preamble prints the metadata without
 * starting Node, because resource managers request it often.
 */
function programText(metadata: string, code: string): string {
  return `#!/bin/sh
':' /*
if [ "$1" = meta-data ]; then cat <<'END-OF-META-DATA'
${metadata.trimEnd().replaceAll('*/', '*&#47;')}
END-OF-META-DATA
exit 0; fi
# Prefer the Node.js of the resource manager, then any other.
for node in "$HOLDFAST_NODE_BINARY" node /usr/lib/holdfast/node_modules/node/bin/node; do
  [ -n "$node" ] && command -v "$node" >/dev/null && exec "$node" --no-warnings --max-semi-space-size=1 "$0" "$@"
done
echo "ocf-exit-reason:Node.js is not installed on this node" >&2
exit 5
*/;
${code}`;
}
