import { readConfiguration } from '@holdfast/formats';
import type { ClusterInformation } from '@holdfast/model';
import { expect, test } from 'vitest';
import { computePreview, injectEvents, nodeLossForecast, previewLines, simulate } from '../src/index.ts';

const NOW = 1_800_000_000;
const NODES = ['n1', 'n2', 'n3'];
const DATABASE = [
  'primitive f stonith:fence_x params pcmk_host_check=none op monitor interval=60s',
  'primitive db ocf:pacemaker:Stateful op monitor interval=10s op monitor interval=5s role=Promoted',
  'clone dbs db meta promotable=true',
  'primitive address ocf:pacemaker:Dummy op monitor interval=10s',
  'colocation with-primary inf: address dbs:Promoted',
  'order primary-first inf: dbs:promote address:start',
];

/** Builds a cluster in which the database runs on three nodes with the given promotion scores. */
function running(
  scores: Readonly<Record<string, number>>,
  constraints: readonly string[] = [],
): ClusterInformation {
  const statements = [...NODES.map((node) => `node ${node}`), ...DATABASE, ...constraints];
  const input: ClusterInformation = {
    header: { 'have-quorum': '1', 'execution-date': String(NOW) },
    configuration: readConfiguration(statements.join('\n')),
    status: { nodes: [], tickets: [] },
  };
  let { information } = injectEvents(input, { nodesUp: NODES }, NOW);
  const nodes = information.status.nodes.map((node) => {
    const score = scores[node.name];
    const pairs =
      score === undefined ? [] : [{ id: `s-${node.name}`, name: 'master-db', value: String(score) }];
    return { ...node, transientAttributes: [{ id: `t-${node.name}`, rules: [], pairs }] };
  });
  information = { ...information, status: { ...information.status, nodes } };
  for (let round = 0; round < 6; round++) information = simulate(information).playback.information;
  return information;
}

/** Returns the preview lines for putting `node` in standby. */
function standbyOf(node: string, now: ClusterInformation): string[] {
  const attributes = [{ id: 'a', rules: [], pairs: [{ id: 'p', name: 'standby', value: 'on' }] }];
  const nodes = now.configuration.nodes.map((each) => (each.name === node ? { ...each, attributes } : each));
  return previewLines(computePreview(now, { ...now, configuration: { ...now.configuration, nodes } }));
}

const REFUSED = 'its agent does not currently allow any other instance to be promoted';

test.each([
  ['have told no promotion score yet', { n1: 1000 }],
  ['are not allowed to be promoted', { n1: 1000, n2: -1, n3: -5 }],
])('forecasts the loss of the promoted role when the other instances %s', (_, scores) => {
  const now = running(scores);
  const losses = nodeLossForecast(now);
  expect(losses('n1')).toEqual([
    { resource: 'db', unpromoted: true, reason: REFUSED },
    expect.objectContaining({ resource: 'address' }),
  ]);
  expect([losses('n2'), losses('n3')]).toEqual([[], []]);
  const preview = standbyOf('n1', now);
  expect(preview).toContain('db stops on n1 and does not start on another node: the node is in standby');
  expect(preview).toContain(`db is demoted on n1 and is not promoted on another node: ${REFUSED}`);
});

test('forecasts no loss if one other instance can be promoted', () => {
  const now = running({ n1: 1000, n3: 100 });
  expect(NODES.map(nodeLossForecast(now))).toEqual([[], [], []]);
  const preview = standbyOf('n1', now);
  expect(preview).toContain('db is promoted on n3 instead of n1');
  expect(preview.join()).not.toContain('is demoted');
});

test('names the constraint that prevents the promotion of another instance', () => {
  const ban = ['location home dbs rule $role=Promoted -inf: #uname eq n2'];
  expect(nodeLossForecast(running({ n1: 1000, n2: 100, n3: -1 }, ban))('n1')[0]?.reason).toBe(
    'n2: promotion banned by home; n3: its agent does not allow promotion',
  );
});

test('does not cite promotion scores when target-role=Unpromoted causes the demotion', () => {
  const now = running({ n1: 1000, n2: 100 });
  const meta = [{ id: 'm', rules: [], pairs: [{ id: 'r', name: 'target-role', value: 'Unpromoted' }] }];
  const resources = now.configuration.resources.map((each) => (each.id === 'dbs' ? { ...each, meta } : each));
  const preview = previewLines(
    computePreview(now, { ...now, configuration: { ...now.configuration, resources } }),
  );
  expect(preview).toContain('db is demoted on n1 and is not promoted on another node');
});
