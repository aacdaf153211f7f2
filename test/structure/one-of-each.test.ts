import { expect, it } from 'vitest';
import { PACKAGES } from '../../scripts/packages.mjs';
import { sourceFiles } from './source-files.ts';

interface SharedJob {
  /** The function to call instead. */
  readonly use: string;
  readonly pattern: RegExp;
  /** The files that may match the pattern. */
  readonly allowed: readonly string[];
}

const JOBS: readonly SharedJob[] = [
  {
    use: 'resourceIdOf, instanceSuffixOf or withoutPort',
    pattern: /\/(?:\^\(\.[+*]\))?:\(?(?:\\d|\[0-9\])\+\)?\$\//,
    // Both match the port of an address.
    allowed: [
      'packages/shared/model/src/values/ip-address.ts',
      'resource-agents/ocf/postgres/cluster-view.ts',
    ],
  },
  {
    use: 'isFenceAgent',
    pattern: /startsWith\('stonith:'\)/,
    allowed: ['packages/shared/model/src/values/agent-name.ts'],
  },
  {
    use: 'cFunction',
    pattern: /'koffi'/,
    allowed: ['packages/adapters/linux/src/libc.ts'],
  },
  {
    use: 'readProcessStat',
    pattern: /\/proc\/.*\/stat['`],/,
    allowed: [
      'packages/adapters/linux/src/process-stat.ts',
      // This one reads without blocking the daemon, and calls parseProcessStat.
      'packages/monitoring/drills/src/kill-service.ts',
    ],
  },
  {
    use: 'replaceFile',
    pattern: /\brenameSync\b|import \{[^}]*\brename\b[^}]*\} from 'node:fs/,
    allowed: [
      // This one replaces symlinks.
      'packages/programs/daemon/src/agent-commands/command-directory.ts',
      'packages/adapters/store/src/files/replace-file.ts',
      // These move data directories, or files that another program wrote.
      'resource-agents/shared/database/new-database.ts',
      'resource-agents/shared/database/set-aside.ts',
      'resource-agents/ocf/mariadb/staged-backup.ts',
      'resource-agents/ocf/postgres/replaced-data.ts',
      'resource-agents/ocf/postgres/staged-data.ts',
      'resource-agents/shared/mysql-family/rebuild.ts',
    ],
  },
];

const FILES = sourceFiles(...PACKAGES.map(({ path }) => `${path}/src`), 'resource-agents').filter(
  ({ path }) => !path.startsWith('resource-agents/test/'),
);

it.each(JOBS)('no file repeats the work of $use', ({ pattern, allowed }) => {
  expect(
    FILES.filter(({ text }) => pattern.test(text))
      .map(({ path }) => path)
      .sort(),
  ).toEqual(allowed.toSorted());
});
