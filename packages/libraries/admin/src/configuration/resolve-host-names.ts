import type { ControlClient } from '@holdfast/client';
import { hasFullHostNames, withNodeNames } from '@holdfast/formats';
import type { Configuration } from '@holdfast/model';

/** Applies `withNodeNames` with the nodes of the cluster, which it asks for only if needed. @throws HoldfastError */
export async function resolveHostNames(
  client: ControlClient,
  before: Configuration,
  after: Configuration,
): Promise<ReturnType<typeof withNodeNames>> {
  if (!hasFullHostNames(after)) return { configuration: after, notes: [] };
  const { nodes } = await client.status();
  return withNodeNames(
    before,
    after,
    nodes.map(({ name }) => name),
  );
}
