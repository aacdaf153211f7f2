/*
 * This directory has the rules by which stores below the floor are read. A store may hold entries of any level, and
 * every version must apply them identically (S5). These files are therefore frozen: do not correct them, and do not use
 * them for anything else.
 */
import type { Configuration } from '@holdfast/model';
import type { CommandOutcome, ReplicatedCommand } from '@holdfast/protocol/log';
import { DONE } from '../replicated/command-outcome.ts';
import type { StateFields } from '../replicated/state-fields.ts';
import { guardUnrecordedInstances } from './unrecorded-instances.ts';

/** Level 1 has no audit records of changes. */
export function wasAudited({ featureLevel }: StateFields): boolean {
  return featureLevel >= 2;
}

/** Takes the place of the present rule, by which a change records the services that lose `guarantee=availability`. */
export function trackEarlierChange(state: StateFields, index: number, after: Configuration): void {
  if (state.featureLevel < 8) guardUnrecordedInstances(state, index, after);
}

/** Applies a command by the present rule, and corrects the result where the rule of the state's level differs. */
export function replay(
  state: StateFields,
  command: ReplicatedCommand,
  apply: () => CommandOutcome,
): CommandOutcome {
  const { featureLevel, members } = state;
  // At level 1, a forced recovery keeps the recorded watchdog timeouts.
  const watchdogs = command.kind === 'recover' && featureLevel < 2 ? [...members.values()] : [];
  const outcome = apply();
  for (const { name, watchdogMs } of watchdogs) state.updateNode(members.get(name)!, { watchdogMs });
  // Below level 7, the renewal of a ticket counts as a change, and so has an audit record.
  return command.kind === 'siteTicket' && featureLevel < 7 ? DONE : outcome;
}
