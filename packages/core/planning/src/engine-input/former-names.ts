import {
  type NodeRecord,
  type ReplicatedState,
  type Retirement,
  serviceKeys,
  strongKeys,
  wasPeer,
} from '@holdfast/cluster-state';
import { type ConfigurationFacts, ownershipSubject } from '@holdfast/model';
import type { OwnershipRecord } from '@holdfast/protocol/log';

type OwnedState = Pick<ReplicatedState, 'ownershipRecords' | 'members' | 'retired' | 'configuration'>;

/**
 * The configured resources that must not start because an absent node may run the same service under another name or in
 * another form, each with that instance. With `stop-removed-resources=false`, a former name on any node counts.
 */
export function blockedByFormerNames(
  state: OwnedState,
  facts: ConfigurationFacts,
  absent: readonly NodeRecord['status'][],
): Map<string, Pick<OwnershipRecord, 'node' | 'instance'>> {
  const blocked = new Map<string, Pick<OwnershipRecord, 'node' | 'instance'>>();
  const away = [...state.members.values()].filter(({ status }) => absent.includes(status));
  const isKept = !facts.value('stop-removed-resources');
  if (away.length === 0 && !isKept) return blocked;
  const keepsRunning = (node: string) =>
    away.some(({ name }) => name === node) || (isKept && state.members.get(node)?.status === 'admitted');
  for (const [id, { node, instance }] of heldUnderFormerNames(state, facts, keepsRunning, serviceKeys))
    if (ownershipSubject(instance).promotedRole || !facts.runsEverywhere(id))
      blocked.set(id, { node, instance });
  for (const { name } of away)
    for (const instance of state.ownershipRecords.heldAt(name)) {
      const { resource, promotedRole } = ownershipSubject(instance);
      const placed = facts.primitives.get(resource);
      if (placed === undefined || promotedRole || facts.runsEverywhere(resource)) continue;
      // The resource changed between unique clone and single instance. The engine would regard the old instance as
      // removed and start the new one.
      if (placed.unique ? instance === resource : placed.exclusive && instance !== resource)
        blocked.set(resource, { node: name, instance });
    }
  return blocked;
}

/** Returns the unlimited clones that a node may run under a former name. Unlike other resources, they may start. */
export function renamedClonesOn(state: OwnedState, facts: ConfigurationFacts, node: string): string[] {
  if (!state.ownershipRecords.mayHold(node)) return [];
  return heldUnderFormerNames(state, facts, (name) => name === node, strongKeys)
    .map(([id]) => id)
    .filter((id) => facts.runsEverywhere(id))
    .toArray();
}

/** Yields the configured resources that the selected nodes may run under a former name, each with such an instance. */
function* heldUnderFormerNames(
  state: OwnedState,
  facts: ConfigurationFacts,
  isSelected: (node: string) => boolean,
  keysOf: typeof serviceKeys,
): Generator<[string, OwnershipRecord]> {
  // Hundreds of deleted resources may share a key, so keep one record per configuration change, preferring a promoted
  // one.
  const byKey = new Map<string, Map<Retirement, OwnershipRecord>>();
  for (const [{ keys, retirement }, held] of state.retired.held(state.ownershipRecords))
    for (const ownershipRecord of held.filter(({ node }) => isSelected(node)))
      for (const key of keys) {
        const known = byKey.get(key) ?? new Map<Retirement, OwnershipRecord>();
        if (!known.has(retirement) || ownershipSubject(ownershipRecord.instance).promotedRole)
          known.set(retirement, ownershipRecord);
        byKey.set(key, known);
      }
  for (const definition of byKey.size > 0 ? facts.definitions() : [])
    for (const key of keysOf(state.configuration.configuration, definition.id))
      for (const [retirement, held] of byKey.get(key) ?? []) {
        const { resource } = ownershipSubject(held.instance);
        if (resource !== definition.id && !wasPeer(retirement, key, definition.id))
          yield [definition.id, held];
      }
}
