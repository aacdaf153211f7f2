import type { ImageReport, StatusReport } from '@holdfast/client';
import { readConfiguration } from '@holdfast/formats';
import { countServices, resourceProblems } from '@holdfast/health';
import { type ClusterInformation, ConfigurationFacts } from '@holdfast/model';
import { computeTransition } from '@holdfast/policy-engine';
import { withBundlesJoined } from '@holdfast/protocol';
import { nodeLossForecast, settle, whyNotPlaced } from '@holdfast/what-if';
import { expect, test } from 'vitest';
import { policyAnswer } from '../../../../core/planning/src/answer/policy-answer.ts';
import { partOf } from '../../../../core/planning/src/engine-input/own-view.ts';
import { reportResources } from '../../../../core/status/src/resource-reports.ts';
import { byResource } from '../../../../core/status/src/resource-state-cache.ts';
import { type NeededImage, neededImages } from '../../src/configuration/needed-images.ts';
import { pullImages } from '../../src/configuration/pull-images.ts';
import { newCluster } from '../../src/example/placement-forecast.ts';
import { isRunning, isStopped, nodesOf } from '../../src/status/resource-state.ts';

const NODES = ['n1', 'n2', 'n3'];
const NOWHERE = 'location only-ssd web rule -inf: not_defined ssd';
const web = (replicas: number, image = 'web:1') =>
  `bundle web podman image=${image} replicas=${replicas} network ip-range-start=192.0.2.10`;
const single = (image: string, node: string) =>
  `primitive db ocf:heartbeat:podman params image=${image} allow_pull=true
location home db inf: ${node}
location never db -inf: n3`;
const cluster = (text: string) => newCluster(readConfiguration(text), NODES);

/** Returns the cluster with other resources and constraints, before it has reacted. */
function changed(now: ClusterInformation, text: string): ClusterInformation {
  const { resources, constraints } = readConfiguration(text);
  return { ...now, configuration: { ...now.configuration, resources, constraints } };
}

function statusOf(now: ClusterInformation): StatusReport {
  const { instances, reasons } = policyAnswer(computeTransition(now));
  const reports = reportResources({
    primitives: new ConfigurationFacts(now.configuration).primitives,
    bundles: ['web'],
    found: byResource(instances),
    held: new Set(),
    away: new Set(),
    refused: new Map(),
    unusable: new Map(),
    waits: new Map(),
    postponed: new Map(),
    nextRetry: () => undefined,
    reasons,
  });
  const resources = withBundlesJoined(reports, now.configuration.resources);
  const rest = {
    quorate: true,
    cluster: {},
    nodes: [],
    failures: [],
    warnings: [],
    fencing: { pending: [] },
  };
  return { resources, ...rest } as unknown as StatusReport;
}

test('a bundle counts as one resource, and its containers can still be named', () => {
  const status = statusOf(cluster(web(2)));
  expect(countServices(status)).toMatchObject({ wanted: 1, well: 1, copies: 2 });
  expect([isRunning(status, 'web'), isStopped(status, 'web')]).toEqual([true, false]);
  expect(nodesOf(status, 'web-podman-1')).toHaveLength(1);
  expect(resourceProblems(status)).toEqual([]);
});

test('a bundle that runs nowhere is an outage', () => {
  const status = statusOf(cluster(`${web(2)}\n${NOWHERE}`));
  expect(countServices(status)).toMatchObject({ wanted: 1, well: 0 });
  expect(resourceProblems(status)).toMatchObject([{ level: 'critical', subjects: ['web'] }]);
});

test('a bundle that lacks a replica is running, with a warning', () => {
  const status = statusOf(cluster(web(4)));
  expect(isRunning(status, 'web')).toBe(true);
  expect(resourceProblems(status)).toMatchObject([
    { level: 'warning', subjects: ['web'], text: 'is running only 3 of 4 replicas' },
  ]);
});

test('a bundle is stopped only when its containers are', () => {
  const stopping = changed(cluster(web(2)), `${web(2)} meta target-role=Stopped`);
  expect(isStopped(statusOf(stopping), 'web')).toBe(false);
  const stopped = statusOf(settle(stopping, 0).information);
  expect(isStopped(stopped, 'web')).toBe(true);
  expect(resourceProblems(stopped)).toEqual([]);
});

test('the forecast names a bundle only if it would lose its last replica', () => {
  expect(nodeLossForecast(cluster(web(3)))('n1')).toEqual([]);
  const pinned = cluster(`${web(2)}\nlocation pin web rule -inf: #uname ne n1`);
  expect(nodeLossForecast(pinned)('n1')).toMatchObject([{ resource: 'web' }]);
  expect(whyNotPlaced(pinned, { resources: ['web'], node: 'n1' })).toBeUndefined();
  expect(whyNotPlaced(pinned, { resources: ['web'], node: 'n2' })).toBeDefined();
});

test('a partial view includes the bundle of a container', () => {
  expect(partOf(cluster(web(2)), new Set(['web-podman-0'])).configuration.resources).toHaveLength(1);
});

async function needs(before: string, after: string): Promise<string[]> {
  const now = cluster(before);
  const found = await neededImages({ now, after: changed(now, after) });
  return found.map(({ image, node, interrupts }) => `${image} ${node}${interrupts ? ' first' : ''}`).sort();
}

test('a new image is needed where a container restarts, and where it may fail over', async () => {
  expect(await needs(single('db:1', 'n1'), single('db:2', 'n1'))).toEqual(['db:2 n1 first', 'db:2 n2']);
  expect(await needs(web(3), web(3, 'web:2'))).toEqual(NODES.map((node) => `web:2 ${node} first`));
});

test('a move needs the image on its target, and other changes need none', async () => {
  expect(await needs(single('db:1', 'n1'), single('db:1', 'n2'))).toEqual(['db:1 n2 first']);
  expect(await needs(web(2), `${web(2)}\nprimitive other ocf:pacemaker:Dummy`)).toEqual([]);
});

test.each<[ImageReport['state'], boolean, boolean, number, number]>([
  ['present', true, true, 0, 0],
  ['failed', true, false, 1, 0],
  ['failed', false, true, 0, 1],
  ['unknown', true, true, 1, 0],
  ['unknown', true, false, 0, 1],
])('a pull that ends as %s (interrupts: %s, new: %s)', async (state, interrupts, isNew, errors, warnings) => {
  const needed: NeededImage = { node: 'n1', runtime: 'podman', image: 'db:2', pull: true, interrupts, isNew };
  const reports: ImageReport[] = [{ state: 'pulling' }, { state, problem: 'manifest unknown' }];
  const lines: string[] = [];
  const client = { pullImage: async () => reports.shift()! };
  const found = await pullImages(client, [needed], (line) => lines.push(line));
  expect([found.errors.length, found.warnings.length]).toEqual([errors, warnings]);
  expect(lines.join()).toContain('pulling db:2 on n1');
});
