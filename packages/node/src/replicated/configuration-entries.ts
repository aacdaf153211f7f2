import {
  applyChange,
  type Configuration,
  ConfigurationFacts,
  changeFromJson,
  HoldfastError,
} from '@holdfast/model';
import { assert } from '@holdfast/ports';
import type { AppliedChange, PreparedChange } from './apply-queue.ts';
import type { CommandOutcome, ReplicatedCommand } from './command.ts';
import { failed } from './command-outcome.ts';
import { formerlyAnonymous, newlyExclusive } from './newly-exclusive.ts';
import type { ReplicatedState } from './replicated-state.ts';

/** Lowest feature level at which a lost node becomes an owner of the anonymous instances that a change removes. */
const REMOVED_INSTANCE_OWNERS_LEVEL = 7;

/** Applies a change, which may have been prepared in slices. */
export function configure(
  state: ReplicatedState,
  index: number,
  json: unknown,
  prepared: PreparedChange,
): CommandOutcome {
  if (prepared !== undefined) return preparedChange(state, index, prepared);
  try {
    return configureChange(state, index, changeFromJson(json));
  } catch (error) {
    if (error instanceof HoldfastError) return failed(error);
    throw error;
  }
}

function preparedChange(
  state: ReplicatedState,
  index: number,
  prepared: AppliedChange | HoldfastError,
): CommandOutcome {
  if (prepared instanceof HoldfastError) return failed(prepared);
  assert(prepared.before === state.configuration, 'a change must be applied to its base configuration');
  return configured(state, index, prepared.outcome);
}

/** Stores one part of a change that is too large for one entry. */
export function stage(
  state: ReplicatedState,
  { id, part, operations }: Extract<ReplicatedCommand, { kind: 'stage' }>,
): CommandOutcome {
  const parts = state.staged.add(id, part, JSON.stringify(operations));
  return typeof parts === 'number' ? { ok: true, value: { parts } } : failed(parts);
}

/** Applies a staged change whose parts are all present. The parts are discarded whatever the outcome. */
export function configureStaged(
  state: ReplicatedState,
  index: number,
  command: Extract<ReplicatedCommand, { kind: 'configureStaged' }>,
  prepared: PreparedChange,
): CommandOutcome {
  state.staged.drop(command.id);
  assert(prepared !== undefined, 'a staged change must be prepared before it is applied');
  const next = prepared instanceof HoldfastError ? prepared : prepared.outcome;
  if (!command.dryRun || next instanceof HoldfastError) return preparedChange(state, index, prepared);
  return { ok: true, value: { revision: next.counter, dryRun: true } };
}

/** Applies an already decoded change to the current configuration. */
export function configureChange(
  state: ReplicatedState,
  index: number,
  change: Parameters<typeof applyChange>[1],
): CommandOutcome {
  return configured(state, index, applyChange(state.configuration, change));
}

function configured(
  state: ReplicatedState,
  index: number,
  next: ReturnType<typeof applyChange>,
): CommandOutcome {
  if (next instanceof HoldfastError) return failed(next);
  guardNewlyExclusive(state, index, next.configuration);
  guardRemovedInstances(state, index, next.configuration);
  trackUnsafeRecoverySettings(state, index, next.configuration);
  state.retired.update(state.configuration.configuration, next.configuration, state);
  state.configuration = next;
  state.configIndex = index;
  return { ok: true, value: { revision: next.counter, index } };
}

/**
 * Guards resources that have become exclusive. They may be active on lost nodes, which never needed a grant, so those
 * nodes become owners (S2). A node that has not seen the change would keep feeding its watchdog without quorum (rule
 * 11), so every node must announce its watchdog again after applying the change.
 */
function guardNewlyExclusive(state: ReplicatedState, index: number, configuration: Configuration): void {
  const instances = newlyExclusive(state.configuration.configuration, configuration, state.featureLevel);
  if (instances.length === 0) return;
  for (const member of [...state.members.values()]) {
    const { name: node, incarnation, status } = member;
    if (member.watchdogMs !== null) state.updateMember(member, { watchdogMs: null });
    if (status !== 'lost' || member.witness) continue;
    for (const instance of instances) state.holdings.add(index, { instance, node, incarnation });
  }
}

/** Makes lost nodes owners of a removed clone's instances, because the service may return as an exclusive one. */
function guardRemovedInstances(state: ReplicatedState, index: number, configuration: Configuration): void {
  if (state.featureLevel < REMOVED_INSTANCE_OWNERS_LEVEL) return;
  const lost = [...state.members.values()].filter(({ status, witness }) => status === 'lost' && !witness);
  if (lost.length === 0) return;
  for (const instance of formerlyAnonymous(state.configuration.configuration, configuration))
    for (const { name: node, incarnation } of lost)
      state.holdings.add(index, { instance, node, incarnation });
}

function trackUnsafeRecoverySettings(
  state: ReplicatedState,
  index: number,
  configuration: Configuration,
): void {
  const before = state.configuration.configuration;
  if (before.options === configuration.options) return;
  if (
    new ConfigurationFacts(before).unsafeRecoverySettings ===
    new ConfigurationFacts(configuration).unsafeRecoverySettings
  )
    return;
  state.unsafeSince = index;
  state.unsafeKnown = false;
}
