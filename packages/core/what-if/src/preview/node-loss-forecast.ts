import type { ClusterInformation } from '@holdfast/model';
import { executionDate } from '../effective-time.ts';
import { injectEvents } from '../events/inject-events.ts';
import { inactiveAfterLoss, inactiveNow } from './inactive-after-loss.ts';
import { settle } from './settle.ts';
import type { InactiveResource } from './sort-causes-first.ts';

/** Returns a function that forecasts which resources would stay down if a node of the settled cluster is fenced. */
export function nodeLossForecast(input: ClusterInformation): (node: string) => InactiveResource[] {
  const nowSeconds = executionDate(input) ?? 0;
  const settled = settle(input, nowSeconds).information;
  const alreadyInactive = new Set(inactiveNow(settled).map(keyOf));
  // Skip witnesses, which run no resources and are not in the status. Injecting their loss would add them.
  const hosts = new Set(settled.status.nodes.map(({ name }) => name));
  return (node) => {
    if (!hosts.has(node)) return [];
    const { information } = injectEvents(settled, { nodesDown: [node] }, nowSeconds);
    return runToCompletion(inactiveAfterLoss(information, node)).filter(
      (each) => !alreadyInactive.has(keyOf(each)) && !alreadyInactive.has(each.resource),
    );
  };
}

function keyOf({ resource, unpromoted }: InactiveResource): string {
  return unpromoted ? `${resource} promoted` : resource;
}

function runToCompletion<Value>(steps: Generator<undefined, Value>): Value {
  for (;;) {
    const { done, value } = steps.next();
    if (done) return value;
  }
}
