import { readConfiguration } from '@holdfast/formats';
import { type ClusterInformation, removalMarkerId } from '@holdfast/model';
import { expect, test } from 'vitest';
import { computePreview, injectEvents, nodeLossForecast, previewLines, simulate } from '../src/index.ts';

const NOW = 1_800_000_000;
const NODES = ['n1', 'n2', 'n3'];
const FENCE = 'primitive f stonith:fence_x params pcmk_host_check=none op monitor interval=60s';

/** Builds a settled three-node cluster with the given configuration statements. */
function running(...statements: readonly string[]): ClusterInformation {
  const input: ClusterInformation = {
    header: { 'have-quorum': '1', 'execution-date': String(NOW) },
    configuration: readConfiguration(
      [...NODES.map((node) => `node ${node}`), FENCE, ...statements].join('\n'),
    ),
    status: { nodes: [], tickets: [] },
  };
  let { information } = injectEvents(input, { nodesUp: NODES }, NOW);
  for (let round = 0; round < 4; round++) information = simulate(information).playback.information;
  return information;
}

/** Returns the preview lines for replacing the configuration `before` with `after`. */
function previewChange(before: readonly string[], after: readonly string[]): string[] {
  const now = running(...before);
  const { configuration } = running(...after);
  return previewLines(computePreview(now, { ...now, configuration }));
}

const WEB = 'primitive web ocf:pacemaker:Dummy op monitor interval=10s';
const AT = (node: string): string => `location at web 100: ${node}`;

test('previews the move and the deletion of a resource', () => {
  expect(previewChange([WEB, AT('n1')], [WEB, AT('n2')])).toEqual(['web stops on n1 and starts on n2']);
  expect(previewChange([WEB, AT('n1')], [])).toEqual([
    'web stops on n1 and does not start on another node: it is removed from the configuration',
  ]);
  expect(previewChange([WEB, AT('n1')], [WEB, AT('n1')])).toEqual([]);
});

test('says why the second member of a stopped group does not start when it is asked to', () => {
  const group = (meta: string) => [
    'primitive ip ocf:pacemaker:Dummy',
    `primitive web ocf:pacemaker:Dummy ${meta}`,
    'group site ip web meta target-role=Stopped',
  ];
  expect(previewChange(group(''), group('meta target-role=Started'))).toEqual([
    'web does not start on any node: must run with the other members of its group',
  ]);
});

test('previews a deleted resource that stays in the configuration until it has stopped', () => {
  const now = running(WEB, AT('n1'));
  const [web, ...others] = now.configuration.resources.toSorted((one) => (one.id === 'web' ? -1 : 1));
  const pairs = [{ id: 'role', name: 'target-role', value: 'Stopped' }];
  const marked = { ...web!, meta: [{ id: removalMarkerId('web'), rules: [], pairs }] };
  const after = { ...now, configuration: { ...now.configuration, resources: [marked, ...others] } };
  expect(previewLines(computePreview(now, after))).toEqual([
    'web stops on n1 and does not start on another node: it is removed from the configuration',
  ]);
});

test('the stop of a fence device is not disruptive while some node may still use the device', () => {
  const device = ['primitive power stonith:fence_x op monitor interval=60s', 'location no2 power -inf: n2'];
  const now = running(...device, 'location no3 power -inf: n3');
  const stopOf = (configuration: ClusterInformation['configuration']) =>
    computePreview(now, { ...now, configuration }).steps.find(({ subject }) => subject === 'power');
  const attributes = [{ id: 'a', rules: [], pairs: [{ id: 'p', name: 'standby', value: 'on' }] }];
  const nodes = now.configuration.nodes.map((each) => (each.id === 'n1' ? { ...each, attributes } : each));
  expect(stopOf({ ...now.configuration, nodes })).toMatchObject({ kind: 'stop', hurts: false });
  const banned = running(...device, 'location no3 power -inf: n3', 'location no1 power -inf: n1');
  expect(stopOf(banned.configuration)).toMatchObject({ kind: 'stop', hurts: true });
  expect(stopOf(running().configuration)).toMatchObject({ kind: 'stop', hurts: true });
});

test('changed parameters restart a resource and its dependents', () => {
  const db = 'primitive db ocf:pacemaker:Dummy params fake=1 op monitor interval=10s';
  const rest = [WEB, 'order o db web', 'colocation c inf: web db', AT('n1')];
  const lines = previewChange([db, ...rest], [db.replace('fake=1', 'fake=2'), ...rest]);
  expect(lines).toEqual([
    expect.stringMatching(/^db restarts on n1: .*definition/),
    expect.stringMatching(/^web restarts on n1/),
  ]);
});

test('gives the reason for each node when a resource can no longer run anywhere', () => {
  const bans = [
    'location never web -inf: n1',
    'location nor web -inf: n2',
    'property x: symmetric-cluster=true',
  ];
  expect(previewChange([WEB, AT('n1')], [WEB, ...bans, 'location not web -inf: n3'])).toEqual([
    'web stops on n1 and does not start on another node: n1: banned by never; n2: banned by nor; n3: banned by not',
  ]);
  expect(previewChange([WEB, AT('n1')], [`${WEB} meta target-role=Stopped`, AT('n1')])).toEqual([
    'web stops on n1 and does not start on another node: configured to be stopped (target-role)',
  ]);
});

