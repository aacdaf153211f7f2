import type { OperationDefinition } from '@holdfast/model';
import type { RandomChoices } from '../random.ts';
import {
  AGENT_CLASSES,
  CLONE_META,
  CLUSTER_OPTIONS,
  GROUP_META,
  GUEST_META,
  type KnownValues,
  OPERATION_ATTRIBUTES,
  RESOURCE_META,
} from './known-values.ts';
import { allPrimitives, allResources, type Cluster, type Mutable, setPair } from './mutable-cluster.ts';

function pickPair(random: RandomChoices, values: KnownValues): [string, string] {
  const [name, texts] = random.pick(Object.entries(values));
  return [name, random.pick(texts)];
}

export function varyOption(random: RandomChoices, { configuration }: Cluster): void {
  setPair(configuration.options, 'cib-bootstrap-options', ...pickPair(random, CLUSTER_OPTIONS));
}

export function varyMeta(random: RandomChoices, cluster: Cluster): void {
  const resource = random.pick(allResources(cluster));
  const own = { primitive: RESOURCE_META, group: GROUP_META, clone: CLONE_META, bundle: RESOURCE_META };
  const isGuest = resource.meta.some(({ pairs }) => pairs.some(({ name }) => name === 'remote-node'));
  const known = isGuest && random.chance(0.5) ? GUEST_META : own[resource.kind];
  const values = random.chance(0.4) ? RESOURCE_META : known;
  setPair(resource.meta, `${resource.id}-meta`, ...pickPair(random, values));
}

/** Returns an existing operation of a random primitive, or adds one that resources rarely define. */
function anyOperation(random: RandomChoices, cluster: Cluster): Mutable<OperationDefinition> | undefined {
  const candidates = allPrimitives(cluster).filter(({ template }) => template === undefined);
  if (candidates.length === 0) return undefined;
  const { id, operations } = random.pick(candidates);
  if (operations.length > 0 && random.chance(0.5)) return random.pick(operations);
  const name = random.pick([
    'start',
    'stop',
    'monitor',
    'promote',
    'demote',
    'notify',
    'migrate_to',
    'reload',
  ]);
  const known = operations.find(
    ({ name: other, attributes }) => other === name && attributes['interval'] === '0',
  );
  if (known) return known;
  const made = { id: `${id}-${name}-0`, name, attributes: { interval: '0' }, params: [], meta: [] };
  operations.push(made);
  return made;
}

export function varyOperation(random: RandomChoices, cluster: Cluster): void {
  const operation = anyOperation(random, cluster);
  if (operation === undefined) return;
  const [name, value] = pickPair(random, OPERATION_ATTRIBUTES);
  // Only recurring operations have a role.
  if (name === 'role' && operation.attributes['interval'] === '0') return;
  if (random.chance(0.2) && name !== 'role') setPair(operation.meta, `${operation.id}-meta`, name, value);
  else operation.attributes[name] = value;
}

export function varyOperationParameters(random: RandomChoices, cluster: Cluster): void {
  const operation = anyOperation(random, cluster);
  if (operation) setPair(operation.params, `${operation.id}-params`, 'verbose', random.pick(['1', '2']));
}

export function varyClass(random: RandomChoices, cluster: Cluster): void {
  const plain = allPrimitives(cluster).filter(({ type }) => type === 'Dummy');
  if (plain.length === 0) return;
  const primitive = random.pick(plain);
  primitive.class = random.pick(AGENT_CLASSES);
  delete primitive.provider;
  for (const { resources } of cluster.status.nodes) {
    for (const history of resources) {
      if (history.id.replace(/:\d+$/, '') !== primitive.id || random.chance(0.1)) continue;
      history.class = primitive.class;
      delete history.provider;
    }
  }
}

export function varyCapacity(random: RandomChoices, cluster: Cluster): void {
  const { options, nodes } = cluster.configuration;
  setPair(
    options,
    'cib-bootstrap-options',
    'placement-strategy',
    random.pick(['utilization', 'balanced', 'minimal']),
  );
  for (const { id, utilization } of nodes)
    setPair(utilization, `nodes-${id}-capacity`, 'cpu', String(random.integer(1, 8)));
  for (const { id, utilization } of allPrimitives(cluster))
    if (random.chance(0.7)) setPair(utilization, `${id}-use`, 'cpu', String(random.integer(1, 4)));
}

/** Makes a fence device provide unfencing, so that nodes must be unfenced before they run resources. */
export function varyUnfencing(random: RandomChoices, cluster: Cluster): void {
  const device = allPrimitives(cluster).find((each) => each.class === 'stonith');
  if (device === undefined) return;
  setPair(device.meta, `${device.id}-meta`, 'provides', 'unfencing');
  if (random.chance(0.5)) setPair(device.params, `${device.id}-params`, 'pcmk_host_list', 'node1 node2');
  for (const state of cluster.status.nodes)
    if (random.chance(0.6))
      setPair(
        state.transientAttributes,
        `status-${state.id}`,
        '#node-unfenced',
        random.pick(['1699990000', '0']),
      );
}

/** Removes a resource and its constraints from the configuration. Its history remains as an orphan. */
export function removeResource(random: RandomChoices, { configuration }: Cluster): void {
  if (configuration.resources.length < 2) return;
  const gone = random.pick(configuration.resources);
  const names = new Set([...JSON.stringify(gone).matchAll(/"id":"([^"]+)"/g)].map(([, id]) => id));
  configuration.resources = configuration.resources.filter((each) => each !== gone);
  configuration.constraints = configuration.constraints.filter(
    (each) => ![...JSON.stringify(each).matchAll(/"([^"]+)"/g)].some(([, text]) => names.has(text)),
  );
  configuration.tags = configuration.tags.filter(({ members }) => !members.some((each) => names.has(each)));
  if (configuration.tags.length === 0)
    configuration.constraints = configuration.constraints.filter(({ id }) => id !== 'of-tag');
}
