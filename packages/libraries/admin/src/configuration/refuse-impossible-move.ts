import type { ControlClient } from '@holdfast/client';
import { ConfigurationDraft } from '@holdfast/formats';
import { changeToJson, diffConfigurations, HoldfastError } from '@holdfast/model';
import { previewChange } from './change-preview.ts';
import { fetchConfiguration } from './edit-configuration.ts';
import { primitivesIn } from './primitives-in.ts';

export interface Destination {
  readonly id: string;
  /** The target node. If absent, any node other than `source`. */
  readonly node?: string | undefined;
  readonly source?: string;
}

/**
 * Rejects a move that could never complete, with the reason. Accepts it if no preview is available. @param place the
 * edit that requests the move @throws HoldfastError MOVE_REFUSED, or an error of the edit
 */
export async function refuseImpossibleMove(
  client: ControlClient,
  place: (draft: ConfigurationDraft) => void,
  { id, node, source }: Destination,
): Promise<void> {
  const { configuration } = await fetchConfiguration(client);
  const draft = new ConfigurationDraft(configuration);
  place(draft);
  const after = draft.configuration();
  const preview = await previewChange(client, changeToJson(diffConfigurations(configuration, after)));
  if (preview === undefined) return;
  const { whyNotPlaced } = await import('@holdfast/what-if');
  const problem = whyNotPlaced(preview.after, {
    resources: primitivesIn(after, id),
    node,
    notOn: source,
  });
  if (problem === undefined) return;
  const where = node === undefined ? 'on any other node' : `on ${node}`;
  throw new HoldfastError('MOVE_REFUSED', { id, where, problem });
}
