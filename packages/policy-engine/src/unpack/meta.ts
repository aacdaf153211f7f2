import type { AttributeBlock, Primitive } from '@holdfast/model';
import { evaluateBlocks } from '../rules/evaluate-blocks.ts';
import type { RuleContext } from '../rules/rule-context.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import type { UnpackContext } from './unpack-context.ts';

const RENAMED: readonly (readonly [string, string])[] = [
  ['master-max', 'promoted-max'],
  ['master-node-max', 'promoted-node-max'],
];

function resourceRule(context: UnpackContext, resource: ResourceInstance): RuleContext {
  return {
    ...context.baseRule,
    resource: { standard: resource.standard, provider: resource.provider, agent: resource.agent },
  };
}

/** Evaluates a resource's meta attributes. Its own values win, then its ancestors', then the resource defaults. */
export function readMeta(
  context: UnpackContext,
  resource: ResourceInstance,
  blocks: readonly AttributeBlock[],
): void {
  const { references, state } = context;
  const rule = resourceRule(context, resource);
  const meta = evaluateBlocks(blocks, rule, { references });
  if (resource.parent !== undefined) {
    for (const [name, value] of resource.parent.meta) if (!meta.has(name)) meta.set(name, value);
  }
  evaluateBlocks(state.input.configuration.resourceDefaults, rule, { references, into: meta });
  for (const [old, current] of RENAMED) {
    const value = meta.get(old);
    if (value !== undefined && !meta.has(current)) meta.set(current, value);
  }
  resource.meta = meta;
}

/** Evaluates a primitive's utilization blocks. */
export function readUtilization(context: UnpackContext, primitive: Primitive): Map<string, string> {
  return evaluateBlocks(primitive.utilization, context.baseRule, { references: context.references });
}
