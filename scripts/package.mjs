// Implements `npm run package`. Builds a self-contained archive, including the pinned Node.js, that is installed by
// unpacking it at /. Also builds Debian and RPM packages if their tools are available. The installation mirrors a
// built checkout, so that programs find each other by the same relative paths.
import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { billOfMaterials } from './bill-of-materials.mjs';
import { writeCompletion } from './completion.mjs';
import { CONFIGURATION_FILES, hasDebianTools, packDebian } from './debian.mjs';
import { withDependencies } from './dependencies.mjs';
import { writeDocuments } from './documents.mjs';
import { foreignParts } from './foreign-parts.mjs';
import { writeLicences } from './licences.mjs';
import { writeManual } from './manual.mjs';
import { PACKAGES } from './packages.mjs';
import { hasRpmTools, packRpm } from './rpm.mjs';
import { NODE_PACKAGE, ROOT, runOrExit, say, verifyNode } from './setup.mjs';
import { writeLinker } from './tool-links.mjs';
import { treeEntries } from './tree-entries.mjs';
import { moveToOwnDirectory } from './versions.mjs';

/** @import { Dependency } from './dependencies.mjs' */

const HOME = 'usr/lib/holdfast';
/** The parts of the repository that are installed on a node. */
const PARTS = [
  'packages/daemon/dist/bundle',
  'packages/cli/dist/bundle',
  'packages/cli/package.json',
  'packages/cli/oclif.manifest.json',
  'packages/dashboard/dist/bundle',
  'resource-agents/dist/ocf',
  'resource-agents/dist/fence',
  'resource-agents/dist/lib',
  // `holdfast agent new` needs the SDK.
  'packages/agent-sdk/package.json',
  'packages/agent-sdk/dist/npm',
  // Programs install the client from here; see docs/api.md.
  'packages/client/package.json',
  'packages/client/dist/npm',
  // `holdfast example` needs the examples.
  'examples',
  'LICENSE',
];
/** Dependencies that are not bundled. They are installed with their own dependencies. */
const DEPENDENCIES = ['level', 'pino', 'koffi', 'xpath'];
const HERE = `${process.platform}-${process.arch}`;
/** Symlinks, each with its target relative to the link's directory. */
const LINKS = {
  // /usr/sbin is avoided because on some distributions it is a symlink, which unpacking would replace.
  'usr/bin/holdfastd': '../lib/holdfast/packages/daemon/dist/bundle/holdfastd',
  'usr/bin/holdfast': '../lib/holdfast/packages/cli/dist/bundle/holdfast',
  'usr/bin/crm': '../lib/holdfast/packages/cli/dist/bundle/crm',
  'usr/bin/pcs': '../lib/holdfast/packages/cli/dist/bundle/pcs',
};
/** Files in scripts/packaging, each with its installed path. */
const SYSTEM_FILES = {
  'keep-versions': `${HOME}/bin/keep-versions`,
  'holdfast.cil': `${HOME}/selinux/holdfast.cil`,
  'tmpfiles.conf': 'usr/lib/tmpfiles.d/holdfast.conf',
  'firewalld.xml': 'usr/lib/firewalld/services/holdfast.xml',
};
/** Directories that Holdfast owns. Only these get an entry in the archive; tar creates others as needed. */
const OWN_DIRECTORIES = [HOME, 'usr/share/doc/holdfast'];
/** The systemd-sysusers entry for the group that may use the control socket. */
const GROUP = 'g haclient -\n';

/**
 * Writes dist/holdfast-VERSION-PLATFORM.tar.gz, its bill of materials and the distribution packages.
 * @param {string} arch target CPU architecture, as in `process.arch`
 * @returns these files, each with how to use it
 */
export function packageAll(arch = process.arch) {
  const platform = `linux-${arch}`;
  const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const archive = join(ROOT, `dist/holdfast-${version}-${platform}.tar.gz`);
  const billPath = archive.replace(/\.tar\.gz$/, '.cdx.json');
  verifyNode(nodeOf(platform), platform);
  const packages = packagesInside();
  const bill = billOfMaterials(
    version,
    platform,
    JSON.parse(JSON.stringify(packages).replaceAll(HERE, platform)),
  );
  /** @type {[where: string, path: string][]} */
  const made = [];
  const tree = mkdtempSync(join(tmpdir(), 'holdfast-package-'));
  try {
    layOut(tree, { packages, bill, version, platform });
    mkdirSync(dirname(archive), { recursive: true });
    writeFileSync(billPath, bill);
    say('packing');
    const owner = ['--owner=root', '--group=root', '--no-recursion', '--null', '-T', '-'];
    runOrExit('tar', ['-C', tree, ...owner, '-I', 'gzip -1', '-cf', archive], {
      input: entriesOf(tree).join('\0'),
      stdio: ['pipe', 'inherit', 'inherit'],
    });
    // These files are left out of the archive, because unpacking would overwrite an administrator's edits.
    for (const [name, to] of Object.entries(CONFIGURATION_FILES))
      cpSync(join(ROOT, 'scripts/packaging', name), join(tree, to));
    writeLinker(tree);
    if (hasDebianTools()) made.push(['Debian and Ubuntu: apt', packDebian(tree, version, arch)]);
    if (hasRpmTools()) made.push(['RPM-based systems: dnf', packRpm(tree, version, arch)]);
  } finally {
    rmSync(tree, { recursive: true, force: true });
  }
  return [
    { path: archive, usage: `on each host: tar -C / -xzf ${basename(archive)}` },
    ...made.map(([where, path]) => ({ path, usage: `on ${where} install ./${basename(path)}` })),
    { path: billPath, usage: 'the bill of materials, for a vulnerability scanner' },
  ];
}

