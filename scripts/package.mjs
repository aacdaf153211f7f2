// `npm run package`: one archive with everything a machine needs, the pinned Node included. Unpacked at / it is installed.
// Where the tools for them are there are packages for Debian and for systems with RPM as well.
// Inside /usr/lib/holdfast files lie as in this repository, so that programs find each other the same way.
import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { billOfMaterials } from './bill-of-materials.mjs';
import { writeCompletion } from './completion.mjs';
import { hasDebianTools, packDebian } from './debian.mjs';
import { withDependencies } from './dependencies.mjs';
import { writeDocuments } from './documents.mjs';
import { foreignParts } from './foreign-parts.mjs';
import { writeLicences } from './licences.mjs';
import { writeManual } from './manual.mjs';
import { hasRpmTools, packRpm } from './rpm.mjs';
import { PINNED_NODE, ROOT, runOrExit, say } from './setup.mjs';
import { treeEntries } from './tree-entries.mjs';

const HOME = 'usr/lib/holdfast';
/** Parts of the repository that run on a machine. */
const PARTS = [
  'packages/daemon/dist/bundle',
  'packages/cli/dist/bundle',
  'packages/cli/package.json',
  'packages/cli/oclif.manifest.json',
  'packages/dashboard/dist/bundle',
  'resource-agents/dist/ocf',
  'resource-agents/dist/fence',
  'resource-agents/dist/lib',
  // For `holdfast agent new`.
  'packages/agent-sdk/package.json',
  'packages/agent-sdk/dist/npm',
  // For `holdfast example`.
  'examples',
  'LICENSE',
];
/** Dependencies that are not part of the bundles; what these need comes along. */
const DEPENDENCIES = ['level', 'pino', 'koffi', 'xpath'];
const HERE = `${process.platform}-${process.arch}`;
/** Link -> where it leads, from the folder of the link. */
const LINKS = {
  [`${HOME}/bin/holdfastd`]: '../packages/daemon/dist/bundle/holdfastd',
  [`${HOME}/agents`]: 'resource-agents/dist/ocf',
  [`${HOME}/fence`]: 'resource-agents/dist/fence',
  // Not in /usr/sbin: on some distributions that is a link, and a folder of that name in an archive would replace it.
  'usr/bin/holdfastd': '../lib/holdfast/packages/daemon/dist/bundle/holdfastd',
  'usr/bin/holdfast': '../lib/holdfast/packages/cli/dist/bundle/holdfast',
  'usr/bin/crm': '../lib/holdfast/packages/cli/dist/bundle/crm',
  'usr/bin/pcs': '../lib/holdfast/packages/cli/dist/bundle/pcs',
};
/** Files of scripts/packaging -> where they go. */
const SYSTEM_FILES = {
  'tmpfiles.conf': 'usr/lib/tmpfiles.d/holdfast.conf',
  'firewalld.xml': 'usr/lib/firewalld/services/holdfast.xml',
};
/** Folders that are ours alone. Others are there already, or made as they are needed: the archive says nothing of them. */
const OWN_FOLDERS = [HOME, 'usr/share/doc/holdfast'];
/** Group that may use the control socket; made by systemd-sysusers. */
const GROUP = 'g haclient -\n';

/**
 * Writes dist/holdfast-VERSION-PLATFORM.tar.gz, its bill of materials and packages beside it, and says what to do.
 * @param arch processor of the machines, as Node names it
 */
