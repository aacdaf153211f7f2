import {
  applyChange,
  type Configuration,
  ConfigurationFacts,
  changeFromJson,
  HoldfastError,
  mentionsGuarantee,
  withdrawnServices,
} from '@holdfast/model';
import { assert } from '@holdfast/ports';
import type { CommandOutcome, ReplicatedCommand } from '@holdfast/protocol/log';
import type { AppliedChange, PreparedChange } from './apply-queue.ts';
import { failed } from './command-outcome.ts';
import type { StateFields } from './state-fields.ts';
import { UNPROBED_LEVEL } from './unprobed-resources.ts';

/** The log entry of a change, with the rule by which its level records what the change does to running services. */
interface Entry {
  readonly index: number;
  readonly track: (state: StateFields, index: number, after: Configuration) => void;
}

/** Applies a change, which may have been prepared in slices. */
export function configure(
  state: StateFields,
  entry: Entry,
  json: unknown,
  prepared: PreparedChange,
): CommandOutcome {
  if (prepared !== undefined) return preparedChange(state, entry, prepared);
  try {
    return configureChange(state, entry, changeFromJson(json));
  } catch (error) {
    if (error instanceof HoldfastError) return failed(error);
    throw error;
  }
}

function preparedChange(
  state: StateFields,
  entry: Entry,
  prepared: AppliedChange | HoldfastError,
): CommandOutcome {
  if (prepared instanceof HoldfastError) return failed(prepared);
  assert(prepared.before === state.configuration, 'a change must be applied to its base configuration');
  return configured(state, entry, prepared.outcome);
}

/** Stores one part of a change that is too large for one entry. */
export function stage(
  state: StateFields,
  { id, part, operations }: Extract<ReplicatedCommand, { kind: 'stage' }>,
): CommandOutcome {
  const parts = state.staged.add(id, part, JSON.stringify(operations));
  return typeof parts === 'number' ? { ok: true, value: { parts } } : failed(parts);
}

/** Applies a staged change whose parts are all present. The parts are discarded whatever the outcome. */
export function configureStaged(
  state: StateFields,
  entry: Entry,
  command: Extract<ReplicatedCommand, { kind: 'configureStaged' }>,
  prepared: PreparedChange,
): CommandOutcome {
  state.staged.drop(command.id);
  assert(prepared !== undefined, 'a staged change must be prepared before it is applied');
  const next = prepared instanceof HoldfastError ? prepared : prepared.outcome;
  if (!command.dryRun || next instanceof HoldfastError) return preparedChange(state, entry, prepared);
  return { ok: true, value: { revision: next.counter, dryRun: true } };
}

/** Applies an already decoded change to the current configuration. */
export function configureChange(
  state: StateFields,
  entry: Entry,
  change: Parameters<typeof applyChange>[1],
): CommandOutcome {
  return configured(state, entry, applyChange(state.configuration, change));
}

function configured(
  state: StateFields,
  { index, track }: Entry,
  next: ReturnType<typeof applyChange>,
): CommandOutcome {
  if (next instanceof HoldfastError) return failed(next);
  track(state, index, next.configuration);
  trackUnsafeRecoverySettings(state, index, next.configuration);
  if (state.featureLevel >= UNPROBED_LEVEL)
    state.unprobed.update(index, state.configuration.configuration, next.configuration);
  state.retired.update(state.configuration.configuration, next.configuration, state);
  state.configuration = next;
  state.configIndex = index;
  return { ok: true, value: { revision: next.counter, index } };
}

function trackUnsafeRecoverySettings(state: StateFields, index: number, configuration: Configuration): void {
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

/** Remembers the services that lose `guarantee=availability`. */
export function trackWithdrawnServices(state: StateFields, index: number, after: Configuration): void {
  const before = state.configuration.configuration;
  if (
    (before.resources === after.resources && before.templates === after.templates) ||
    !mentionsGuarantee(before)
  )
    return;
  const facts = new ConfigurationFacts(before);
  const services = withdrawnServices(facts, new ConfigurationFacts(after, facts));
  if (services.length === 0) return;
  const all = new Map(
    [...(state.withdrawn?.services ?? []), ...services].map((each) => [JSON.stringify(each), each]),
  );
  state.withdrawn = { index, services: [...all.values()] };
}
