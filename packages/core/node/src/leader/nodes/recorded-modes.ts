import type { ReplicatedState } from '@holdfast/cluster-state';
import { ConfigurationDraft, setResourceValue } from '@holdfast/formats';
import { changeToJson, diffConfigurations } from '@holdfast/model';
import type { ReplicatedCommand } from '@holdfast/protocol/log';
import { findUnchosenModes } from '@holdfast/replication';

/**
 * Returns the change that writes the former default, `synchronous=on`, into the databases whose commits would wait
 * under the present one whenever a node is away. It accompanies the rise to `STRICT_DEFAULT_LEVEL`.
 */
export function recordModes(state: ReplicatedState, host: string, atMs: number): ReplicatedCommand[] {
  const { configuration, revisions } = state.configuration;
  const nodes = [...state.members.values()].flatMap(({ name, witness }) => (witness ? [] : name));
  const unchosen = findUnchosenModes(configuration, nodes);
  if (unchosen.length === 0) return [];
  const draft = new ConfigurationDraft(configuration);
  for (const id of unchosen) setResourceValue(draft, id, 'params', 'synchronous', 'on');
  const change = diffConfigurations(configuration, draft.configuration(), (key) => revisions.get(key) ?? 0);
  const by = { user: 'the cluster', host, command: 'replication mode recorded by the upgrade' };
  return [{ kind: 'configure', change: changeToJson(change), origin: by.user, by, atMs }];
}
