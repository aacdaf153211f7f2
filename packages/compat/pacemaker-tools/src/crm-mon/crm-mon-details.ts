import { isTrue, ocfCodeText, operationStatusText } from '@holdfast/model';
import { type Ban, type ClusterState, readBans } from '@holdfast/policy-engine';
import type { FenceReport } from '@holdfast/protocol';
import { type StatusLine, statusLine } from '@holdfast/what-if';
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

export function ticketLines({ input }: ClusterState): StatusLine[] {
  return input.status.tickets.map(({ id, granted, standby, lastGranted }) => {
    const state = isTrue(granted) ? 'granted' : 'revoked';
    const last = lastGranted === undefined ? '' : ` last-granted="${timeText(lastGranted)}"`;
    const facts = `${state}${isTrue(standby) ? ' [standby]' : ''}${last}`;
    return { text: `${id}: ${facts}`, compactText: `${id}:\t${facts}`, children: [] };
  });
}

/** Returns the bans whose ids start with `prefix`, the last one first as in Pacemaker. */
export function bansIn({ input }: ClusterState, prefix: string): Ban[] {
  const header = { 'execution-date': String(Math.floor(Date.now() / 1000)), ...input.header };
  return readBans({ ...input, header })
    .filter(({ id }) => id.startsWith(prefix))
    .reverse();
}

/** Formats the "Negative Location Constraints" section. */
export function banLines(state: ClusterState, prefix: string): StatusLine[] {
  return bansIn(state, prefix).map(({ id, resource, node, isForPromoted }) => {
    return statusLine(
      `${id}\tprevents ${resource} from ${isForPromoted ? 'running in Promoted role' : 'running'} on ${node}`,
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
