import type { RandomChoices } from '../random.ts';
import { NODE_ATTRIBUTES } from './known-values.ts';
import { allPrimitives, type Cluster, setPair } from './mutable-cluster.ts';

export function varyNodeAttribute(random: RandomChoices, { configuration, status }: Cluster): void {
  const [name, values] = random.pick(Object.entries(NODE_ATTRIBUTES));
  const value = random.pick(values);
  if (status.nodes.length > 0 && random.chance(0.5)) {
    const { id, transientAttributes } = random.pick(status.nodes);
    setPair(transientAttributes, `status-${id}`, name, value);
  } else {
    const { id, attributes } = random.pick(configuration.nodes);
    setPair(attributes, `nodes-${id}`, name, value);
  }
}

export function varyNodeState(random: RandomChoices, { status }: Cluster): void {
  const members = status.nodes.filter(({ remoteNode }) => !remoteNode);
  if (members.length === 0) return;
  const node = random.pick(members);
  const change = random.pick([
    { inCcm: random.pick(['true', 'false', '1699999000', '0']) },
    { crmd: random.pick(['online', 'offline', '1699999000', '0']) },
    { join: random.pick(['member', 'down', 'pending', 'banned']) },
    { expected: random.pick(['member', 'down']) },
    { inCcm: '1699990000', crmd: 'offline', join: 'down', expected: 'down' },
  ]);
  Object.assign(node, change);
}

/** Fails the connection to a remote node. It may also mark the node as fenced and set `reconnect_interval`. */
export function loseRemote(random: RandomChoices, cluster: Cluster): void {
  const connection = allPrimitives(cluster).find(({ type }) => type === 'remote');
  if (connection === undefined) return;
  if (random.chance(0.6))
    setPair(
      connection.params,
      `${connection.id}-params`,
      'reconnect_interval',
      random.pick(['10s', '2min', '2h']),
    );
  const state = cluster.status.nodes.find(({ name }) => name === connection.id);
  if (state && random.chance(0.6)) {
    state.inCcm = 'false';
    state.nodeFenced = random.pick(['1699999990', '1', '0']);
  }
  for (const { resources } of cluster.status.nodes) {
    const operations = resources.find(({ id }) => id === connection.id)?.operations ?? [];
    const monitor = operations.find(({ intervalMs }) => intervalMs > 0);
    if (monitor === undefined) continue;
    const isTaken = operations.some((each) => each !== monitor && each.id.endsWith('_last_failure_0'));
    monitor.rcCode = 1;
    monitor.opStatus = random.pick([4, 8]);
    if (!isTaken) monitor.id = `${connection.id}_last_failure_0`;
    monitor.transitionMagic = `${monitor.opStatus}:1;${monitor.transitionKey}`;
  }
}

/** Adds a remote, guest or bundle node to the node list, as happens once it has a permanent attribute. */
export function listNode(random: RandomChoices, { configuration, status }: Cluster): void {
  const replicas = configuration.resources.flatMap((each) =>
    each.kind === 'bundle' && each.child ? [`${each.id}-0`, `${each.id}-1`] : [],
  );
  const others = status.nodes.filter(({ remoteNode }) => remoteNode).map(({ name }) => name);
  const name = random.pick([...replicas, ...replicas, ...others, 'left-over']);
  if (configuration.nodes.some((node) => node.name === name)) return;
  const score = random.chance(0.2) ? { score: random.pick(['10', '-INFINITY']) } : {};
  configuration.nodes.push({ id: name, name, type: 'remote', ...score, attributes: [], utilization: [] });
  const listed = configuration.nodes.at(-1);
  if (listed) setPair(listed.attributes, `nodes-${name}`, 'site', random.pick(['a', 'b']));
}

export function scoreNode(random: RandomChoices, { configuration }: Cluster): void {
  random.pick(configuration.nodes).score = random.pick(['30', '-30', 'INFINITY', '-INFINITY']);
}
