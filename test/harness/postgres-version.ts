import { existsSync, readdirSync } from 'node:fs';

const VERSIONS = '/usr/lib/postgresql';
/** The version of Debian 12, for a host without PostgreSQL, whose tests are then skipped. */
const USUAL = '15';

/** The major version of this host's Debian package of PostgreSQL, or the newest of several. */
export const POSTGRES_VERSION =
  (existsSync(VERSIONS) ? readdirSync(VERSIONS) : [])
    .filter((version) => existsSync(`${VERSIONS}/${version}/bin/postgres`))
    .sort((a, b) => Number(b) - Number(a))[0] ?? USUAL;
