import { enabledDefinitions, isLimited, mayBeRenamedTo, serviceKeys } from '@holdfast/cluster-state';
import { ConfigurationFacts, HoldfastError, ownershipSubject, roughlyApplied } from '@holdfast/model';
import type { NodeContext } from '@holdfast/node';
import type { ApiRequest, ReadIndexRequest } from '@holdfast/protocol';
import { decodedOperations } from './staged-requests.ts';

/**
 * Refuses a change that enables a new resource while an absent node may still run a deleted one (rule 28). The new one
 * may be the same service with another name, agent and parameters, and the node can neither stop the old one nor probe
 * for the new one. A successor that the start gate recognizes is accepted, because it waits.
 */
export function unknownSuccessorError(
  { replica: { state, facts } }: NodeContext,
  request: ApiRequest | ReadIndexRequest,
): HoldfastError | undefined {
  if (request.kind !== 'change' && request.kind !== 'changeStaged') return undefined;
  const held = [...state.members.values()]
    .filter(({ status }) => status !== 'admitted')
    .flatMap((member) =>
      [...state.ownershipRecords.heldAt(member.name)]
        .filter((instance) => isLimited(state, facts, instance))
        .map((instance) => ({ member, resource: ownershipSubject(instance).resource })),
    );
  if (held.length === 0) return undefined;
  const operations = decodedOperations(state.staged, request);
  if (operations instanceof HoldfastError) return operations;
  const present = state.configuration.configuration;
  const proposed = roughlyApplied(present, operations);
  const next = new ConfigurationFacts(proposed, facts);
  const deleted = held.filter(({ resource }) => next.definitionOf(resource) === undefined);
  if (deleted.length === 0) return undefined;
  const enabled = new Set(enabledDefinitions(present).map(({ id }) => id));
  const retired = state.retired.after(present, proposed, state);
  for (const { id } of enabledDefinitions(proposed)) {
    const keys = enabled.has(id) ? [] : serviceKeys(proposed, id);
    // A fence device has no keys, and no service.
    if (keys.length === 0) continue;
    const unseen = deleted.filter(
      ({ member }) => facts.definitionOf(id) === undefined || state.unprobed.isUnprobedBy(member, id),
    );
    const isRecognized = unseen.some(({ resource }) => {
      const former = retired.get(resource);
      return former !== undefined && mayBeRenamedTo(former, id, keys);
    });
    const [first] = unseen;
    if (first && !isRecognized && !state.retired.get(id))
      return new HoldfastError('CONFIG_NEEDS_NODE', { id, deleted: first.resource, node: first.member.name });
  }
  return undefined;
}