export function packageAll(arch = process.arch) {
  const platform = `linux-${arch}`;
  const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const archive = join(ROOT, `dist/holdfast-${version}-${platform}.tar.gz`);
  const packages = packagesInside();
  const bill = billOfMaterials(version, JSON.parse(JSON.stringify(packages).replaceAll(HERE, platform)));
  const made = [];
  const tree = mkdtempSync(join(tmpdir(), 'holdfast-package-'));
  try {
    layOut(tree, { packages, bill, version, platform });
    mkdirSync(dirname(archive), { recursive: true });
    writeFileSync(archive.replace(/\.tar\.gz$/, '.cdx.json'), bill);
    say('packing');
    const owner = ['--owner=root', '--group=root', '--no-recursion', '--null', '-T', '-'];
    runOrExit('tar', ['-C', tree, ...owner, '-I', 'gzip -1', '-cf', archive], {
      input: entriesOf(tree).join('\0'),
      stdio: ['pipe', 'inherit', 'inherit'],
    });
    // An archive would overwrite what an administrator has changed in it.
    mkdirSync(join(tree, 'etc/logrotate.d'), { recursive: true });
    cpSync(join(ROOT, 'scripts/packaging/logrotate'), join(tree, 'etc/logrotate.d/holdfast'));
    if (hasDebianTools()) made.push(['Debian and Ubuntu: apt', packDebian(tree, version, arch)]);
    if (hasRpmTools()) made.push(['systems with RPM: dnf', packRpm(tree, version, arch)]);
  } finally {
    rmSync(tree, { recursive: true, force: true });
  }
  const megabytes = Math.round(statSync(archive).size / 1e6);
  process.stdout.write(
    `${archive} (${megabytes} MB)\non each machine: tar -C / -xzf ${archive.split('/').pop()}\n`,
  );
  for (const [where, path] of made)
    process.stdout.write(`${path}\non ${where} install ./${path.split('/').pop()}\n`);
}

/** Everything that is no folder, and our own folders, in order. */
function entriesOf(tree) {
  return treeEntries(tree)
    .filter(({ path, isFolder }) => !isFolder || OWN_FOLDERS.some((own) => `${path}/`.startsWith(`${own}/`)))
    .map(({ path }) => path);
}

function layOut(tree, { packages, bill, version, platform }) {
  const filter = (path) => isWanted(path, platform);
  const place = (from, to) => cpSync(join(ROOT, from), join(tree, to), { recursive: true, filter });
  const foreign = platform === HERE ? undefined : foreignParts(platform);
  for (const part of PARTS) place(part, `${HOME}/${part}`);
  for (const { place: from } of withDependencies(DEPENDENCIES)) {
    const to = join(tree, HOME, from.replace(HERE, platform));
    if (foreign && from.includes(HERE)) cpSync(foreign.koffi, to, { recursive: true });
    else place(from, `${HOME}/${from}`);
  }
  const node = join(tree, HOME, 'node_modules/node/bin/node');
  mkdirSync(dirname(node), { recursive: true });
  cpSync(foreign ? join(foreign.node, 'bin/node') : PINNED_NODE, node);
  chmodSync(node, 0o755);
  place('packages/daemon/systemd/holdfastd.service', 'usr/lib/systemd/system/holdfastd.service');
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
  // Folders made here have the umask of whoever packs; they are everybody's to read on the machine.
  spawnSync('chmod', ['-R', 'u=rwX,go=rX', tree]);
}

/** Libraries in the bundles of the agents, which have no manifest of their own. */
const AGENT_LIBRARIES = ['mongodb'];

/** Packages that our own ones name: all that is in the bundles or beside them. */
function packagesInside() {
  const manifests = readdirSync(join(ROOT, 'packages')).map((name) =>
    join(ROOT, 'packages', name, 'package.json'),
  );
  const named = manifests.flatMap((path) =>
    Object.keys(JSON.parse(readFileSync(path, 'utf8')).dependencies ?? {}),
  );
  return withDependencies(
    [...named, ...AGENT_LIBRARIES].filter((each) => !/^@(?:holdfast|types)\//.test(each)),
  );
}

/** Files that only people who work on a package need stay behind: tests, examples, documents and sources in C. */
const NOT_RUN =
  /\/node_modules\/(?:@[^/]+\/)?[^/]+\/(?:.*\/)?(?:tests?|__tests__|fixtures|examples?|bench(?:marks?)?|docs?|\.github|vendor|deps)(?:\/|$)/;
const NO_PROGRAM =
  /\.(?:map|md|markdown|html|ico|yml|cc?|h|hh|inc|S|asm|txt\.in|cmake|gyp|[^/]*d\.[cm]?ts)$|\/\.[^/]+$|\/eslint[^/]*$|\/(?:CNAME|tsconfig\.json|test\.js|benchmark\.js)$/;

function isWanted(path, platform) {
  if (/\.map$|\/\.stamp$/.test(path)) return false;
  if (path.startsWith(join(ROOT, 'node_modules')) && (NOT_RUN.test(path) || NO_PROGRAM.test(path)))
    return false;
  const prebuilt = /\/prebuilds\/([^/]+)/.exec(path)?.[1];
  return prebuilt === undefined || prebuilt === platform;
}
