import { replicatedDatabase, StackCluster } from '@holdfast/in-memory-cluster';
import { type ClusterInformation, OCF } from '@holdfast/model';
import { computePreview, previewLines } from '@holdfast/what-if';
import { describe, expect, test } from 'vitest';

const METADATA = `<resource-agent name="db"><parameters>
<parameter name="state"><content type="string"/></parameter>
<parameter name="level" reloadable="1"><content type="string"/></parameter>
</parameters><actions><action name="reload-agent" timeout="20"/></actions></resource-agent>`;
const MONITORS = 'op monitor interval=1s op monitor interval=900ms role=Promoted';

function runningStack(monitors = MONITORS, promoteCode?: number) {
  const cluster = new StackCluster('property priority-fencing-delay=0');
  if (promoteCode !== undefined) cluster.faults.set('n1 promote db', promoteCode);
  const setLevel = (level: number) =>
    cluster.load(`primitive db ocf:test:db params level=${level} ${monitors}`, 4000);
  cluster.metadata = METADATA;
  cluster.load(
    replicatedDatabase().replace(/.*/, `primitive db ocf:test:db params level=1 ${monitors}`),
    4000,
  );
  expect(cluster.primaries('db')).toEqual(['n1']);
  cluster.takeOperations();
  return { cluster, setLevel };
}

function restartDaemon(cluster: StackCluster, host: string): void {
  cluster.kill(host, false);
  cluster.run(200);
  cluster.boot(host);
  cluster.run(10_000);
}

const roleChanges = (cluster: StackCluster) =>
  cluster.takeOperations().filter((line) => / (start|stop|promote|demote) db$/.test(line));

describe.each([
  ['that the cluster has promoted', false, undefined],
  ['whose promotion was degraded', false, OCF.degraded],
  ['that a probe has found promoted', true, undefined],
])('a reloaded instance %s', (_, isProbed, promoteCode) => {
  test('is demoted before another is promoted, even if the move is planned again halfway', () => {
    const { cluster, setLevel } = runningStack(MONITORS, promoteCode);
    if (isProbed) restartDaemon(cluster, 'n1');
    for (const level of [2, 3]) setLevel(level);
    cluster.slow.set('n1 stop address', 1000);
    // The monitor of the promoted role is cancelled at once, and the demotion waits for the address.
    cluster.load('location move dbs role=Promoted 1000: n2', 300);
    cluster.load('location other address 1: n3', 0);
    expect(cluster.run(8000, () => cluster.primaries('db').length > 1)).toBe(false);
    expect(roleChanges(cluster)).toEqual(['n1 demote db', 'n2 promote db']);
  });

  test('is reloaded only once, although its daemon restarts', () => {
    const { cluster, setLevel } = runningStack(MONITORS, promoteCode);
    if (isProbed) restartDaemon(cluster, 'n1');
    let reloads = 0;
    const { onRun } = cluster;
    cluster.onRun = (host, run) => {
      if (host === 'n1' && run.operation === 'reload-agent') reloads++;
      onRun?.(host, run);
    };
    setLevel(2);
    restartDaemon(cluster, 'n1');
    expect([reloads, roleChanges(cluster), cluster.where('address')]).toEqual([1, [], ['n1']]);
  });
});

test('a reload that exits with "not running" is no evidence of a stop', () => {
  const { cluster, setLevel } = runningStack();
  cluster.faults.set('n1 reload-agent db', OCF.notRunning);
  setLevel(2);
  expect(roleChanges(cluster).slice(0, 2)).toEqual(['n1 demote db', 'n1 stop db']);
});

test('an instance gives up its role by a degraded demotion', () => {
  const { cluster } = runningStack();
  for (const operation of ['demote', 'monitor']) cluster.faults.set(`n1 ${operation} db`, OCF.degraded);
  cluster.load('location move dbs role=Promoted 1000: n2', 8000);
  expect(cluster.primaries('db')).toEqual(['n2']);
});

test('a reload does not make a demoted instance promoted again', () => {
  const { cluster, setLevel } = runningStack();
  cluster.load('location move dbs role=Promoted 1000: n2', 4000);
  setLevel(2);
  expect(roleChanges(cluster)).toEqual(['n1 demote db', 'n2 promote db']);
});

test('instances that change their role after a restart of their daemons are still reloaded', () => {
  const { cluster, setLevel } = runningStack();
  for (const host of ['n1', 'n2']) restartDaemon(cluster, host);
  cluster.load('location move dbs role=Promoted 1000: n2', 4000);
  setLevel(2);
  expect(roleChanges(cluster)).toEqual(['n1 demote db', 'n2 promote db']);
});

test('the preview of a reload keeps the role, even if no monitor of that role confirms it', () => {
  const { cluster } = runningStack('op monitor interval=1s');
  const { policy } = cluster;
  const inputs: ClusterInformation[] = [];
  cluster.policy = (input) => {
    inputs.push(input);
    return policy(input);
  };
  cluster.load('location other address 1: n3', 1000);
  const now = inputs.at(-1)!;
  const changed = JSON.parse(JSON.stringify(now).replace('"level","value":"1"', '"level","value":"2"'));
  expect(previewLines(computePreview(now, changed))).toEqual([
    'db reloads on n1',
    'db reloads on n2',
    'db reloads on n3',
  ]);
});
