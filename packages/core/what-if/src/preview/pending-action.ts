import type { ClusterInformation } from '@holdfast/model';
import type { Decision, ResourceInstance } from '@holdfast/policy-engine';
import { executionDate } from '../effective-time.ts';
import { type Settled, settle } from './settle.ts';

/** Describes the next action on a resource or its children, or returns undefined if the resource has settled. */
export function pendingAction(input: ClusterInformation, id: string): string | undefined {
  return firstAction(settle(input, executionDate(input) ?? 0), id);
}

/** Like `pendingAction`, but also counts the location preferences that `move-back-after` only postpones. */
export function eventualAction(input: ClusterInformation, id: string): string | undefined {
  const settled = settle(input, executionDate(input) ?? 0);
  const failbackTimes = settled.last.state.delayedFailbacks.map(({ atSeconds }) => atSeconds);
  const now = firstAction(settled, id);
  return now !== undefined || failbackTimes.length === 0
    ? now
    : firstAction(settle(input, Math.max(...failbackTimes)), id);
}

function firstAction({ decisions, first }: Settled, id: string): string | undefined {
  const instances = new Set(
    first.state.allResources.filter((each) => belongsTo(each, id)).map((each) => each.id),
  );
  const decision = decisions.find(({ subject, blocked }) => !blocked && instances.has(subject));
  return decision && describe(decision);
}

function belongsTo(resource: ResourceInstance | undefined, id: string): boolean {
  return (
    resource !== undefined &&
    (resource.id === id || resource.configured.id === id || belongsTo(resource.parent, id))
  );
}

function describe({ verb, subject, fromNode, toNode }: Decision): string {
  const isMove = fromNode !== undefined && toNode !== undefined && fromNode !== toNode;
  const place = isMove ? `from ${fromNode} to ${toNode}` : `on ${toNode ?? fromNode}`;
  return `${verb.toLowerCase()} ${subject} ${place}`;
}
