import { type StatusReport, warningsOf } from '@holdfast/protocol';
import { isUnheard } from './assess.ts';

/** What a wait is about. */
export interface SettledScope {
  /** The log index of the change that the cluster must have acted on. @default any that the status has seen */
  readonly index?: number | undefined;
  /** The only resource whose actions count. @default all */
  readonly resource?: string | undefined;
}

/** Returns whether the cluster has done all that it can do about a change. Every wait uses this definition. */
export function isSettled(status: StatusReport, scope?: SettledScope): boolean {
  return whyUnsettled(status, scope) === undefined;
}

/** Describes what `isSettled` still waits for. */
export function whyUnsettled(
  status: StatusReport,
  { index = 0, resource }: SettledScope = {},
): string | undefined {
  const { transition, quorate, appliedIndex } = status;
  if (!quorate || isUnheard(status)) return 'no current status is available from a leader';
  if (!transition) return undefined;
  const { state, resources, index: covered = appliedIndex } = transition;
  if (state === 'computing' || covered < index) return 'the cluster has yet to compute a transition';
  if (resource !== undefined && resources)
    return resources.includes(resource) ? `the cluster has yet to act on ${resource}` : undefined;
  // Any other block is a wait for the next attempt, such as another fencing.
  const isRefusing = state === 'blocked' && warningsOf(status).some(({ code }) => code === 'START_REFUSED');
  return state === 'idle' || isRefusing ? undefined : whyBusy(status);
}

const MAX_NAMED = 3;

function whyBusy({ transition, waits: [wait] = [] }: StatusReport): string {
  if (wait) return `the cluster waits for ${wait.awaited}, because ${wait.reason}`;
  if (transition?.state === 'blocked') return 'the cluster is blocked';
  const { resources = [] } = transition ?? {};
  if (resources.length === 0) return 'a transition is in progress';
  const more = resources.length > MAX_NAMED ? ` and ${resources.length - MAX_NAMED} more` : '';
  return `the cluster has yet to act on ${resources.slice(0, MAX_NAMED).join(', ')}${more}`;
}
