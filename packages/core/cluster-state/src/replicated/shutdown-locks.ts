import type { ConfigurationFacts } from '@holdfast/model';
import type { NodeRecord } from './node-record.ts';
import type { StateFields } from './state-fields.ts';

/** A resource that is reserved for the node on which it ran when that node began to shut down. */
export interface ShutdownLock {
  readonly resource: string;
  readonly member: NodeRecord;
  /** Epoch seconds. */
  readonly sinceSeconds: number;
}

/** Returns the recorded locks that are in effect: they have not expired, and no other node owns the resource. */
export function shutdownLocks(
  { members, owners }: Pick<StateFields, 'members' | 'owners'>,
  facts: ConfigurationFacts,
  wallMs: number,
): ShutdownLock[] {
  if (!facts.value('shutdown-lock')) return [];
  // Whole seconds, as in the policy engine, which must never see a lock that has expired.
  const limit = Math.trunc(facts.value('shutdown-lock-limit') / 1000);
  return [...members.values()]
    .flatMap((member) => (member.locks ?? []).map((each) => ({ ...each, member })))
    .filter(({ sinceSeconds }) => limit === 0 || Math.floor(wallMs / 1000) <= sinceSeconds + limit)
    .filter(({ resource }) => isLockable(facts, resource))
    .filter(({ resource, member }) => (owners.get(resource) ?? []).every(({ node }) => node === member.name));
}

/** Returns true for a configured primitive outside clones and bundles. Pacemaker locks no others. */
export function isLockable(facts: ConfigurationFacts, resource: string): boolean {
  return (
    facts.primitives.get(resource)?.parents.every((id) => facts.resolved.get(id)?.kind === 'group') ?? false
  );
}

/** Replaces the locks of these resources on a node: sets them as of `sinceSeconds`, or without it removes them. */
export function setLocks(
  state: StateFields,
  node: string,
  resources: readonly string[],
  sinceSeconds?: number,
): void {
  const member = state.members.get(node);
  if (!member) return;
  const named = new Set(resources);
  const others = (member.locks ?? []).filter(({ resource }) => !named.has(resource));
  const added = sinceSeconds === undefined ? [] : resources.map((resource) => ({ resource, sinceSeconds }));
  state.updateNode(member, { locks: [...others, ...added] });
}
