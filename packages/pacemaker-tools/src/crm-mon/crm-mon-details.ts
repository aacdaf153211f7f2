import {
  formatScore,
  INFINITY_SCORE,
  isTrue,
  OCF,
  type OperationRecord,
  ocfCodeText,
  operationStatusText,
  parseScore,
} from '@holdfast/model';
import type { ClusterState, ResourceInstance } from '@holdfast/policy-engine';
import type { FenceReport } from '@holdfast/protocol';
import { failuresByNode, primitivesByHistory } from '@holdfast/simulate';
import { timeText } from '../time-text.ts';

/** Failed operations, one line each, with what the agent said. */
export function failureLines({ failedOperations }: ClusterState): string[] {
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
    return `  * ${resource.id} ${interval}${operation} on ${node.name} ${outcome}${at}${after}`;
  });
}

/** `1h1m1.001s`, `20ms` */
function spanText(ms: number): string {
  if (ms < 1000) return `${ms}ms`;
  const [hours, minutes] = [Math.floor(ms / 3_600_000), Math.floor(ms / 60_000) % 60];
  const seconds = (ms % 60_000) / 1000;
  return `${hours > 0 ? `${hours}h` : ''}${minutes > 0 ? `${minutes}m` : ''}${seconds > 0 ? `${seconds}s` : ''}`;
}

/** Operations of one resource on one node, or how often it failed there. */
export interface ShownHistory {
  readonly resource: ResourceInstance;
  readonly failCount: number;
  readonly lastFailureSeconds: number;
  readonly operations: readonly OperationRecord[];
}

/** Operations on each node, without probes that found nothing. */
export function histories(
  state: ClusterState,
): { readonly node: string; readonly resources: ShownHistory[] }[] {
  const known = primitivesByHistory(state);
  const failed = new Map(
    failuresByNode(state).map(({ node, resources }) => [
      node.name,
      new Map(resources.map((each) => [each.resource, each])),
    ]),
  );
  return state.input.status.nodes.flatMap(({ name: node, resources }) => {
    const shown = resources.flatMap((history): ShownHistory[] => {
      const resource = known.get(history.id);
      const operations = history.operations.filter(isTold).toSorted((a, b) => a.callId - b.callId);
      if (!resource || operations.length === 0) return [];
      const { count: failCount = 0, lastFailureSeconds = 0 } = failed.get(node)?.get(resource) ?? {};
      return [{ resource, operations, failCount, lastFailureSeconds }];
    });
    return shown.length === 0 ? [] : [{ node, resources: shown }];
  });
}

/** False for probes that found nothing, and for notifications. */
function isTold({ operation, intervalMs, rcCode }: OperationRecord): boolean {
  return (
    operation !== 'notify' && !(operation === 'monitor' && intervalMs === 0 && rcCode === OCF.notRunning)
  );
}

/** Section of the operations, with times and results where they are wanted. */
export function operationLines(state: ClusterState, isTimed: boolean): string[] {
  return histories(state).flatMap(({ node, resources }) => [
    `  * Node: ${node}:`,
    ...resources.flatMap((each) => [
      `    * ${historyText(each)}:`,
      ...each.operations.map((record) => `      * (${record.callId}) ${operationText(record, isTimed)}`),
    ]),
  ]);
}

/** Section of those that failed, with how often. */
export function failCountLines(state: ClusterState): string[] {
  return histories(state).flatMap(({ node, resources }) => {
    const failed = resources.filter(({ failCount }) => failCount > 0);
    return failed.length === 0
      ? []
      : [`  * Node: ${node}:`, ...failed.map((each) => `    * ${historyText(each)}`)];
  });
}

function historyText({ resource, failCount, lastFailureSeconds }: ShownHistory): string {
  const threshold = Math.min(resource.migrationThreshold, INFINITY_SCORE);
  const count = failCount > 0 ? ` fail-count=${formatScore(failCount)}` : '';
  const last = lastFailureSeconds > 0 ? ` last-failure='${timeText(lastFailureSeconds)}'` : '';
  return `${resource.configured.id}: migration-threshold=${threshold}${count}${last}`;
}

/** Name of an operation: a monitor that is not repeated looks whether anything runs at all. */
export function taskText({ operation, intervalMs }: OperationRecord): string {
  return operation === 'monitor' && intervalMs === 0 ? 'probe' : operation;
}

function operationText(record: OperationRecord, isTimed: boolean): string {
  const { intervalMs, lastRcChange, execTimeMs = 0, queueTimeMs = 0, rcCode } = record;
  const facts = [
    ...(intervalMs > 0 ? [`interval="${intervalMs}ms"`] : []),
    ...(isTimed && lastRcChange !== undefined
      ? [
          `last-rc-change="${timeText(lastRcChange)}"`,
          `exec-time="${execTimeMs}ms"`,
          `queue-time="${queueTimeMs}ms"`,
        ]
      : []),
    ...(isTimed ? [`rc=${rcCode} (${ocfCodeText(rcCode) ?? 'unknown'})`] : []),
  ];
  const task = taskText(record);
  return facts.length === 0 ? task : `${task}: ${facts.join(' ')}`;
}

/** Tickets that this site knows. */
export function ticketLines({ input }: ClusterState): string[] {
  return input.status.tickets.map(({ id, granted, standby, lastGranted }) => {
    const state = isTrue(granted) ? 'granted' : 'revoked';
    const last = lastGranted === undefined ? '' : ` last-granted="${timeText(lastGranted)}"`;
    return `  * ${id}: ${state}${isTrue(standby) ? ' [standby]' : ''}${last}`;
  });
}

/** Constraint that keeps a resource from a node. */
export interface Ban {
  readonly id: string;
  readonly resource: string;
  readonly node: string;
  readonly weight: number;
  readonly isForPromoted: boolean;
}

/** Constraints that keep resources from nodes. @param prefix beginning of the ids that are wanted */
export function bansIn({ input }: ClusterState, prefix: string): Ban[] {
  return input.configuration.constraints.flatMap((each): Ban[] => {
    if (each.kind !== 'location' || !each.id.startsWith(prefix)) return [];
    const { id, resource, node, score = '', role } = each;
    if (resource === undefined || node === undefined || !score.startsWith('-')) return [];
    const weight = parseScore(score) ?? 0;
    return [{ id, resource, node, weight, isForPromoted: /^(promoted|master)$/i.test(role ?? '') }];
  });
}

/** The same as lines. */
export function banLines(state: ClusterState, prefix: string): string[] {
  return bansIn(state, prefix).map(({ id, resource, node, isForPromoted }) => {
    return `  * ${id}\tprevents ${resource} from ${isForPromoted ? 'becoming promoted' : 'running'} on ${node}`;
  });
}

/** Fencings in one state. */
export function fenceLines(events: readonly FenceReport[], state: FenceReport['state']): string[] {
  const words = { done: 'successful', failed: 'failed', pending: 'pending' };
  return events
    .filter((each) => each.state === state)
    .map(({ target, action, device, requestedBy, atMs, error }) => {
      const why = error ? ` (${error})` : '';
      const facts = [`device=${device ?? ''}`, 'client=holdfast', `origin=${requestedBy}`];
      if (state !== 'pending') facts.push(`last-${words[state]}='${timeText(Math.floor(atMs / 1000))}'`);
      return `  * ${action} of ${target} ${words[state]}${why}: ${facts.join(', ')}`;
    });
}
