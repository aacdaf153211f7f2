import { buildDebianRoot, debianRoot, PACKAGES } from './debian-root.ts';

/** The major versions of PostgreSQL in Debian 12 and 13. */
export const [OLD_SERIES, NEW_SERIES] = ['15', '17'];

const NAME = 'postgresql-upgrades';
const OLD_PACKAGES = `postgresql-${OLD_SERIES} postgresql-client-${OLD_SERIES}`;

/** The root file system that `buildUpgradeRoot` makes. */
export const UPGRADE_ROOT = debianRoot(NAME);

/**
 * Builds a root file system as the upgrade from Debian 12 to 13 leaves it: with the former release's PostgreSQL. Its
 * APT cache has that version's security update and the next major version, which hosts can thus install offline.
 */
export function buildUpgradeRoot(): void {
  const apt = (words: string) => `--customize-hook=chroot "$1" apt-get -y ${words}`;
  const addSource = (path: string, suite: string) =>
    `--customize-hook=sed -n '1s,/debian/* trixie ,/${path} ${suite} ,p' ` +
    `"$1/etc/apt/sources.list" > "$1/etc/apt/sources.list.d/${suite}.list"`;
  buildDebianRoot('trixie', `${PACKAGES},pgbackrest,util-linux-extra`, NAME, [
    '--skip=cleanup/apt',
    '--aptopt=APT::Install-Recommends "false"',
    addSource('debian', 'bookworm'),
    apt('update'),
    apt(`install ${OLD_PACKAGES}`),
    addSource('debian-security', 'bookworm-security'),
    apt('update'),
    apt('clean'),
    apt(`install --download-only --reinstall ${OLD_PACKAGES} postgresql-${NEW_SERIES}`),
  ]);
}
