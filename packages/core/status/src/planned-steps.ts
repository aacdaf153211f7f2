import { type ActionGraph, type ConfigurationFacts, type GraphAction, resourceIdOf } from '@holdfast/model';
import type { PlannedStep } from '@holdfast/protocol';
import { executingNode, isProbe } from '@holdfast/transition';

/** Maximum number of steps logged with a transition. The logged action count shows whether there are more. */
const MAX_STEPS = 200;
/** Operations that are not logged as steps, because they change nothing or only a resource's history. */
const OMITTED: ReadonlySet<string> = new Set(['monitor', 'notify', 'cancel', 'delete', 'lrm_delete']);

/** Returns the actions of a transition that interest operators: those that change a resource or fence a node. */
export function plannedSteps({ synapses }: ActionGraph): readonly PlannedStep[] {
  return synapses
    .map(({ action }) => action)
    .filter(isShown)
    .slice(0, MAX_STEPS)
    .map((action) => ({
      operation: action.operation,
      resource: action.resource?.id ?? '',
      node: executingNode(action),
    }));
}

/** Returns the resources that some actions change or probe, with their groups, clones and bundles. */
export function changedResources(actions: readonly GraphAction[], facts: ConfigurationFacts): string[] {
  const ids = actions
    .filter((each) => isShown(each) || isProbe(each))
    .flatMap(({ resource }) => (resource ? resourceIdOf(resource.id) : []));
  return [...new Set(ids.flatMap((id) => [id, ...(facts.primitives.get(id)?.parents ?? [])]))].sort();
}

function isShown({ kind, operation, resource }: GraphAction): boolean {
  if (kind === 'pseudo' || OMITTED.has(operation)) return false;
  return resource !== undefined || operation === 'stonith';
}
