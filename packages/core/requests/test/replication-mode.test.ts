import { readConfiguration } from '@holdfast/formats';
import { CrmCluster, FENCING } from '@holdfast/in-memory-cluster';
import { type RevisionedConfiguration, resourceValues } from '@holdfast/model';
import { STRICT_DEFAULT_LEVEL } from '@holdfast/replication';
import { expect, test, vi } from 'vitest';
import { unchosenModeError } from '../src/unchosen-mode-error.ts';

// The spy lets a test store a configuration that an earlier version accepted.
vi.mock('../src/unchosen-mode-error.ts', { spy: true });

const NODES = ['n1', 'n2', 'n3'];

const database = (id: string, params = '', meta = '') => `
primitive ${id} ocf:holdfast:postgres params pgdata=/srv/${id} ${params}
clone ${id}s ${id} meta promotable=true target-role=Stopped ${meta}`;

function answerTo(text: string, nodes = NODES): string {
  const cluster = new CrmCluster('', nodes);
  const id = cluster.configure('n1', readConfiguration(text));
  cluster.run(1000);
  return JSON.stringify(cluster.answers.get(id));
}

test.each([
  ['two nodes', database('pg'), ['n1', 'n2']],
  ['clone-max=2', database('pg', '', 'clone-max=2'), NODES],
  ['a banned node', `${database('pg')}\nlocation x pgs rule -inf: #uname ne n1 and #uname ne n2`, NODES],
  ['two confirmations', database('pg', 'confirmations=2'), NODES],
  ['a template', 'rsc_template t ocf:holdfast:mysql\nprimitive pg @t\nclone pgs pg', ['n1', 'n2']],
])('a new database with %s must choose its mode', (_name, text, nodes) => {
  expect(answerTo(text, nodes)).toContain('DATABASE_MODE_REQUIRED');
});

test.each([
  ['three nodes', database('pg'), NODES],
  ['a replica that is never promoted', `${database('pg')}\nlocation x pgs role=Promoted -inf: n3`, NODES],
  ['two nodes and synchronous=on', database('pg', 'synchronous=on'), ['n1', 'n2']],
  ['two nodes and synchronous=strict', database('pg', 'synchronous=strict'), ['n1', 'n2']],
])('a new database with %s is accepted', (_name, text, nodes) => {
  expect(answerTo(text, nodes)).toContain('"ok":true');
});

test('a database keeps the default when it loses a node, but a pair does not lose its mode', () => {
  const cluster = new CrmCluster(database('a') + database('b', 'synchronous=on', 'clone-max=2'));
  cluster.load(database('a', '', 'clone-max=2'));
  expect(() => cluster.load(database('b', '', 'clone-max=2'))).toThrow();
  expect(JSON.stringify([...cluster.answers.values()].at(-1))).toContain('DATABASE_MODE_REQUIRED');
});

test('the end of an upgrade records the former default in small databases only', () => {
  const cluster = new CrmCluster(FENCING, NODES, STRICT_DEFAULT_LEVEL - 1);
  vi.mocked(unchosenModeError).mockReturnValueOnce(undefined);
  cluster.load(
    database('large') +
      database('small', '', 'clone-max=2') +
      database('chosen', 'synchronous=strict', 'clone-max=2'),
  );
  const modes = () => {
    const id = cluster.request('n1', { kind: 'configuration' });
    cluster.run(1000);
    const answer = cluster.answers.get(id);
    const { state } = (answer?.ok ? answer.value : {}) as { state: RevisionedConfiguration };
    const parameter = resourceValues(state.configuration, 'params');
    return ['large', 'small', 'chosen'].map((each) => parameter(each, 'synchronous'));
  };
  for (const name of NODES) {
    expect(modes()).toEqual([undefined, undefined, 'strict']);
    cluster.stopDaemon(name);
    cluster.featureLevels.delete(name);
    cluster.boot(name);
    cluster.run(10_000);
  }
  expect(modes()).toEqual([undefined, 'on', 'strict']);
});
