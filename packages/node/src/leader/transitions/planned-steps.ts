import type { ActionGraph, GraphAction } from '@holdfast/model';
import type { PlannedStep } from '@holdfast/protocol';
import { placeOf } from '@holdfast/transition';

/** Most steps that are told with a plan; its number of actions says whether there are more. */
const MOST = 200;
/** Operations that change nothing, or only what is remembered of a resource. */
const UNTOLD: ReadonlySet<string> = new Set(['monitor', 'notify', 'cancel', 'delete', 'lrm_delete']);

/** The part of a plan that people look for: what changes a resource or a machine. */
export function plannedSteps({ synapses }: ActionGraph): readonly PlannedStep[] {
  return synapses
    .map(({ action }) => action)
    .filter(isTold)
    .slice(0, MOST)
    .map((action) => ({
      operation: action.operation,
      resource: action.resource?.id ?? '',
      node: placeOf(action),
    }));
}

function isTold({ kind, operation, resource }: GraphAction): boolean {
  if (kind === 'pseudo' || UNTOLD.has(operation)) return false;
  return resource !== undefined || operation === 'stonith';
}
