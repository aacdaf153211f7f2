// Monitoring checks and agents call Pacemaker's tools by their path in /usr/sbin. A package cannot contain files there
// without conflicting with Pacemaker, Corosync, pcs and crmsh, so its scripts create links for the names that are free.
// dpkg and rpm replace such a link when they install the original, and a trigger restores it after its removal.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The installed script that creates (`add`) or deletes (`remove`) the links. */
const LINKER = '/usr/lib/holdfast/bin/tool-links';
const LAUNCHERS = '/usr/lib/holdfast/packages/cli/dist/bundle';

const SHARED_LAUNCHER = [
  'attrd_updater',
  'cibadmin',
  'corosync-cfgtool',
  'corosync-quorumtool',
  'crm_attribute',
  'crm_diff',
  'crm_error',
  'crm_failcount',
  'crm_master',
  'crm_mon',
  'crm_node',
  'crm_resource',
  'crm_rule',
  'crm_shadow',
  'crm_standby',
  'crm_ticket',
  'crm_verify',
  'crmadmin',
  'iso8601',
  'stonith_admin',
];

/** The tools of Pacemaker and Corosync, each with the launcher that implements it. */
export const TOOLS = {
  ...Object.fromEntries(SHARED_LAUNCHER.map((name) => [name, `${LAUNCHERS}/cluster-tool`])),
  crm_simulate: `${LAUNCHERS}/crm_simulate`,
};

/**
 * The two shells in /usr/bin. The Debian package contains these links. The RPM leaves them to the script, because some
 * of its distributions have merged /usr/sbin into /usr/bin.
 */
export const SHELL_LINKS = { '/usr/bin/crm': `${LAUNCHERS}/crm`, '/usr/bin/pcs': `${LAUNCHERS}/pcs` };

/** The links in /usr/sbin, each with its target. */
export const SBIN_LINKS = Object.fromEntries(
  Object.entries({ ...TOOLS, crm: `${LAUNCHERS}/crm`, pcs: `${LAUNCHERS}/pcs` }).map(([name, target]) => [
    `/usr/sbin/${name}`,
    target,
  ]),
);

/**
 * Writes the script that maintains the links into the package tree.
 * @param {string} tree
 */
export function writeLinker(tree) {
  const calls = Object.entries({ ...SHELL_LINKS, ...SBIN_LINKS }).map(
    ([link, target]) => `"$1"_link ${link} ${target}\n`,
  );
  const text = `#!/bin/sh
# Provides the tools of Pacemaker, Corosync, pcs and crmsh where the originals are absent.
set -e
add_link() { [ -e "$1" ] || [ -L "$1" ] || ln -s "$2" "$1"; }
remove_link() { [ "$(readlink "$1")" != "$2" ] || rm "$1"; }
case \${1-} in
  add | remove) ;;
  *) echo "usage: $0 add|remove" >&2; exit 64 ;;
esac
${calls.join('')}`;
  mkdirSync(dirname(join(tree, LINKER)), { recursive: true });
  writeFileSync(join(tree, LINKER), text, { mode: 0o755 });
}
