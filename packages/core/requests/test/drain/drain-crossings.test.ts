import { CrmCluster, FENCING, forecastLoss, NODES, service } from '@holdfast/in-memory-cluster';
import { privateAttribute } from '@holdfast/model';
import { type DrainAnswer, type DrainRequest, FAILING_CHECKS_PREFIX } from '@holdfast/protocol';
import { expect, test } from 'vitest';

function clusterOf(text: string): CrmCluster {
  const cluster = new CrmCluster(`${FENCING}\n${text}`);
  cluster.forecaster = forecastLoss;
  return cluster;
}

/** Repeats a step as the client does, and returns the last state. */
function repeat(cluster: CrmCluster, node: string, step: DrainRequest['step'], wanted: DrainAnswer['state']) {
  let state: DrainAnswer['state'] | undefined;
  for (let poll = 0; poll < 30 && state !== wanted; poll++) {
    const id = cluster.request(node, { kind: 'drain', step, id: node, timeoutMs: 600_000, origin: 'test' });
    cluster.run(500);
    const answer = cluster.answers.get(id);
    state = answer?.ok ? (answer.value as DrainAnswer).state : undefined;
  }
  return state;
}

const WEB = `${service('web')}\nlocation home web 10: n3`;

test('a drain keeps its lock and its standby when all daemons restart from a snapshot', () => {
  const cluster = clusterOf(WEB);
  expect(repeat(cluster, 'n3', 'acquire', 'running')).toBe('running');
  expect(repeat(cluster, 'n3', 'rebooting', 'rebooting')).toBe('rebooting');
  cluster.restartFromSnapshot(NODES);
  expect(repeat(cluster, 'n2', 'acquire', 'running')).toBe('queued');
  expect(cluster.where('web')).toHaveLength(1);
  expect(cluster.where('web')).not.toContain('n3');
});

test('maintenance mode that begins while resources move keeps the command from starting', () => {
  const cluster = clusterOf(WEB);
  expect(repeat(cluster, 'n3', 'acquire', 'moving')).toBe('moving');
  cluster.maintenance(true);
  expect(repeat(cluster, 'n3', 'acquire', 'running')).toBe('moving');
  cluster.maintenance(false);
  expect(repeat(cluster, 'n3', 'acquire', 'running')).toBe('running');
});

test('the node of a promoted instance is drained only after another instance is promoted', () => {
  const scores = NODES.map((node, at) => `location top-${node} top role=Promoted ${at + 1}0: ${node}`);
  const attributes = NODES.map((node) => `node ${node} attributes master-db=5`);
  const cluster = clusterOf([service('db'), 'clone top db meta promotable=true', ...scores].join('\n'));
  cluster.load(attributes.join('\n'));
  const promoted = () =>
    cluster.resource('db')?.copies?.flatMap(({ role, node }) => (role === 'Promoted' ? node : []));
  expect(promoted()).toEqual(['n3']);
  expect(repeat(cluster, 'n3', 'acquire', 'running')).toBe('running');
  expect(promoted()).toEqual(['n2']);
  expect(repeat(cluster, 'n3', 'exited', 'completed')).toBe('completed');
  expect(cluster.resource('db')?.nodes).toHaveLength(3);
});

test('a drain waits while its node is the last one that passes a tracked check', () => {
  const cluster = clusterOf(
    `${WEB}\nlocation web-uplink web rule inf: uplink eq 0\nlocation not-n2 web -inf: n2`,
  );
  const setFailing = (node: string, value: string | null) => {
    const name = privateAttribute(`${FAILING_CHECKS_PREFIX}uplink`);
    cluster.request(node, { kind: 'attribute', node, name, value, lifetime: 'reboot', origin: 'test' });
    cluster.run(2000);
  };
  setFailing('n1', 'interface eth1');
  expect(repeat(cluster, 'n3', 'acquire', 'running')).toBe('waiting');
  setFailing('n1', null);
  expect(repeat(cluster, 'n3', 'acquire', 'running')).toBe('running');
});