test('reports that a new resource starts, or why it cannot run anywhere', () => {
  expect(previewChange([], [WEB, AT('n3')])).toEqual(['web starts on n3']);
  expect(previewChange([], [WEB, 'location l web rule -inf: defined #uname'])).toEqual([
    'web does not start on any node: banned by l',
  ]);
});

test('reports the instances of a clone together, and reports promotions', () => {
  const db = 'primitive db ocf:pacemaker:Stateful op monitor interval=10s';
  const clone = (max: number): string => `clone dbs db meta promotable=true clone-max=${max}`;
  const place = (node: string): string => `location p dbs rule $role=Promoted 50: #uname eq ${node}`;
  expect(previewChange([db, clone(3), place('n1')], [db, clone(3), place('n2')])).toEqual([
    'db is promoted on n2 instead of n1',
  ]);
  expect(previewChange([db, clone(3), place('n1')], [db, clone(2), place('n1')])).toEqual([
    expect.stringMatching(/^db stops on n\d and does not start on another node/),
  ]);
});

test('reports only the effects of the change itself', () => {
  const now = running(WEB, AT('n1'));
  const { information } = injectEvents(now, { nodesFail: ['n1'] }, NOW);
  const more = readConfiguration(
    [...NODES.map((node) => `node ${node}`), FENCE, WEB, AT('n1'), 'primitive db ocf:pacemaker:Dummy'].join(
      '\n',
    ),
  );
  const preview = computePreview(information, { ...information, configuration: more });
  expect(previewLines(preview)).toEqual([expect.stringMatching(/^db starts on n[23]$/)]);
});

test('explains a blocked dependent by its prerequisite instead of by node', () => {
  const DB = 'primitive db ocf:pacemaker:Dummy op monitor interval=10s';
  const bans = ['location b2 db -inf: n2', 'location b3 db -inf: n3'];
  const now = running(WEB, DB, ...bans, 'order o Mandatory: db web');
  expect(nodeLossForecast(now)('n1')).toEqual([
    { resource: 'db', reason: expect.stringContaining('banned by b2') },
    { resource: 'web', reason: 'it depends on db, which is not running' },
  ]);
});

test('reports downtime for a resource that stops immediately but starts only after a lost node is fenced', () => {
  const { information: lost } = injectEvents(running(WEB, AT('n1')), { nodesFail: ['n3'] }, NOW);
  const preview = (...statements: readonly string[]) =>
    computePreview(lost, { ...lost, configuration: running(...statements).configuration });
  const reported = (...statements: readonly string[]) =>
    preview(...statements).steps.map((step) => [...previewLines({ steps: [step] }), step.hurts]);
  const why = 'the start waits until n3 is fenced';
  expect(reported(WEB, AT('n1'), 'location no web -inf: n1')).toEqual([
    [`web stops on n1 and starts on n2: ${why}`, true],
  ]);
  expect(reported(WEB.replace('Dummy', 'Dummy params fake=2'), AT('n1'))).toEqual([
    [`web restarts on n1: ${why}`, true],
  ]);
  // The resource keeps running until n3 is fenced.
  expect(reported(WEB, AT('n2'))).toEqual([['web stops on n1 and starts on n2', false]]);
});

/** Returns the cluster in maintenance, where monitors are cancelled, after some resources have exited on n1. */
function exitedInMaintenance(statements: readonly string[], ids: readonly string[]): ClusterInformation {
  const { status, ...rest } = running(...statements);
  const nodes = status.nodes.map((node) => ({
    ...node,
    resources: node.resources.map((history) => ({
      ...history,
      operations: history.operations.filter(({ intervalMs }) => intervalMs === 0),
      ...(node.name === 'n1' && ids.includes(history.id) && { exited: true as const }),
    })),
  }));
  const { configuration } = running(...statements, 'property maintenance-mode=true');
  return { ...rest, configuration, status: { ...status, nodes } };
}

test('previews the recovery of services that have exited in maintenance, once that ends', () => {
  const ids = Array.from({ length: 10 }, (_, at) => `job${at}`);
  const jobs = ids.flatMap((id) => [WEB.replace('web', id), `location at-${id} ${id} 100: n1`]);
  const statements = [...jobs, WEB, AT('n1'), 'order after Mandatory: job0 web'];
  const now = exitedInMaintenance(statements, ids);
  expect(previewLines(computePreview(now, now))).toEqual([]);
  const { configuration } = running(...statements);
  expect(previewLines(computePreview(now, { ...now, configuration }))).toEqual([
    ...ids.map((id) => `${id} restarts on n1: its process has exited on n1`),
    expect.stringMatching(/^web restarts on n1: .*job0/),
  ]);
});

test('says that a service has exited already when it previews the loss of its node', () => {
  const statements = [WEB, AT('n1')];
  const now = exitedInMaintenance(statements, ['web']);
  const { information } = injectEvents(now, { nodesDown: ['n1'] }, NOW);
  expect(previewLines(computePreview(now, information))).toContainEqual(
    expect.stringMatching(/^web stops on n1 .*its process has exited on n1$/),
  );
});
