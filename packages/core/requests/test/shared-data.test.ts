import { readConfiguration } from '@holdfast/formats';
import { CrmCluster, FENCING } from '@holdfast/in-memory-cluster';
import { findSharedData } from '@holdfast/model';
import { warningsOf } from '@holdfast/protocol';
import { expect, test, vi } from 'vitest';
import { sharedDataError } from '../src/shared-data-error.ts';

// The spy lets a test store a configuration that an earlier version accepted.
vi.mock('../src/shared-data-error.ts', { spy: true });

const A = 'primitive a ocf:holdfast:postgres params pgdata=/srv/pg';
const B = 'primitive b ocf:holdfast:postgres params pgdata=/srv/pg';

test.each([
  ['another spelling', `${A}\n${B.replace('/srv/pg', '/srv//pg/')}`, 1],
  ['another agent', `${A}\nprimitive b ocf:heartbeat:pgsqlms params pgdata=/srv/pg`, 1],
  [
    'a default',
    'primitive a ocf:holdfast:mariadb\nprimitive b ocf:heartbeat:mysql params datadir=/var/lib/mysql',
    1,
  ],
  ['a template', 'rsc_template t ocf:holdfast:mongodb\nprimitive a @t\nprimitive b @t', 1],
  ['a stopped resource', `${A}\n${B} meta target-role=Stopped`, 1],
  ['one common node', `${A}\n${B}\nlocation x a -inf: n1\nlocation y b -inf: n2`, 1],
  ['an unrelated pattern', `${A}\n${B}\nlocation x /^web/ 10: n1`, 1],
  ['a colocation', `${A}\n${B}\ncolocation x inf: a b`, 1],
  [
    'separate primaries',
    `${A}\n${B}\nclone as a meta promotable=true\nclone bs b meta promotable=true\ncolocation x -inf: as:Promoted bs:Promoted`,
    1,
  ],
  [
    'rules on a transient attribute',
    `${A}\n${B}\nlocation x a rule -inf: side eq 1\nlocation y b rule -inf: side eq 2`,
    0,
  ],
  [
    'separate groups',
    `${A}\n${B}\nprimitive i Dummy\nprimitive j Dummy\ngroup g i a\ngroup h j b\ncolocation x -inf: i j`,
    0,
  ],
  ['another directory', `${A}\n${B}2`, 0],
  ['other nodes', `${A}\n${B}\nlocation x a rule -inf: #uname ne n1\nlocation y b -inf: n1`, 0],
  [
    'an opt-in cluster',
    `${A}\n${B}\nproperty symmetric-cluster=false\nlocation x a 1: n1\nlocation y b 1: n2`,
    0,
  ],
  ['an anti-colocation', `${A}\n${B}\ncolocation x -inf: a b`, 0],
])('two databases with %s', (_name, text, count) => {
  const found = findSharedData(readConfiguration(text), ['n1', 'n2', 'n3']);
  expect(found.filter(({ level }) => level === 'error')).toHaveLength(count);
});

test('the leader refuses a second resource on a data directory, and warns of one that is stored', () => {
  const cluster = new CrmCluster(`${FENCING}\n${A}`);
  const id = cluster.configure('n1', readConfiguration(`${A}\n${B}`));
  cluster.run(1000);
  expect(JSON.stringify(cluster.answers.get(id))).toContain('a and b have the same data directory');
  vi.mocked(sharedDataError).mockReturnValueOnce(undefined);
  cluster.load(B);
  cluster.load('property batch-limit=7');
  const status = cluster.leader()?.node?.status();
  expect(status && warningsOf(status).map(({ code }) => code)).toContain('SHARED_DATA');
});
