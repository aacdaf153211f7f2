import type { ClusterInformation } from '@holdfast/model';
import { primitivesIn } from './primitives-in.ts';

/** The cluster after a node has left it, or was switched off. */
export async function withoutNode(now: ClusterInformation, node: string): Promise<ClusterInformation> {
  const { executionDate, injectEvents } = await import('@holdfast/simulate');
  return injectEvents(now, { nodesDown: [node] }, executionDate(now) ?? 0).information;
}

/** The cluster after everything was told to stop. */
export function withEverythingStopped(now: ClusterInformation): ClusterInformation {
  const id = 'imagined-stop';
  const pairs = [{ id: `${id}-all`, name: 'stop-all-resources', value: 'true' }];
  const others = now.configuration.options.map((block) => ({
    ...block,
    pairs: block.pairs.filter(({ name }) => name !== 'stop-all-resources'),
  }));
  return { ...now, configuration: { ...now.configuration, options: [...others, { id, rules: [], pairs }] } };
}

/** The cluster after a cleanup of a resource, or of all, on a node, or on all. */
export async function withoutFailures(
  now: ClusterInformation,
  resource: string | undefined,
  node: string | undefined,
): Promise<ClusterInformation> {
  const { forgetFailures } = await import('@holdfast/simulate');
  return forgetFailures(now, {
    ...(resource === undefined ? {} : { resources: primitivesIn(now.configuration, resource) }),
    ...(node === undefined ? {} : { node }),
  });
}
