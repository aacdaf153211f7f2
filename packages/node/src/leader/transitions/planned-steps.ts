import type { ActionGraph, GraphAction } from '@holdfast/model';
import type { PlannedStep } from '@holdfast/protocol';
import { placeOf } from '@holdfast/transition';

/** Maximum number of steps logged with a transition. Its action count shows whether there are more. */
const MOST = 200;
/** Operations that are not logged as steps, because they change nothing or only a resource's history. */
const UNTOLD: ReadonlySet<string> = new Set(['monitor', 'notify', 'cancel', 'delete', 'lrm_delete']);

/** Returns the actions of a transition that interest operators: those that change a resource or fence a node. */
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
