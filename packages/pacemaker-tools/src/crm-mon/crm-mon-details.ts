import { isTrue, ocfCodeText, operationStatusText, parseScore } from '@holdfast/model';
import type { ClusterState } from '@holdfast/policy-engine';
import type { FenceReport } from '@holdfast/protocol';
import { type StatusLine, statusLine } from '@holdfast/simulate';
import { timeText } from '../time-text.ts';

/** Counts primitives and clone instances, including stopped ones. */
export function instanceCount({ allResources }: ClusterState): number {
  return allResources.filter(({ isPrimitive }) => isPrimitive).length;
}

/** Formats each failed operation as one line, with the agent's exit reason. */
export function failureLines({ failedOperations }: ClusterState): StatusLine[] {
  return failedOperations.map(({ resource, node, record }) => {
    const { operation, intervalMs, opStatus, rcCode, exitReason, lastRcChange, execTimeMs } = record;
    const interval = intervalMs > 0 ? `${spanText(intervalMs)}-interval ` : '';
    const reason = exitReason ? [exitReason] : [];
    const isDone = operationStatusText(opStatus) === 'complete';
    const outcome = isDone
      ? `returned '${ocfCodeText(rcCode) ?? 'unknown'}'${reason.map((each) => ` (${each})`).join('')}`
      : `could not be executed (${[operationStatusText(opStatus) ?? 'UNKNOWN!', ...reason].join(': ')})`;
    const at = lastRcChange === undefined ? '' : ` at ${timeText(lastRcChange)}`;
    const after = execTimeMs ? ` after ${spanText(execTimeMs)}` : '';
    return statusLine(`${resource.id} ${interval}${operation} on ${node.name} ${outcome}${at}${after}`);
  });
}

/** Formats a duration as Pacemaker does, such as `1h1m1.001s` or `20ms`. */
function spanText(ms: number): string {
  if (ms < 1000) return `${ms}ms`;
  const [hours, minutes] = [Math.floor(ms / 3_600_000), Math.floor(ms / 60_000) % 60];
  const seconds = (ms % 60_000) / 1000;
  return `${hours > 0 ? `${hours}h` : ''}${minutes > 0 ? `${minutes}m` : ''}${seconds > 0 ? `${seconds}s` : ''}`;
}

/** Formats the "Tickets" section. */
export function ticketLines({ input }: ClusterState): StatusLine[] {
  return input.status.tickets.map(({ id, granted, standby, lastGranted }) => {
    const state = isTrue(granted) ? 'granted' : 'revoked';
    const last = lastGranted === undefined ? '' : ` last-granted="${timeText(lastGranted)}"`;
    const facts = `${state}${isTrue(standby) ? ' [standby]' : ''}${last}`;
    return { text: `${id}: ${facts}`, compactText: `${id}:\t${facts}`, children: [] };
  });
}

/** A location constraint with a negative score. */
export interface Ban {
  readonly id: string;
  readonly resource: string;
  readonly node: string;
  readonly weight: number;
  readonly isForPromoted: boolean;
}

/** Returns the negative location constraints whose ids start with `prefix`. */
export function bansIn({ input }: ClusterState, prefix: string): Ban[] {
  return input.configuration.constraints.flatMap((each): Ban[] => {
    if (each.kind !== 'location' || !each.id.startsWith(prefix)) return [];
    const { id, resource, node, score = '', role } = each;
    if (resource === undefined || node === undefined || !score.startsWith('-')) return [];
    const weight = parseScore(score) ?? 0;
    return [{ id, resource, node, weight, isForPromoted: /^(promoted|master)$/i.test(role ?? '') }];
  });
}

/** Formats the "Negative Location Constraints" section. */
export function banLines(state: ClusterState, prefix: string): StatusLine[] {
  return bansIn(state, prefix).map(({ id, resource, node, isForPromoted }) => {
    return statusLine(
      `${id}\tprevents ${resource} from ${isForPromoted ? 'becoming promoted' : 'running'} on ${node}`,
    );
  });
}

/** Formats the fencing events that are in the given state. */
export function fenceLines(events: readonly FenceReport[], state: FenceReport['state']): StatusLine[] {
  const labels = { done: 'successful', failed: 'failed', pending: 'pending' };
  return events
    .filter((each) => each.state === state)
    .map(({ target, action, device, requestedBy, atMs, error }) => {
      const why = error ? ` (${error})` : '';
      const facts = [`device=${device ?? ''}`, 'client=holdfast', `origin=${requestedBy}`];
      if (state !== 'pending') facts.push(`last-${labels[state]}='${timeText(Math.floor(atMs / 1000))}'`);
      return statusLine(`${action} of ${target} ${labels[state]}${why}: ${facts.join(', ')}`);
    });
}
