// Builds the Debian package with dpkg-deb from the same tree as the release archive.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { chmodSync, cpSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { gzipSync } from 'node:zlib';
import { ROOT, runOrExit } from './setup.mjs';
import { SBIN_LINKS, TOOLS } from './tool-links.mjs';
import { treeEntries } from './tree-entries.mjs';

const FILES = join(ROOT, 'scripts/packaging');
/** @type {Record<string, string>} */
export const ARCHITECTURES = { x64: 'amd64', arm64: 'arm64' };
/** The files in scripts/packaging that an administrator may edit, each with its installed path. */
export const CONFIGURATION_FILES = {
  logrotate: 'etc/logrotate.d/holdfast',
  'needrestart.conf': 'etc/needrestart/conf.d/holdfast.conf',
};

/** The summary line shared by the Debian and RPM packages, as is the description below. */
export const SUMMARY = 'high-availability cluster manager';
export const DESCRIPTION = `Holdfast keeps resources running on a cluster of nodes, as an alternative to
Pacemaker/Corosync and keepalived. A daemon on every node exchanges heartbeats,
establishes quorum, runs OCF resource agents and fences failed nodes. Holdfast
reads Pacemaker configurations and accepts crmsh commands.`;

/** Whether dpkg-deb is installed. */
export function hasDebianTools() {
  return spawnSync('dpkg-deb', ['--version'], { stdio: 'ignore' }).status === 0;
}

/**
 * Writes dist/holdfast_VERSION_ARCHITECTURE.deb.
 * @param {string} tree the package tree, to which Debian-only files are added temporarily
 * @param {string} version
 * @param {string} arch CPU architecture, as in `process.arch`
 * @returns the path of the package
 */
export function packDebian(tree, version, arch) {
  const architecture = ARCHITECTURES[arch] ?? arch;
  const target = join(ROOT, `dist/holdfast_${version}_${architecture}.deb`);
  const documents = join(tree, 'usr/share/doc/holdfast');
  const control = join(tree, 'DEBIAN');
  writeFileSync(
    join(documents, 'changelog.gz'),
    gzipSync(readFileSync(join(ROOT, 'CHANGELOG.md')), { level: 9 }),
  );
  writeFileSync(join(documents, 'copyright'), COPYRIGHT);
  const lintian = join(tree, 'usr/share/lintian');
  cpSync(join(FILES, 'lintian-overrides'), join(lintian, 'overrides/holdfast'));
  // Debian has the originals in /usr/sbin, so the tools in /usr/bin are available beside them.
  const links = Object.entries(TOOLS).map(([name, launcher]) => {
    const link = join(tree, 'usr/bin', name);
    symlinkSync(relative('/usr/bin', launcher), link);
    return link;
  });
  const files = filesBelow(tree);
  mkdirSync(control);
  for (const script of ['postinst', 'prerm', 'postrm']) {
    cpSync(join(FILES, script), join(control, script));
    chmodSync(join(control, script), 0o755);
  }
  const conffiles = Object.values(CONFIGURATION_FILES).map((path) => `/${path}\n`);
  writeFileSync(join(control, 'conffiles'), conffiles.join(''));
  const triggers = Object.keys(SBIN_LINKS).map((link) => `interest-noawait ${link}\n`);
  writeFileSync(join(control, 'triggers'), triggers.join(''));
  writeFileSync(join(control, 'md5sums'), files.map(({ path, sum }) => `${sum}  ${path}\n`).join(''));
  const kibibytes = Math.ceil(files.reduce((total, { size }) => total + size, 0) / 1024);
  writeFileSync(join(control, 'control'), controlText({ version, architecture, kibibytes }));
  spawnSync('chmod', ['-R', 'u=rwX,go=rX', tree]);
  // Most of the size is Node.js. Stronger compression takes a minute to save a quarter.
  runOrExit('dpkg-deb', ['--root-owner-group', '-Zgzip', '-z4', '--build', tree, target], {
    stdio: 'ignore',
  });
  for (const path of [control, lintian, join(documents, 'copyright'), ...links])
    rmSync(path, { recursive: true });
  return target;
}

/**
 * Where the fence agents are split into packages, `fence-agents` installs gigabytes, so it is the last alternative.
 * @param {{ version: string, architecture: string, kibibytes: number }} fields
 */
function controlText({ version, architecture, kibibytes }) {
  return `Package: holdfast
Version: ${version}
Architecture: ${architecture}
Maintainer: The Holdfast project <maintainers@holdfast.invalid>
Installed-Size: ${kibibytes}
Depends: libatomic1, libc6 (>= 2.28), libgcc-s1, libstdc++6 (>= 6)
Recommends: resource-agents, fence-agents-ipmilan | fence-agents-base | fence-agents, ipmitool, iproute2, iputils-arping
Suggests: logrotate, firewalld
Section: admin
Priority: optional
Description: ${SUMMARY}
${DESCRIPTION.replace(/^/gm, ' ')}
`;
}

const COPYRIGHT = `Format: https://www.debian.org/doc/packaging-manuals/copyright-format/1.0/
Upstream-Name: holdfast
Comment: Node.js and other components have their own licences: see licenses/packages.txt in this directory.

Files: *
Copyright: The Holdfast project
License: Apache-2.0
 On Debian systems the text is in /usr/share/common-licenses/Apache-2.0.
`;

/** @param {string} tree */
function filesBelow(tree) {
  return treeEntries(tree)
    .filter(({ isFile }) => isFile)
    .map(({ path }) => {
      const content = readFileSync(join(tree, path));
      return { path, size: content.length, sum: createHash('md5').update(content).digest('hex') };
    });
}