/** @param {string} platform */
function nodeOf(platform) {
  return join(platform === HERE ? NODE_PACKAGE : foreignParts(platform).node, 'bin/node');
}

/**
 * Lists the archive entries: all files and symlinks, and the directories that Holdfast owns. Symlinks come last, because
 * GNU tar puts an empty file in the place of most of them until it has unpacked everything.
 * @param {string} tree
 */
function entriesOf(tree) {
  return treeEntries(tree)
    .filter(
      ({ path, isFolder }) => !isFolder || OWN_DIRECTORIES.some((own) => `${path}/`.startsWith(`${own}/`)),
    )
    .sort((a, b) => Number(!a.isFile && !a.isFolder) - Number(!b.isFile && !b.isFolder))
    .map(({ path }) => path);
}

/**
 * @param {string} tree
 * @param {{ packages: readonly Dependency[], bill: string, version: string, platform: string }} release
 */
function layOut(tree, { packages, bill, version, platform }) {
  /** @type {(path: string) => boolean} */
  const filter = (path) => isWanted(path, platform);
  /** @type {(from: string, to: string) => void} */
  const place = (from, to) => cpSync(join(ROOT, from), join(tree, to), { recursive: true, filter });
  const foreign = platform === HERE ? undefined : foreignParts(platform);
  for (const part of PARTS) place(part, `${HOME}/${part}`);
  for (const { place: from } of withDependencies(DEPENDENCIES)) {
    const to = join(tree, HOME, from.replace(HERE, platform));
    if (foreign && from.includes(HERE)) cpSync(foreign.koffi, to, { recursive: true, filter });
    else place(from, `${HOME}/${from}`);
  }
  // The files of dependencies are only loaded, so none needs to be executable.
  const modules = join(tree, HOME, 'node_modules');
  for (const { path, isFile } of treeEntries(modules)) if (isFile) chmodSync(join(modules, path), 0o644);
  const node = join(tree, HOME, 'node_modules/node/bin/node');
  mkdirSync(dirname(node), { recursive: true });
  cpSync(nodeOf(platform), node);
  chmodSync(node, 0o755);
  moveToOwnDirectory(join(tree, HOME), version);
  for (const unit of ['holdfastd.service', 'holdfast-sbd.service'])
    place(`packages/programs/daemon/systemd/${unit}`, `usr/lib/systemd/system/${unit}`);
  writeDocuments(join(tree, 'usr/share/doc/holdfast'));
  mkdirSync(join(tree, 'usr/lib/sysusers.d'), { recursive: true });
  writeFileSync(join(tree, 'usr/lib/sysusers.d/holdfast.conf'), GROUP);
  for (const [name, to] of Object.entries(SYSTEM_FILES)) place(`scripts/packaging/${name}`, to);
  writeManual(tree, version);
  writeCompletion(tree);
  for (const [link, target] of Object.entries(LINKS)) {
    mkdirSync(dirname(join(tree, link)), { recursive: true });
    symlinkSync(target, join(tree, link));
  }
  writeLicences(join(tree, 'usr/share/doc/holdfast/licenses'), packages);
  writeFileSync(join(tree, 'usr/share/doc/holdfast/holdfast.cdx.json'), bill);
  // The tree was created with the builder's umask, but must be world-readable once installed.
  spawnSync('chmod', ['-R', 'u=rwX,go=rX', tree]);
}

/** Libraries bundled into the agents, which have no package.json that lists them. */
const AGENT_LIBRARIES = ['croner', 'mongodb'];

/** Returns all third-party packages that are shipped, whether bundled or not. */
function packagesInside() {
  const manifests = PACKAGES.map(({ path }) => join(ROOT, path, 'package.json'));
  const named = manifests.flatMap((path) =>
    Object.keys(JSON.parse(readFileSync(path, 'utf8')).dependencies ?? {}),
  );
  return withDependencies(
    [...named, ...AGENT_LIBRARIES].filter((each) => !/^@(?:holdfast|types)\//.test(each)),
  );
}

/** Paths in dependencies that are not needed at run time: tests, examples, documentation and C sources. */
const NOT_RUN =
  /\/node_modules\/(?:@[^/]+\/)?[^/]+\/(?:.*\/)?(?:tests?|__tests__|fixtures|examples?|bench(?:marks?)?|docs?|\.github|vendor|deps)(?:\/|$)/;
const NO_PROGRAM =
  /\.(?:map|md|markdown|html|ico|yml|cc?|h|hh|inc|S|asm|txt\.in|cmake|gyp|[^/]*d\.[cm]?ts)$|\/\.[^/]+$|\/eslint[^/]*$|\/(?:CNAME|tsconfig\.json|test\.js|benchmark\.js)$/;

/** Native modules for the musl C library. The packaged Node.js needs glibc. */
const FOR_MUSL = /\/musl_[^/]+$|\.musl\.node$/;
/** The command-line programs and release scripts of dependencies. */
const OWN_TOOLS = /\/(?:bin\.js|build-test\.js|optional\.js|cnoke\.cjs|trampolines\.cjs|[^/]+\.sh)$/;

/**
 * @param {string} path
 * @param {string} platform
 */
function isWanted(path, platform) {
  if (/\.map$|\/\.stamp$/.test(path) || FOR_MUSL.test(path)) return false;
  if (
    path.startsWith(join(ROOT, 'node_modules')) &&
    [NOT_RUN, NO_PROGRAM, OWN_TOOLS].some((each) => each.test(path))
  )
    return false;
  // A code cache is made by running Node.js, and is valid only for that architecture.
  if (path.endsWith('.cache')) return path.endsWith(`.${platform.split('-').at(-1)}.cache`);
  const prebuilt = /\/prebuilds\/([^/]+)/.exec(path)?.[1];
  return prebuilt === undefined || prebuilt === platform;
}
