import { type GraphAction, STARTING } from '@holdfast/model';
import type { ActionRefusal } from '@holdfast/ports';
import { GIVING_UP } from './job-result.ts';
import type { MemberFacts } from './member-facts.ts';
import type { Job, ResourceSlot } from './resource-slot.ts';

/**
 * Returns why an action that an operator has requested may not be queued or begin, or undefined. It is checked at both
 * moments, because whatever runs in between may give the instance away.
 */
export function whyRefused(
  facts: MemberFacts,
  slot: ResourceSlot | undefined,
  job: Job,
  nowMs: number,
): ActionRefusal | undefined {
  const { operation, action, request } = job;
  if (operation === 'stop' || operation === 'demote' || request?.isForced) return undefined;
  const ahead = slot?.running ? [slot.running.job, ...slot.queue] : (slot?.queue ?? []);
  if (ahead.some((each) => GIVING_UP.has(each.operation)) || slot?.isRestarting) return 'busy';
  if (request?.action === 'prepare') return whyNotNew(facts, slot, action, nowMs);
  if (!STARTING.has(operation)) return whyNotOwned(facts, slot, action, nowMs);
  if (!slot) return 'busy';
  if (operation === 'start' && slot.activeSince > 0) return 'active';
  // A record for what is known not to be there belongs to a start on its way, or is about to be released.
  const { role } = slot.history;
  const isStale = (each: GraphAction) =>
    (role === 'stopped' || (role === 'unpromoted' && each.operation === 'promote')) &&
    facts.notGranted(each) === null;
  return (
    whyNotActivated(facts, action, nowMs) ?? (grantsFor(facts, action).some(isStale) ? 'busy' : undefined)
  );
}

/** Returns why a start or promotion by hand may not go on, even if it has its ownership record. */
export function whyNotActivated(
  facts: MemberFacts,
  action: GraphAction,
  nowMs: number,
): ActionRefusal | undefined {
  if (facts.startsRefused(nowMs) !== null) return 'noLease';
  // The service of a deleted resource may run under another name.
  if (!facts.isConfigured(action.resource?.id ?? '')) return 'notGranted';
  return grantsFor(facts, action).some((each) => facts.hasRivals(each)) ? 'ownedElsewhere' : undefined;
}

/** Returns whether the log assigns to this node all that an action may activate. */
export function isGranted(facts: MemberFacts, action: GraphAction): boolean {
  return grantsFor(facts, action).every((each) => facts.notGranted(each) === null);
}

/** Any action counts as a start, because some agents start a service that they do not find, as in a reload. */
function grantsFor(facts: MemberFacts, action: GraphAction): GraphAction[] {
  if (facts.prefersAvailability(action.resource?.id ?? '')) return [];
  const start = { ...action, operation: 'start' };
  return action.operation === 'promote' ? [start, action] : [start];
}

function whyNotOwned(
  facts: MemberFacts,
  slot: ResourceSlot | undefined,
  action: GraphAction,
  nowMs: number,
): ActionRefusal | undefined {
  const role = slot?.history.role;
  if (!slot || slot.interruption || (role !== 'unpromoted' && role !== 'promoted')) return 'notRunning';
  const mayAct = facts.startsRefused(nowMs) === null || facts.keepsInstances;
  if (!mayAct && !facts.prefersAvailability(slot.id)) return 'noLease';
  if (!isGranted(facts, action)) return 'notGranted';
  return grantsFor(facts, action).some((each) => facts.hasRivals(each)) ? 'ownedElsewhere' : undefined;
}

function whyNotNew(
  facts: MemberFacts,
  slot: ResourceSlot | undefined,
  { resource }: GraphAction,
  nowMs: number,
): ActionRefusal | undefined {
  const id = resource?.id ?? '';
  if (facts.isConfigured(id) || facts.mayHold(id) || slot?.activeSince) return 'inUse';
  return facts.startsRefused(nowMs) === null ? undefined : 'noLease';
}
