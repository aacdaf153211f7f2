import type { OperationRecord, ResourceHistory } from '@holdfast/model';
import { GENERATED_NOW } from '../generated-now.ts';
import type { RandomChoices } from '../random.ts';
import { EXECUTION_STATES, EXIT_CODES } from './known-values.ts';
import { type Cluster, type Mutable, setPair } from './mutable-cluster.ts';

type History = Mutable<ResourceHistory>;
type Record = Mutable<OperationRecord>;

function anyHistory(
  random: RandomChoices,
  { status }: Cluster,
): { node: string; history: History } | undefined {
  const all = status.nodes.flatMap(({ id, resources }) =>
    resources.filter(({ operations }) => operations.length > 0).map((history) => ({ node: id, history })),
  );
  return all.length === 0 ? undefined : random.pick(all);
}

function finish(record: Record, opStatus: number, rcCode: number): void {
  Object.assign(record, {
    opStatus,
    rcCode,
    transitionMagic: `${opStatus}:${rcCode};${record.transitionKey}`,
  });
}

export function varyResult(random: RandomChoices, cluster: Cluster): void {
  const found = anyHistory(random, cluster);
  if (found === undefined) return;
  const record = random.pick(found.history.operations);
  if (random.chance(0.2)) {
    record.transitionKey = `1:1:${random.pick(EXIT_CODES)}:11111111-2222-3333-4444-555555555555`;
  }
  finish(record, random.pick(EXECUTION_STATES), random.pick(EXIT_CODES));
  if (random.chance(0.5)) countFailure(random, cluster, found.node, record);
}

function countFailure(random: RandomChoices, { status }: Cluster, node: string, record: Record): void {
  const state = status.nodes.find(({ id }) => id === node);
  if (state === undefined) return;
  const about = `${record.operationKey.replace(/_[a-z_]+_\d+$/, '')}#${record.operation}_${record.intervalMs}`;
  setPair(
    state.transientAttributes,
    `status-${node}`,
    `fail-count-${about}`,
    random.pick(['1', '3', 'INFINITY']),
  );
  setPair(state.transientAttributes, `status-${node}`, `last-failure-${about}`, String(record.lastRcChange));
}

export function varyTime(random: RandomChoices, cluster: Cluster): void {
  const record = anyHistory(random, cluster)?.history.operations.at(-1);
  if (record) record.lastRcChange = GENERATED_NOW - random.pick([0, 10, 59, 60, 61, 1000, 7200, 100_000]);
}

/** Adds a `last_failure` record next to a result. The operation may have been repeated since, or be pending. */
export function addLastFailure(random: RandomChoices, cluster: Cluster): void {
  const found = anyHistory(random, cluster);
  const record = found && random.pick(found.history.operations);
  if (!found || !record || found.history.operations.some(({ id }) => id.endsWith('_last_failure_0'))) return;
  const failure: Record = { ...record, id: `${found.history.id}_last_failure_0` };
  finish(failure, random.pick([0, 2, 4]), random.pick([1, 5, 7, 9]));
  failure.callId = Math.max(1, record.callId + random.pick([-1, 0, 1]));
  failure.lastRcChange = (record.lastRcChange ?? GENERATED_NOW) + random.pick([-10, 0, 10]);
  found.history.operations.push(failure);
  if (random.chance(0.3) && record.intervalMs > 0) {
    finish(record, -1, 193);
    record.callId = -1;
  }
  if (random.chance(0.7)) countFailure(random, cluster, found.node, failure);
}

/** Adds notify records, which have no call ID. */
export function addNotifyRecords(random: RandomChoices, cluster: Cluster): void {
  const found = anyHistory(random, cluster);
  if (found === undefined) return;
  const { id, operations } = found.history;
  const [like] = operations;
  if (like === undefined) return;
  for (const about of ['pre_notify_start', 'post_notify_start', 'pre_notify_promote', 'post_notify_demote']) {
    if (random.chance(0.4)) continue;
    const key = `9:${random.integer(1, 9)}:0:11111111-2222-3333-4444-555555555555`;
    const record: Record = {
      ...like,
      id: `${id}_${about}_0`,
      operation: 'notify',
      operationKey: `${id}_notify_0`,
      intervalMs: 0,
      callId: -1,
      transitionKey: key,
      transitionMagic: `0:0;${key}`,
      opStatus: 0,
      rcCode: 0,
    };
    operations.splice(random.integer(0, operations.length), 0, record);
  }
}

/** Gives the records random transition numbers and reverses their order in the history. */
export function shuffleHistory(random: RandomChoices, cluster: Cluster): void {
  const found = anyHistory(random, cluster);
  if (found === undefined) return;
  for (const record of found.history.operations) {
    const expected = record.transitionKey?.split(':')[2] ?? '0';
    record.transitionKey = `3:${random.integer(1, 30)}:${expected}:11111111-2222-3333-4444-555555555555`;
    finish(record, record.opStatus, record.rcCode);
  }
  found.history.operations.reverse();
}

/** Copies a resource history to another node, which can make the resource multiply active. */
export function copyHistory(random: RandomChoices, cluster: Cluster): void {
  const found = anyHistory(random, cluster);
  const target = random.pick(cluster.status.nodes.length > 0 ? cluster.status.nodes : [undefined]);
  if (!found || !target || target.id === found.node) return;
  target.resources = target.resources.filter(({ id }) => id !== found.history.id);
  target.resources.push(structuredClone(found.history));
  for (const record of target.resources.at(-1)?.operations ?? []) record.onNode = target.name;
}

export function lockToNode(random: RandomChoices, cluster: Cluster): void {
  const found = anyHistory(random, cluster);
  if (found === undefined) return;
  setPair(cluster.configuration.options, 'cib-bootstrap-options', 'shutdown-lock', 'true');
  found.history.extra = { 'shutdown-lock': String(GENERATED_NOW - random.pick([10, 400, 5000])) };
  if (random.chance(0.5)) found.history.operations = [];
}
