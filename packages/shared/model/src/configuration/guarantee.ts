import { isTrue } from '../values/boolean.ts';
import type { AttributeBlock } from './attributes.ts';
import { primitivesOf } from './primitives-of.ts';
import { mergeTemplate, type ResolutionContext, resolveClone } from './resolution.ts';
import type { Clone, OperationDefinition, Primitive, Resource } from './resource.ts';
import { statefulKind } from './stateful-agents.ts';
import { plainValue } from './unconditional-blocks.ts';

/** The meta attribute with which a resource chooses what it keeps when nodes lose contact (rule 30). */
export const GUARANTEE = 'guarantee';

/** With `exclusivity`, a resource never runs twice. With `availability`, it fails over without fencing or quorum. */
export const GUARANTEES = ['exclusivity', 'availability'] as const;
/** A value of the meta attribute `guarantee`. */
export type Guarantee = (typeof GUARANTEES)[number];

const MAX_NAMED = 5;

/** The ids of the primitives and bundles, except fence devices, by their guarantee. */
export interface GuaranteeSplit {
  readonly available: readonly string[];
  readonly exclusive: readonly string[];
}

/** Names the exclusive resources for a warning, if there are others too. Otherwise the warning is about all. */
export function namedExclusive({ available, exclusive }: GuaranteeSplit): string | undefined {
  if (available.length === 0) return undefined;
  const more = exclusive.length > MAX_NAMED ? ` and ${exclusive.length - MAX_NAMED} more` : '';
  return `${exclusive.slice(0, MAX_NAMED).join(', ')}${more}`;
}

/**
 * Returns true if a top-level resource has chosen availability for all its primitives, and may have it. A choice that
 * a proposal would refuse is ignored here, because an older version may have stored it.
 */
export function prefersAvailability(top: Resource, context: ResolutionContext): boolean {
  const primitives = primitivesOf(top);
  return (
    primitives.length > 0 &&
    primitives.every((each) => chosenGuarantee(top, each, context) === 'availability') &&
    availabilityObstacle(top, context) === undefined
  );
}

/** Returns the innermost literal choice. All nodes must agree on it whatever their clocks show, so no rule sets it. */
export function chosenGuarantee(top: Resource, primitive: Primitive, context: ResolutionContext): Guarantee {
  const template = context.templates.get(primitive.template ?? '');
  for (const part of [primitive, template, top.kind === 'clone' ? top.child : undefined, top]) {
    const value = part?.meta.length ? plainValue(part.meta, GUARANTEE)?.trim().toLowerCase() : undefined;
    if (value) return value === 'availability' ? value : 'exclusivity';
  }
  return 'exclusivity';
}

/** Returns why a top-level resource must never run twice, or undefined if it may choose availability. */
export function availabilityObstacle(top: Resource, context: ResolutionContext): string | undefined {
  if (top.kind === 'bundle') return 'it is a bundle';
  const ofClone = top.kind === 'clone' ? cloneObstacle(top, context) : undefined;
  if (ofClone !== undefined) return ofClone;
  for (const written of primitivesOf(top)) {
    const primitive = mergeTemplate(written, context);
    const subject = written === top ? 'it' : written.id;
    const kind = primitive.class === 'stonith' ? 'a fence device' : statefulKind(primitive);
    if (kind !== undefined) return `${subject} is ${kind}`;
    if (operationsThatFence(primitive, context).length > 0) return `${subject} has on-fail=fence`;
  }
  return undefined;
}

/** Returns the operations of a primitive that set `on-fail=fence` themselves. */
export function operationsThatFence(primitive: Primitive, context: ResolutionContext): OperationDefinition[] {
  const fences = ({ attributes, meta }: OperationDefinition) =>
    attributes['on-fail']?.trim().toLowerCase() === 'fence' || fencesOnFailure(meta, context);
  return context.references.operations(primitive).filter(fences);
}

/** Returns true if one of the blocks sets `on-fail=fence`, whatever its rules say. */
export function fencesOnFailure(
  blocks: readonly AttributeBlock[],
  { references }: ResolutionContext,
): boolean {
  return blocks
    .flatMap((block) => references.block(block)?.pairs ?? [])
    .map((pair) => references.pair(pair))
    .some((pair) => pair?.name === 'on-fail' && pair.value?.trim().toLowerCase() === 'fence');
}

/** Also reads each block with a rule as if it applied, so that the result does not depend on the time. */
function cloneObstacle(clone: Clone, context: ResolutionContext): string | undefined {
  const timeless = { ...context, baseRule: { ...context.baseRule, nowSeconds: Number.NaN } };
  const ruled = [...clone.meta, ...context.resourceDefaults]
    .flatMap((block) => context.references.block(block) ?? [])
    .filter(({ rules }) => rules.length > 0)
    .map((block) => ({ ...clone, meta: [{ ...block, rules: [] }] }));
  for (const variant of [clone, ...ruled]) {
    const { promotable, unique, max, min, meta } = resolveClone(variant, undefined, timeless);
    if (promotable) return 'it is a promotable clone';
    if (unique || max !== undefined || min > 0)
      return 'its instances are counted (globally-unique, clone-max or clone-min)';
    if (isTrue(meta.get('notify'))) return 'its instances depend on notifications (notify=true)';
  }
  return undefined;
}
