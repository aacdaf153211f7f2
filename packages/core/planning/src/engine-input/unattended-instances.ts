import {
  type MemberRecord,
  type ReplicatedState,
  type Retirement,
  serviceKeys,
  wasPeer,
  withFailedMigration,
} from '@holdfast/cluster-state';
import {
  bundleOfPart,
  type ConfigurationFacts,
  OCF,
  OP_STATUS,
  type OperationRecord,
  ownershipSubject,
  promotedOwnership,
  type ResourceHistory,
} from '@holdfast/model';
import type { OwnershipRecord } from '@holdfast/protocol/log';

type OwnedState = Pick<
  ReplicatedState,
  'holders' | 'ownershipRecords' | 'members' | 'retired' | 'configuration'
>;

/**
 * Returns policy engine histories for the instances that keep running on a node whose daemon was stopped in
 * maintenance. They are derived from the ownership records, so every leader sees the same histories.
 */
export function unattendedHistories(
  state: OwnedState,
  facts: ConfigurationFacts,
  node: string,
): ResourceHistory[] {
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
  return instances.map((id) => {
    const { resource } = ownershipSubject(id);
    const retired = state.retired.get(resource);
    const definition = facts.definitionOf(resource) ?? retired?.definition;
    const { operations } = foundOn(state, { id, node, promoted: promoted.has(id) });
    if (definition?.kind === 'bundle') {
      const type = id.startsWith(`${bundleOfPart(id)}-ip-`) ? 'IPaddr2' : definition.container.runtime;
      return { id, class: 'ocf', provider: 'heartbeat', type, operations };
    }
    const agent =
      retired?.retirement.templates.find((each) => each.id === definition?.template) ?? definition;
    const provider = agent?.provider === undefined ? {} : { provider: agent.provider };
    return { id, class: agent?.class ?? 'ocf', ...provider, type: agent?.type ?? 'unknown', operations };
  });
}

/** Builds the history of an unattended instance. It counts as failed if its live migration never completed. */
function foundOn(
  { holders }: OwnedState,
  { id, node, promoted }: { id: string; node: string; promoted: boolean },
): ResourceHistory {
  const history = { id, class: '', type: '', operations: [foundActive(id, node, promoted)] };
  const source = holders.get(id)?.find((each) => each.node === node)?.from?.node;
  return source === undefined ? history : withFailedMigration(history, source);
}

function foundActive(id: string, node: string, promoted: boolean): OperationRecord {
  const rcCode = promoted ? OCF.promoted : OCF.ok;
  const transitionKey = `0:0:${rcCode}:unattended`;
  return {
    id: `${id}_last_0`,
    operation: 'monitor',
    operationKey: `${id}_monitor_0`,
    intervalMs: 0,
    callId: 1,
    rcCode,
    opStatus: OP_STATUS.done,
    transitionKey,
    transitionMagic: `${OP_STATUS.done}:${rcCode};${transitionKey}`,
    onNode: node,
  };
}

/**
 * The configured resources that must not start because an absent node may run the same service under another name or in
 * another form, each with the reason. With `stop-removed-resources=false`, a former name on any node counts.
 */
export function blockedByFormerNames(
  state: OwnedState,
  facts: ConfigurationFacts,
  absent: readonly MemberRecord['status'][],
): Map<string, string> {
  const blocked = new Map<string, string>();
  const away = [...state.members.values()].filter(({ status }) => absent.includes(status));
  const isKept = !facts.value('stop-removed-resources');
  if (away.length === 0 && !isKept) return blocked;
  const keepsRunning = (node: string) =>
    away.some(({ name }) => name === node) || (isKept && state.members.get(node)?.status === 'admitted');
  const reason = (node: string, instance: string) =>
    `it may still be active on ${node} as ${instance.replace(promotedOwnership(''), '')}`;
  // Hundreds of deleted resources may share a key, so keep one record per configuration change, preferring a promoted
  // one.
  const byKey = new Map<string, Map<Retirement, OwnershipRecord>>();
  for (const [{ keys, retirement }, held] of state.retired.held(state.ownershipRecords))
    for (const ownershipRecord of held.filter(({ node }) => keepsRunning(node)))
      for (const key of keys) {
        const known = byKey.get(key) ?? new Map<Retirement, OwnershipRecord>();
        if (!known.has(retirement) || ownershipSubject(ownershipRecord.instance).promotedRole)
          known.set(retirement, ownershipRecord);
        byKey.set(key, known);
      }
  for (const definition of byKey.size > 0 ? facts.definitions() : [])
    for (const key of serviceKeys(state.configuration.configuration, definition.id))
      for (const [retirement, { node, instance }] of byKey.get(key) ?? []) {
        const { resource, promotedRole } = ownershipSubject(instance);
        if (resource === definition.id || wasPeer(retirement, key, definition.id)) continue;
        if (promotedRole || !facts.runsEverywhere(definition.id))
          blocked.set(definition.id, reason(node, instance));
      }
  for (const { name } of away)
    for (const instance of state.ownershipRecords.heldAt(name)) {
      const { resource, promotedRole } = ownershipSubject(instance);
      const placed = facts.primitives.get(resource);
      if (placed === undefined || promotedRole || facts.runsEverywhere(resource)) continue;
      // The resource changed between unique clone and single instance. The engine would regard the old instance as
      // removed and start the new one.
      if (placed.unique ? instance === resource : placed.exclusive && instance !== resource)
        blocked.set(resource, reason(name, instance));
    }
  return blocked;
}
