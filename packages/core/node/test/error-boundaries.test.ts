// @module-tag system

import { CrmCluster, FENCING, NODES, service } from '@holdfast/in-memory-cluster';
import { warningsOf } from '@holdfast/protocol';
import { afterEach, expect, test, vi } from 'vitest';
import * as engineInput from '../../planning/src/engine-input/cluster-view.ts';
import { FailoverPreparation } from '../../planning/src/schedule/failover-preparation.ts';
import { StartRetries } from '../../planning/src/schedule/start-retries.ts';
import { DrainCoordinator } from '../../requests/src/drain/drain-coordinator.ts';
import * as unsupported from '../../requests/src/unsupported-error.ts';
import * as databases from '../../status/src/database-health.ts';
import * as dlm from '../../status/src/dlm-warnings.ts';
import * as drbd from '../../status/src/drbd-health.ts';
import { LossForecaster } from '../../status/src/loss-forecaster.ts';
import * as resources from '../../status/src/resource-reports.ts';

vi.mock('../../requests/src/unsupported-error.ts', { spy: true });
vi.mock('../../planning/src/engine-input/cluster-view.ts', { spy: true });
vi.mock('../../status/src/database-health.ts', { spy: true });
vi.mock('../../status/src/dlm-warnings.ts', { spy: true });
vi.mock('../../status/src/drbd-health.ts', { spy: true });
vi.mock('../../status/src/resource-reports.ts', { spy: true });

afterEach(() => {
  vi.resetAllMocks();
  vi.restoreAllMocks();
});

function fail(): never {
  throw new TypeError('injected');
}

const codesOf = (cluster: CrmCluster) => warningsOf(cluster.status()).map(({ code }) => code);

test.each([
  ['the status of databases', () => vi.mocked(databases.databaseHealth), 'Started'],
  ['the status of DRBD', () => vi.mocked(drbd.drbdHealth), 'Started'],
  ['the cluster warnings', () => vi.mocked(dlm.dlmWarnings), 'Started'],
  ['the cluster status', () => vi.mocked(resources.resourceReports), 'Unknown'],
  ['the forecast', () => vi.spyOn(LossForecaster.prototype, 'advance'), 'Started'],
  ['node drains', () => vi.spyOn(DrainCoordinator.prototype, 'advance'), 'Started'],
  ['the preparation of failovers', () => vi.spyOn(FailoverPreparation.prototype, 'advance'), 'Started'],
  ['the retry of failed starts', () => vi.spyOn(StartRetries.prototype, 'advance'), 'Started'],
])('an exception in %s is reported and retried, and does not prevent a failover', (part, spy, role) => {
  const cluster = new CrmCluster(`${FENCING}\n${service('web')}`);
  const broken = spy();
  broken.mockImplementation(fail);
  cluster.run(12_000);
  const [host = ''] = cluster.where('web');
  cluster.kill(host, true);
  cluster.run(15_000);
  expect(cluster.where('web')).toHaveLength(1);
  expect(cluster.resource('web')?.role).toBe(role);
  expect(warningsOf(cluster.status())).toContainEqual(
    expect.objectContaining({ code: 'PART_FAILED', cause: part }),
  );
  broken.mockRestore();
  cluster.run(70_000);
  expect(codesOf(cluster)).not.toContain('PART_FAILED');
  expect(cluster.resource('web')?.role).toBe('Started');
});

test('a leader that cannot build the input of the policy engine holds still, and accepts the change that repairs it', () => {
  const cluster = new CrmCluster(`${FENCING}\n${service('web')}`);
  const build = vi.mocked(engineInput.clusterView);
  const poison = (...[options, read]: Parameters<typeof engineInput.clusterView>) => {
    if (options.facts.primitives.has('poison')) fail();
    build.mockReset();
    const view = build(options, read);
    build.mockImplementation(poison);
    return view;
  };
  build.mockImplementation(poison);
  cluster.takeOperations();
  cluster.load(service('poison'), 30_000);
  expect(cluster.takeOperations()).toEqual([]);
  expect(cluster.resource('web')?.role).toBe('Unknown');
  expect(codesOf(cluster)).toContain('PART_FAILED');
  expect(cluster.logged('policy-failed').length).toBeGreaterThan(1);
  const preview = cluster.request('n1', { kind: 'preview' });
  cluster.run(100);
  expect(cluster.answers.get(preview)).toMatchObject({ ok: false, error: { code: 'ASSERTION' } });
  cluster.edit((draft) => draft.delete(['poison']), 10_000);
  cluster.load(service('db'), 10_000);
  expect([cluster.where('web').length, cluster.where('db').length]).toEqual([1, 1]);
  expect(NODES.map((name) => cluster.host(name).node?.inspect().incarnation)).toEqual([1, 1, 1]);
});

test('an exception in the validation of a change fails only that request', () => {
  const cluster = new CrmCluster(FENCING);
  vi.mocked(unsupported.unsupportedError).mockImplementationOnce(fail);
  const request = cluster.request('n1', { kind: 'change', change: { operations: [] }, origin: 'test' });
  cluster.run(100);
  expect(cluster.answers.get(request)).toMatchObject({ ok: false, error: { code: 'ASSERTION' } });
  cluster.load(service('web'));
  expect(cluster.where('web')).toHaveLength(1);
});
