import { expect, test } from 'vitest';
import { versionNotes } from '../shared/database/tested-versions.ts';

test.each([
  ['PostgreSQL', '13'],
  ['PostgreSQL', '18.9'],
  ['MariaDB', '10.11.9-MariaDB'],
  ['MariaDB', '11.4.3-MariaDB-log'],
  ['MariaDB', '11.8.30'],
  ['MySQL', '8.4.2'],
  ['MySQL', 'unknown'],
] as const)('%s %s gets no note', (server, version) => {
  expect(versionNotes(server, version)).toEqual([]);
});

test.each([
  ['PostgreSQL', '99beta1', '99'],
  ['MariaDB', '10.6.19-MariaDB', '10.6'],
  ['MariaDB', '11.10.1-MariaDB', '11.10'],
  ['MySQL', '99.1.0', '99.1'],
] as const)('%s %s is noted as untested', (server, version, series) => {
  expect(versionNotes(server, version)).toEqual([expect.stringContaining(`${server} ${series} is untested`)]);
});
