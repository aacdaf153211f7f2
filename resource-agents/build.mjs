// Bundles each agent into one file, so that it starts fast, and writes a launcher script that any OCF cluster manager
// can run. Layout of dist/:
//   ocf/holdfast/NAME   resource agent launchers, for the executor's search path or OCF_ROOT/resource.d
//   fence/NAME          fence agent launchers
//   lib/NAME.mjs        the code
//   lib/NAME.xml        its meta-data, printed without starting Node
// An agent's quick.sh is inlined into its launcher. It completes actions that do not need Node, or sets `behind` to 1
// to run an action in the background.
import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const HERE = dirname(fileURLToPath(import.meta.url));
const ROOT = dirname(HERE);
const OCF = join(HERE, 'ocf');
const FENCE = join(HERE, 'fence');
const NODE_FLAGS = '--no-warnings';
/** Only a resident process gets a small heap, because any V8 flag makes Node compile its own modules again. */
const RESIDENT_FLAGS = `--max-semi-space-size=1 ${NODE_FLAGS}`;
/** See `STARTUP_SIGNS` in the package `model`. */
const ANNOUNCE_LOADING = `[ "$HOLDFAST_LAUNCHER" != "$0" ] || { HOLDFAST_LAUNCHER=$$; printf '\\002' >&2; }\n`;

/** Builds all agents, replacing the contents of `dist`. */
export async function buildAgents(dist = join(HERE, 'dist')) {
  for (const directory of ['ocf', 'fence', 'lib'])
    rmSync(join(dist, directory), { recursive: true, force: true });
  const agents = [
    ...readdirSync(OCF).map((name) => ({ name, folder: join(OCF, name), kind: 'ocf' })),
    ...readdirSync(FENCE).map((name) => ({
      // By convention, fence agents are named fence_NAME.
      name: name.replace('-', '_'),
      folder: join(FENCE, name),
      kind: 'fence',
    })),
  ];
  const programs = agents.map(({ name, folder }) => ({ in: join(folder, 'main.ts'), out: name }));
  programs.push({ in: join(OCF, 'endpoint/forwarder.ts'), out: 'endpoint-forwarder' });
  programs.push({ in: join(OCF, 'pool/keeper.ts'), out: 'pool-keeper' });
  for (const name of ['dlm', 'tracker', 'track-script'])
    programs.push({ in: join(OCF, name, `${name}-keeper.ts`), out: `${name}-keeper` });
  await build({
    absWorkingDir: ROOT,
    entryPoints: programs,
    outdir: join(dist, 'lib'),
    outExtension: { '.js': '.mjs' },
    bundle: true,
    platform: 'node',
    target: 'node26',
    format: 'esm',
    conditions: ['source'],
    // The MongoDB driver is CommonJS, and loads Node's own modules with `require`.
    banner: { js: "import{createRequire}from'node:module';const require=createRequire(import.meta.url);" },
    minify: true,
    keepNames: true,
    legalComments: 'none',
    logLevel: 'warning',
  });
  for (const agent of agents) writeAgent(dist, agent);
}

function writeAgent(dist, { name, kind, folder: source }) {
  const bundle = join(dist, 'lib', `${name}.mjs`);
  const [args, input] = kind === 'ocf' ? [['meta-data'], ''] : [[], 'action=metadata\n'];
  const metadata = execFileSync(process.execPath, ['--no-warnings', bundle, ...args], { input });
  writeFileSync(join(dist, 'lib', `${name}.xml`), metadata);
  const directory = join(dist, kind, ...(kind === 'ocf' ? ['holdfast'] : []));
  mkdirSync(directory, { recursive: true });
  const launcher = join(directory, name);
  const lib = relative(directory, join(dist, 'lib'));
  const pinned = relative(directory, join(ROOT, 'node_modules/node/bin/node'));
  const quick = join(source, 'quick.sh');
  const first = existsSync(quick) ? readFileSync(quick, 'utf8') : '';
  writeFileSync(launcher, launcherText({ name, kind, lib, pinned, first }));
  chmodSync(launcher, 0o755);
}

function launcherText({ name, kind, lib, pinned, first }) {
  const asked = kind === 'ocf' ? '"$1" = meta-data' : '"$*" = "-o metadata"';
  const metadata = `[ ${asked} ] && exec cat "$here/${lib}/${name}.xml"\n`;
  return `#!/bin/sh
behind=
${first}# Runs the agent on the daemon's own Node, else on the one it was built with, else on any.
# Folders may be links as well: where the agent is installed, those of the daemon's settings are.
# Without a link, nothing forks, so a host that is short of processes cannot fail here.
here=$0
[ ! -L "$0" ] || here=$(readlink -f "$0")
cd -P "\${here%/*}" && here=$PWD && cd "$OLDPWD" 2>/dev/null
${metadata}node=\${HOLDFAST_NODE_BINARY:-$here/${pinned}}
[ -x "$node" ] || node=node
[ -z "$behind" ] || [ -z "$HOLDFAST_BACKGROUND_EXIT" ] || exit "$HOLDFAST_BACKGROUND_EXIT"
[ -z "$behind" ] || { "$node" ${NODE_FLAGS} "$here/${lib}/${name}.mjs" "$@" </dev/null >/dev/null 2>&1 & exit 0; }
[ "$1" != resident ] || exec "$node" ${RESIDENT_FLAGS} "$here/${lib}/${name}.mjs" resident
${kind === 'ocf' ? ANNOUNCE_LOADING : ''}exec "$node" ${NODE_FLAGS} "$here/${lib}/${name}.mjs" "$@"
`;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await buildAgents();
