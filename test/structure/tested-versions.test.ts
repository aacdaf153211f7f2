import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import {
  releaseSeries,
  type ServerName,
  TESTED_VERSIONS,
} from '../../resource-agents/shared/database/tested-versions.ts';
import { ROOT } from './source-files.ts';

const page = (name: string) => readFileSync(join(ROOT, 'docs', `${name}.md`), 'utf8');

/** The rows of the record's table of systems whose tests have passed. */
const PASSED = [...page('test-record').matchAll(/^\| ([^|]+) \| (\w+) \| ([^|]+) \| \d+ passed/gm)].map(
  ([, system = '', subject = '', versions = '']) => ({ system, subject, versions }),
);

describe.each(Object.keys(TESTED_VERSIONS) as ServerName[])(
  'the versions of %s in the test record',
  (server) => {
    const all = PASSED.flatMap(({ subject, versions }) =>
      subject === server ? (releaseSeries(server, versions.replace(`${server} `, '')) ?? []) : [],
    );
    const series = [...new Set(all)].sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));

    test('are those that its guide calls tested', () => {
      const [, claim = ''] =
        /\[tested\]\(test-record\S+\)\swith\s(.*?)\.\s/s.exec(page(server.toLowerCase())) ?? [];
      expect(claim.split(/,\s|\sand\s/)).toEqual(series);
    });

    test('are the range outside which a server counts as untested', () => {
      expect(TESTED_VERSIONS[server]).toEqual({ oldest: series[0], newest: series.at(-1) });
    });
  },
);

test('the tutorial has passed on exactly the releases of Debian that the requirements call tested', () => {
  const firstCells = page('requirements').match(/^\| Debian [^|]+/gm) ?? [];
  const claimed = [...firstCells.join().matchAll(/Debian (\w+)/g)].map(([, release]) => release);
  const tested = PASSED.filter(({ subject }) => subject === 'tutorial').map(({ system }) =>
    system.endsWith('/sid') ? 'unstable' : /\d+/.exec(system)?.[0],
  );
  expect(new Set(claimed)).toEqual(new Set(tested));
});
