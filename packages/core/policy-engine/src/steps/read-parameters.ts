import { type EvaluationContext, evaluateBlocks, type RuleContext } from '@holdfast/model';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';

/** Evaluates a resource's parameters for a node. Its own values override those of its ancestors. */
export function readParameters(
  context: EvaluationContext,
  resource: ResourceInstance,
  node: NodeInstance | undefined,
): Map<string, string> {
  const { references } = context;
  const rule: RuleContext = {
    ...context.baseRule,
    ...(node === undefined ? {} : { nodeAttributes: node.attributes }),
  };
  const into = new Map<string, string>();
  for (let r: ResourceInstance | undefined = resource; r !== undefined; r = r.parent) {
    evaluateBlocks(r.configured.params, rule, { references, into });
  }
  return into;
}
