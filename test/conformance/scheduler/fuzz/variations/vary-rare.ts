import type { Constraint, OperationRecord } from '@holdfast/model';
import type { RandomChoices } from '../random.ts';
import { allPrimitives, type Cluster, type Mutable, setPair } from './mutable-cluster.ts';

type Variation = (random: RandomChoices, cluster: Cluster) => void;

/** Mutations for legacy syntax and rarely used schema features, each with its probability. */
const RARE: readonly (readonly [Variation, number])[] = [
  [addOddConstraint, 0.08],
  [useLegacyMonitorRole, 0.03],
  [useLegacyPromotionLimits, 0.02],
  [limitLifetime, 0.02],
  [orderByScore, 0.02],
  [mapPorts, 0.4],
  [connectByPort, 0.1],
  [addOtherOperation, 0.04],
  [failWithoutDevice, 0.02],
  [removeAfterStop, 0.02],
  [timeFenceMonitor, 0.05],
];

export function varyRare(random: RandomChoices, cluster: Cluster): void {
  for (const [vary, chance] of RARE) if (random.chance(chance)) vary(random, cluster);
}

/** Adds a constraint with a legacy or implausible role, or with an option that only resource sets have. */
function addOddConstraint(random: RandomChoices, { configuration }: Cluster): void {
  const { resources, constraints } = configuration;
  const [one, other] = [random.pick(resources).id, random.pick(resources).id];
  const id = `odd${constraints.length}`;
  const role = random.pick(['Master', 'Slave', 'Stopped', 'Unpromoted']);
  const action = random.pick(['stop', 'demote', 'promote']);
  const score = random.pick(['50', '-50', 'INFINITY', '-INFINITY']);
  const set = (attributes: Record<string, string>) => [
    { id: `${id}-set`, members: one === other ? [one] : [one, other], attributes },
  ];
  const odd = random.pick<Mutable<Constraint>>([
    { kind: 'ticket', id, ticket: 'ticketA', resource: one, role, sets: [] },
    { kind: 'ticket', id, ticket: 'ticketA', sets: set({ role }) },
    { kind: 'colocation', id, resource: one, role, withResource: other, score, sets: [] },
    { kind: 'colocation', id, score: 'INFINITY', sets: set({ score }) },
    { kind: 'order', id, first: one, then: other, thenAction: action, sets: [] },
    { kind: 'order', id, sets: set({ action, kind: random.pick(['Optional', 'Mandatory']) }) },
  ]);
  if (one !== other || odd.kind === 'ticket') constraints.push(odd);
}

function useLegacyMonitorRole(_random: RandomChoices, cluster: Cluster): void {
  for (const { type, operations } of allPrimitives(cluster)) {
    if (type !== 'Stateful') continue;
    for (const { attributes } of operations)
      if (attributes['role'] === undefined && attributes['interval'] !== '0s') attributes['role'] = 'Slave';
  }
}

function useLegacyPromotionLimits(random: RandomChoices, { configuration }: Cluster): void {
  for (const resource of configuration.resources) {
    if (resource.kind !== 'clone') continue;
    setPair(resource.meta, `${resource.id}-meta`, 'master-max', random.pick(['0', '1', '2']));
    setPair(resource.meta, `${resource.id}-meta`, 'master-node-max', '1');
    setPair(resource.meta, `${resource.id}-meta`, 'target-role', random.pick(['Master', 'Slave']));
  }
}

function limitLifetime(random: RandomChoices, { configuration }: Cluster): void {
  const constraints = configuration.constraints.filter((each) => each.kind !== 'ticket');
  if (constraints.length === 0) return;
  const constraint = random.pick(constraints);
  const id = `${constraint.id}-life`;
  const operation = random.pick(['gt', 'lt']);
  const when = operation === 'gt' ? { start: '2023-11-13' } : { end: '2023-11-13' };
  const expressions = [{ kind: 'date' as const, id: `${id}-e`, operation, ...when }];
  Object.assign(constraint, { lifetime: [{ kind: 'rule', id, score: '0', expressions }] });
}

function orderByScore(random: RandomChoices, { configuration }: Cluster): void {
  for (const constraint of configuration.constraints) {
    if (constraint.kind !== 'order') continue;
    delete constraint.orderKind;
    constraint.score = random.pick(['0', '10', 'INFINITY']);
  }
}

function mapPorts(random: RandomChoices, { configuration }: Cluster): void {
  for (const resource of configuration.resources) {
    if (resource.kind !== 'bundle' || resource.network === undefined) continue;
    resource.network.attributes['add-host'] = random.pick(['true', 'false']);
    resource.network.portMappings.push(
      { id: `${resource.id}-port`, port: '80', 'internal-port': '8080' },
      { id: `${resource.id}-range`, range: '9000-9010' },
    );
    const { attributes } = resource.container;
    if (attributes['promoted-max'] === undefined) continue;
    attributes['masters'] = attributes['promoted-max'];
    delete attributes['promoted-max'];
  }
}

function connectByPort(_random: RandomChoices, cluster: Cluster): void {
  for (const { id, meta } of allPrimitives(cluster))
    if (meta.some(({ pairs }) => pairs.some(({ name }) => name === 'remote-node')))
      setPair(meta, `${id}-meta`, 'remote-port', '3122');
}

function anyRecord(random: RandomChoices, { status }: Cluster): Mutable<OperationRecord>[] | undefined {
  const lists = status.nodes.flatMap(({ resources }) => resources.map(({ operations }) => operations));
  const some = lists.filter(({ length }) => length > 0);
  return some.length === 0 ? undefined : random.pick(some);
}

/** Adds the record of an operation that does not change the state of the resource. */
function addOtherOperation(random: RandomChoices, cluster: Cluster): void {
  const operations = anyRecord(random, cluster);
  const like = operations?.at(-1);
  if (operations === undefined || like === undefined) return;
  const operation = random.pick(['cancel', 'meta-data', 'reload-agent']);
  const name = like.operationKey.replace(/_[a-z_]+_\d+$/, '');
  operations.push({
    ...like,
    id: `${name}_${operation}_0`,
    operation,
    operationKey: `${name}_${operation}_0`,
    intervalMs: 0,
    callId: like.callId + 1,
    rcCode: 0,
    opStatus: 0,
  });
}

/** Gives a result the execution status for a missing fence device or an unreadable secret. */
function failWithoutDevice(random: RandomChoices, cluster: Cluster): void {
  const record = anyRecord(random, cluster)?.at(-1);
  if (record === undefined) return;
  record.opStatus = random.pick([10, 11]);
  record.rcCode = 1;
  record.transitionMagic = `${record.opStatus}:1;${record.transitionKey}`;
}

function removeAfterStop(_random: RandomChoices, { configuration }: Cluster): void {
  setPair(configuration.options, 'cib-bootstrap-options', 'remove-after-stop', 'true');
}

function timeFenceMonitor(_random: RandomChoices, cluster: Cluster): void {
  for (const each of allPrimitives(cluster))
    if (each.class === 'stonith') setPair(each.params, `${each.id}-params`, 'pcmk_monitor_timeout', '44s');
}
