import type { ClusterInformation } from '@holdfast/model';
import { primitivesIn } from './primitives-in.ts';

/** Returns the simulated cluster state after a node has left or was powered off. */
export async function withoutNode(now: ClusterInformation, node: string): Promise<ClusterInformation> {
  const { executionDate, injectEvents } = await import('@holdfast/simulate');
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
  const { simulateCleanup: forgetFailures } = await import('@holdfast/simulate');
  return forgetFailures(now, {
    ...(resource === undefined ? {} : { resources: primitivesIn(now.configuration, resource) }),
    ...(node === undefined ? {} : { node }),
  });
}
