import type { ConfigurationDraft } from '@holdfast/formats';
import { changeToJson, diffConfigurations } from '@holdfast/model';
import { ask, type Cluster, hearOfIt } from './cluster.ts';

/** Has the cluster take what a draft changes. @throws CommandFailure */
export async function commit(cluster: Cluster, draft: ConfigurationDraft): Promise<void> {
  const { configuration, revisions } = cluster.configuration();
  const change = diffConfigurations(configuration, draft.configuration(), (key) => revisions.get(key) ?? 0);
  if (change.operations.length === 0) return;
  await ask(cluster, { kind: 'change', change: changeToJson(change), origin: 'agent' });
  await hearOfIt(cluster);
}
