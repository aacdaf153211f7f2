import { HoldfastError } from '@holdfast/model';
import type { NodeContext } from '@holdfast/node';
import type { ApiRequest, ReadIndexRequest } from '@holdfast/protocol';
import { findUnchosenModes, OWN_DATABASE_AGENTS } from '@holdfast/replication';
import { changeError, type ProposedChange } from './proposed-change.ts';

/** Refuses to create a database without a spare replica and without a mode, or to take its mode away. */
export function unchosenModeError(
  context: NodeContext,
  request: ApiRequest | ReadIndexRequest,
): HoldfastError | undefined {
  return changeError(context, request, { mentions: OWN_DATABASE_AGENTS, errorOf });
}

function errorOf({ present, proposed, nodes }: ProposedChange): HoldfastError | undefined {
  // A database that has the default already keeps it on any number of nodes.
  const existing = new Set(findUnchosenModes(present, []));
  const added = findUnchosenModes(proposed, nodes).find((id) => !existing.has(id));
  return added === undefined ? undefined : new HoldfastError('DATABASE_MODE_REQUIRED', { id: added });
}
