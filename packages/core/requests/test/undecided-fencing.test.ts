import { readConfiguration } from '@holdfast/formats';
import { CrmCluster, clusterWith, serviceOn } from '@holdfast/in-memory-cluster';
import { warningsOf } from '@holdfast/protocol';
import { afterEach, expect, test, vi } from 'vitest';
import { undecidedFencingError } from '../src/undecided-fencing-error.ts';

// The spy lets a test store a configuration that an earlier version accepted.
vi.mock('../src/undecided-fencing-error.ts', { spy: true });

afterEach(() => void vi.mocked(undecidedFencingError).mockReset());

const device = (id: string, agent: string, nodes = 'n1 n2 n3') =>
  `primitive ${id} stonith:${agent} params pcmk_host_list="${nodes}"`;
const OUTLETS = `${device('a', 'fence_apc')}\n${device('b', 'fence_wti')}`;

function answerTo(text: string): string {
  const cluster = new CrmCluster('');
  const id = cluster.configure('n1', readConfiguration(text));
  cluster.run(1000, () => cluster.answers.has(id));
  return JSON.stringify(cluster.answers.get(id));
}

function stored(text: string) {
  vi.mocked(undecidedFencingError).mockReturnValue(undefined);
  const world = clusterWith(3, text, serviceOn('db', 'n3'));
  const warnings = () =>
    warningsOf(world.leader()!.node!.status()!).filter(({ code }) => code === 'FENCING_UNDECIDED');
  return { world, warnings };
}

test.each([
  ['an unknown agent', device('a', 'fence_acme'), 'provides=power'],
  [
    'an unknown agent with a misspelt kind',
    `${device('a', 'fence_acme')} meta provides=pwoer`,
    'provides=power',
  ],
  ['an unknown agent in a template', 'rsc_template t stonith:fence_acme\nprimitive a @t', 'provides=power'],
  ['two outlets of one node', OUTLETS, 'fencing_topology n1: a,b'],
])('%s is refused', (_, text, remedy) => {
  expect(answerTo(text)).toContain('FENCING_UNDECIDED');
  expect(answerTo(text)).toContain(remedy);
});

test.each([
  ['a declared power device', `${device('a', 'fence_acme')} meta provides=power`],
  ['a declared fabric device', `${device('a', 'fence_acme')} meta provides=unfencing`],
  ['outlets in one level', `${OUTLETS}\nfencing_topology pattern:n. a,b`],
  ['outlets that the operator calls alternatives', `${OUTLETS}\nfencing_topology pattern:n. a b`],
  ['outlets of different nodes', `${device('a', 'fence_apc', 'n1')}\n${device('b', 'fence_apc', 'n2 n3')}`],
  ['an outlet beside a hypervisor', `${device('a', 'fence_apc')}\n${device('b', 'fence_virsh')}`],
])('%s is accepted', (_, text) => {
  expect(answerTo(text)).toContain('"ok":true');
});

test('a stored device of unknown kind is named, and confirms no fencing', () => {
  const { world, warnings } = stored(device('a', 'fence_acme'));
  expect(warnings()).toMatchObject([{ resources: ['a'] }]);
  world.kill('n3', true);
  world.run(30_000);
  expect([world.where('db'), world.fenceRuns.filter((run) => / (off|reboot) /.test(run))]).toEqual([[], []]);
});

test('stored outlets are named, and are all switched off before a recovery', () => {
  const { world, warnings } = stored(OUTLETS);
  expect(warnings()).toMatchObject([{ resources: ['a', 'b'] }]);
  world.kill('n3', true);
  expect(world.run(30_000, () => world.where('db').length > 0)).toBe(true);
  expect(world.fenceRuns.filter((run) => run.endsWith(' off n3'))).toHaveLength(2);
});

test.each([
  ['', 1],
  ['rsc_defaults requires=fencing', 0],
  ['rsc_defaults requires=unfencing', 0],
])('a fabric device with "%s" causes %i warnings', (defaults, count) => {
  expect(stored(`${device('a', 'fence_scsi')}\n${defaults}`).warnings()).toHaveLength(count);
});
