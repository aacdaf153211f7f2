// Builds the RPM package from the same tree and maintainer scripts as the Debian package.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { DESCRIPTION, SUMMARY } from './debian.mjs';
import { ROOT, runOrExit } from './setup.mjs';
import { SHELL_LINKS } from './tool-links.mjs';
import { treeEntries } from './tree-entries.mjs';

/** @type {Record<string, string>} */
const ARCHITECTURES = { x64: 'x86_64', arm64: 'aarch64' };
/** Distributions name the packages of these libraries differently, but all provide their sonames. */
const LIBRARIES = ['libatomic.so.1()', 'libc.so.6(GLIBC_2.28)', 'libgcc_s.so.1()', 'libstdc++.so.6()'];
/** Directories that Holdfast owns entirely. Elsewhere, files are listed individually. */
const OWN_DIRECTORIES = ['/usr/lib/holdfast', '/usr/share/doc/holdfast'];

/** Directories co-owned with other packages, which RPM removes with the last owner. */
const SHARED_DIRECTORIES = /^\/usr\/(?:lib\/firewalld|share\/(?:fish|zsh|bash-completion))(?:\/|$)/;

/** The tree uses Debian's directory for zsh completions, which differs from that of RPM systems. */
const DEBIAN_ZSH = '/usr/share/zsh/vendor-completions';
const ZSH = '/usr/share/zsh/site-functions';

/** The packages that contain the originals of the tools in /usr/sbin. */
const ORIGINALS = ['pacemaker', 'pacemaker-cli', 'corosync', 'pcs', 'crmsh'];

/** Whether rpmbuild is installed. */
export function hasRpmTools() {
  return spawnSync('rpmbuild', ['--version'], { stdio: 'ignore' }).status === 0;
}

/**
 * Writes dist/holdfast-VERSION-1.ARCHITECTURE.rpm from the tree. Returns its path.
 * @param {string} tree
 * @param {string} version
 * @param {string} arch
 */
export function packRpm(tree, version, arch) {
  const architecture = ARCHITECTURES[arch] ?? arch;
  const work = mkdtempSync(join(tmpdir(), 'holdfast-rpm-'));
  try {
    const spec = join(work, 'holdfast.spec');
    writeFileSync(spec, specText({ tree, version }));
    const settings = {
      _topdir: work,
      // The files are final, so rpmbuild must not strip or byte-compile them, or add build-id links.
      __os_install_post: '%{nil}',
      _build_id_links: 'none',
      _binary_payload: 'w4.gzdio',
    };
    const defines = Object.entries(settings).flatMap(([name, value]) => ['--define', `${name} ${value}`]);
    runOrExit('rpmbuild', ['-bb', '--quiet', '--target', architecture, ...defines, spec]);
    const [made = ''] = readdirSync(join(work, 'RPMS', architecture));
    const target = join(ROOT, 'dist', basename(made));
    runOrExit('mv', [join(work, 'RPMS', architecture, made), target]);
    return target;
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

/**
 * An upgrade deletes the files of the previous version after %post, so %posttrans adds the links once more.
 * @param {{ tree: string, version: string }} release
 */
function specText({ tree, version }) {
  /** @type {(name: string) => string} */
  const script = (name) => readFileSync(join(ROOT, 'scripts/packaging', name), 'utf8').replace(/^#!.*\n/, '');
  const files = treeEntries(tree)
    .filter(({ isFolder }) => !isFolder)
    .map(({ path }) => `/${path}`)
    .filter((path) => !OWN_DIRECTORIES.some((own) => path.startsWith(`${own}/`)))
    .filter((path) => !(path in SHELL_LINKS))
    .map((path) => path.replace(DEBIAN_ZSH, ZSH))
    .map((path) => (path.startsWith('/etc/') ? `%config(noreplace) ${path}` : path));
  const directories = treeEntries(tree)
    .filter(({ isFolder }) => isFolder)
    .map(({ path }) => `/${path}`.replace(DEBIAN_ZSH, ZSH))
    .filter((path) => SHARED_DIRECTORIES.test(path));
  return `%global debug_package %{nil}
Name: holdfast
Version: ${version}
Release: 1
Summary: ${SUMMARY}
License: Apache-2.0
AutoReqProv: no
Requires: ${LIBRARIES.map((each) => `${each}(64bit)`).join(', ')}
Recommends: resource-agents, fence-agents, ipmitool, iproute, iputils
%description
${DESCRIPTION}
%install
cp -a ${tree}/. %{buildroot}/
mv %{buildroot}${DEBIAN_ZSH} %{buildroot}${ZSH}
rm ${Object.keys(SHELL_LINKS)
    .map((path) => `%{buildroot}${path}`)
    .join(' ')}
%files
%defattr(-,root,root)
${[...OWN_DIRECTORIES, ...directories.map((path) => `%dir ${path}`), ...files].join('\n')}
%post
set -- configure
${script('postinst')}
%posttrans
set -- triggered
${script('postinst')}
%triggerpostun -- ${ORIGINALS.join(', ')}
set -- triggered
${script('postinst')}
%preun
[ "$1" = 0 ] || exit 0
set -- remove
${script('prerm')}
%postun
[ "$1" = 0 ] || exit 0
set -- remove
if [ -d /var/lib/holdfast ]; then
  echo "holdfast: the configuration, state and logs of this node were kept. To delete them:"
  echo "  rm -r -f /etc/holdfast /var/lib/holdfast /var/log/holdfast /run/holdfast-node"
fi
${script('postrm')}`;
}
