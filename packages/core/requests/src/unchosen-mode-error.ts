import { findUnchosenModes, HoldfastError, OWN_DATABASE_AGENTS, roughlyApplied } from '@holdfast/model';
import type { NodeContext } from '@holdfast/node';
import type { ApiRequest, ReadIndexRequest } from '@holdfast/protocol';
import { decodedOperations, mentionsAny } from './staged-requests.ts';

/** Refuses to create a database without a spare replica and without a mode, or to take its mode away. */
export function unchosenModeError(
  { replica }: NodeContext,
  request: ApiRequest | ReadIndexRequest,
): HoldfastError | undefined {
  if (request.kind !== 'change' && request.kind !== 'changeStaged') return undefined;
  const { configuration, staged, members } = replica.state;
  const present = configuration.configuration;
  if (present.templates.length === 0 && !mentionsAny(staged, request, OWN_DATABASE_AGENTS)) return undefined;
  const operations = decodedOperations(staged, request);
  if (operations instanceof HoldfastError) return operations;
  const nodes = [...members.values()].flatMap(({ name, witness }) => (witness ? [] : name));
  // A database that has the default already keeps it on any number of nodes.
  const existing = new Set(findUnchosenModes(present, []));
  const added = findUnchosenModes(roughlyApplied(present, operations), nodes).find((id) => !existing.has(id));
  return added === undefined ? undefined : new HoldfastError('DATABASE_MODE_REQUIRED', { id: added });
}
