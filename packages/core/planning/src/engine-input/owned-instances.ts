import type { ReplicatedState } from '@holdfast/cluster-state';
import { bundleOfPart, type ConfigurationFacts, type OwnedInstance, ownershipSubject } from '@holdfast/model';

type OwningState = Pick<ReplicatedState, 'ownershipRecords' | 'owners' | 'retired'>;

/** Returns the instances that the log assigns to a node. Every leader derives the same from its ownership records. */
export function ownedInstances(state: OwningState, facts: ConfigurationFacts, node: string): OwnedInstance[] {
  const held = [...state.ownershipRecords.heldAt(node)].sort();
  const instances = held.filter((each) => !ownershipSubject(each).promotedRole);
  const promoted = new Set<string>();
  for (const { resource } of held.map(ownershipSubject).filter(({ promotedRole }) => promotedRole)) {
    // The log does not say which instance of a unique clone is promoted, so take any. Version 0.9.0 recorded only the
    // role.
    const instance = instances.find((each) => ownershipSubject(each).resource === resource);
    if (instance === undefined) instances.push(resource);
    promoted.add(instance ?? resource);
  }
  return instances.map((id) => ({
    id,
    ...agentOf(state, facts, id),
    ...(promoted.has(id) && { isPromoted: true }),
    ...(state.owners.get(id)?.some((each) => each.node === node && each.from) && { isArriving: true }),
  }));
}

function agentOf(
  state: OwningState,
  facts: ConfigurationFacts,
  id: string,
): Pick<OwnedInstance, 'class' | 'provider' | 'type'> {
  const { resource } = ownershipSubject(id);
  const retired = state.retired.get(resource);
  const definition = facts.definitionOf(resource) ?? retired?.definition;
  if (definition?.kind === 'bundle') {
    const type = id.startsWith(`${bundleOfPart(id)}-ip-`) ? 'IPaddr2' : definition.container.runtime;
    return { class: 'ocf', provider: 'heartbeat', type };
  }
  const agent = retired?.retirement.templates.find((each) => each.id === definition?.template) ?? definition;
  const provider = agent?.provider === undefined ? {} : { provider: agent.provider };
  return { class: agent?.class ?? 'ocf', ...provider, type: agent?.type ?? 'unknown' };
}
