// What `npm run test:versions` runs, and where. The test record has a row for each subject of each system.

/**
 * @typedef {object} Subject tests that run on several systems
 * @property {string[]} tests the arguments of `vitest run`
 * @property {Record<string, string>} programs for each program under test, a shell command that prints its version
 */

/**
 * @typedef {object} System
 * @property {string[]} subjects
 * @property {{ release: string, packages: string }} [debian] the root file system of the tests, by default this host's
 * @property {{ packages: string[], variable: string }} [conda] packages of conda-forge, and the variable that tells the
 *   tests where their programs are
 * @property {Record<string, string>} [environment]
 */

/** @param {string} name */
const debianVersion = (name) => `dpkg-query --show --showformat '\${Version}' ${name}`;
const NEWEST_POSTGRES = '$(ls -dv /usr/lib/postgresql/*/bin | tail -n 1)';
const DATABASES = 'test/cluster/databases';

/** @type {Record<string, Subject>} */
export const SUBJECTS = {
  tutorial: {
    tests: ['test/cluster/packaging/installed.test.ts'],
    programs: { systemd: debianVersion('systemd') },
  },
  services: {
    tests: ['test/cluster/systemd/debian-services.test.ts', '-t', '^(?!.*further)'],
    programs: { systemd: debianVersion('systemd'), nginx: debianVersion('nginx') },
  },
  agents: {
    tests: [`${DATABASES}/replicated-databases.test.ts`, '-t', 'with its unchanged agent.*loses power'],
    programs: { 'resource-agents': debianVersion('resource-agents') },
  },
  PostgreSQL: {
    tests: [`${DATABASES}/replicated-databases.test.ts`, '-t', 'ocf:holdfast:postgres'],
    programs: { PostgreSQL: `\${HOLDFAST_POSTGRES:-${NEWEST_POSTGRES}}/postgres --version` },
  },
  MariaDB: {
    tests: [`${DATABASES}/replicated-databases-mariadb`, '-t', 'ocf:holdfast:mariadb'],
    programs: { MariaDB: '/usr/sbin/mariadbd --version' },
  },
  MySQL: {
    tests: [`${DATABASES}/replicated-databases-mysql`],
    programs: { MySQL: "$HOLDFAST_MYSQL/mysqld --version | sed 's/.* Ver //'" },
  },
  MongoDB: {
    tests: [`${DATABASES}/mongodb.test.ts`, '-t', 'is initiated with|steps down|the primary loses power'],
    programs: { MongoDB: '$HOLDFAST_MONGODB/mongod --version' },
  },
};

const SERVICES = 'nginx-light,postgresql,mariadb-server,mariadb-backup';
const OF_DEBIAN = ['tutorial', 'services', 'agents', 'PostgreSQL', 'MariaDB'];

/**
 * The oldest and the newest version of each program that the manual allows and Debian or conda-forge has.
 * @type {Record<string, System>}
 */
export const SYSTEMS = {
  host: { subjects: OF_DEBIAN },
  'debian-13': { subjects: OF_DEBIAN, debian: { release: 'trixie', packages: SERVICES } },
  'debian-unstable': { subjects: OF_DEBIAN, debian: { release: 'sid', packages: SERVICES } },
  'postgresql-13': {
    subjects: ['PostgreSQL'],
    conda: { packages: ['postgresql=13'], variable: 'HOLDFAST_POSTGRES' },
  },
  'mysql-8.0': {
    subjects: ['MySQL'],
    conda: { packages: ['mysql-server=8.0.28', 'mysql-client=8.0.28'], variable: 'HOLDFAST_MYSQL' },
    // This build does not find its plugins by itself.
    environment: { HOLDFAST_MYSQL_SETTING: 'plugin_dir = lib/plugin' },
  },
  'mysql-8.4': {
    subjects: ['MySQL'],
    conda: { packages: ['mysql-server=8.4', 'mysql-client=8.4'], variable: 'HOLDFAST_MYSQL' },
  },
  // Debian's packages of MySQL and MariaDB exclude each other.
  'mysql-9': {
    subjects: ['MySQL'],
    debian: { release: 'sid', packages: 'mysql-server' },
    environment: { HOLDFAST_MYSQL: '/usr/sbin' },
  },
  'mongodb-6.0': {
    subjects: ['MongoDB'],
    conda: { packages: ['mongodb=6.0'], variable: 'HOLDFAST_MONGODB' },
  },
  'mongodb-8.3': {
    subjects: ['MongoDB'],
    conda: { packages: ['mongodb=8.3'], variable: 'HOLDFAST_MONGODB' },
  },
};
