import { primitivesOf } from './primitives-of.ts';
import { mergeTemplate, type ResolutionContext, resolveClone } from './resolution.ts';
import type { Primitive, Resource } from './resource.ts';
import { plainValue } from './unconditional-blocks.ts';

/** The meta attribute with which a resource chooses what it keeps when nodes lose contact (rule 30). */
export const GUARANTEE = 'guarantee';

/** With `exclusivity`, a resource never runs twice. With `availability`, it fails over without fencing or quorum. */
export const GUARANTEES = ['exclusivity', 'availability'] as const;
export type Guarantee = (typeof GUARANTEES)[number];

/** Lowest feature level at which every node knows `guarantee=availability`. */
export const AVAILABILITY_LEVEL = 8;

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
  if (top.kind === 'clone') {
    const { promotedMax, unique, max } = resolveClone(top, undefined, context);
    if (promotedMax > 0) return 'it is a promotable clone';
    if (unique || max !== undefined) return 'its instances are counted';
  }
  const agents = primitivesOf(top).map((each) => mergeTemplate(each, context));
  return agents.some((each) => each.class === 'stonith') ? 'it is a fence device' : undefined;
}
