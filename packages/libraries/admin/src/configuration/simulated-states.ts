import { type ClusterInformation, ConfigurationFacts, type ResourceHistory } from '@holdfast/model';
import { primitivesIn } from './primitives-in.ts';

/** Returns the simulated cluster state after a node has left or was powered off. */
export async function withoutNode(now: ClusterInformation, node: string): Promise<ClusterInformation> {
  const { executionDate, injectEvents } = await import('@holdfast/what-if');
  return injectEvents(now, { nodesDown: [node] }, executionDate(now) ?? 0).information;
}

/** Returns the simulated cluster state with `stop-all-resources` set. */
export function withEverythingStopped(now: ClusterInformation): ClusterInformation {
  const id = 'imagined-stop';
  const pairs = [{ id: `${id}-all`, name: 'stop-all-resources', value: 'true' }];
  const others = now.configuration.options.map((block) => ({
    ...block,
    pairs: block.pairs.filter(({ name }) => name !== 'stop-all-resources'),
  }));
  return { ...now, configuration: { ...now.configuration, options: [...others, { id, rules: [], pairs }] } };
}

/** Returns the simulated cluster state after a cleanup. An undefined resource or node means all of them. */
export async function withoutFailures(
  now: ClusterInformation,
  resource: string | undefined,
  node: string | undefined,
): Promise<ClusterInformation> {
  const { simulateCleanup: forgetFailures } = await import('@holdfast/what-if');
  return forgetFailures(now, {
    ...(resource === undefined ? {} : { resources: primitivesIn(now.configuration, resource) }),
    node,
  });
}

/** Like `withoutNode` for a clean shutdown, which locks the node's resources to it if `shutdown-lock` is set. */
export async function afterShutdown(now: ClusterInformation, node: string): Promise<ClusterInformation> {
  const { executionDate } = await import('@holdfast/what-if');
  const extra = { 'shutdown-lock': String(executionDate(now) ?? 0) };
  const after = await withoutNode(now, node);
  const facts = new ConfigurationFacts(now.configuration);
  if (!facts.value('shutdown-lock')) return after;
  const resources = (now.status.nodes.find(({ name }) => name === node)?.resources ?? [])
    .filter(({ id, copy }) => copy !== undefined && facts.primitives.has(id))
    .map(({ copy: _, ...history }) => ({ ...history, operations: [], extra }));
  return withHistories(after, node, () => resources);
}

/** Returns the simulated cluster state without a node's shutdown locks on a resource, or on all if undefined. */
export function withoutLocks(
  now: ClusterInformation,
  resource: string | undefined,
  node: string,
): ClusterInformation {
  const ids = resource === undefined ? undefined : primitivesIn(now.configuration, resource);
  const unlocked = ({ extra: _, ...history }: ResourceHistory) => history;
  return withHistories(now, node, (all) =>
    all.map((each) => (ids?.includes(each.id) === false ? each : unlocked(each))),
  );
}

function withHistories(
  input: ClusterInformation,
  node: string,
  change: (histories: readonly ResourceHistory[]) => readonly ResourceHistory[],
): ClusterInformation {
  const nodes = input.status.nodes.map((each) =>
    each.name === node ? { ...each, resources: change(each.resources), hasHistory: true } : each,
  );
  return { ...input, status: { ...input.status, nodes } };
}
