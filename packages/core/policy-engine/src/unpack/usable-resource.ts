import {
  type Clone,
  evaluateBlocks,
  isTrue,
  mergeTemplate,
  type Primitive,
  type Resource,
} from '@holdfast/model';
import type { UnpackContext } from './unpack-context.ts';

/**
 * Returns a resource without the primitives whose template does not exist. Returns undefined if nothing is left, or if
 * a promotable clone has no primitive that can be promoted.
 */
export function usableResource(context: UnpackContext, resource: Resource): Resource | undefined {
  switch (resource.kind) {
    case 'primitive':
      return hasAgent(context, resource) ? resource : undefined;
    case 'group': {
      const members = resource.members.filter((member) => hasAgent(context, member));
      if (members.length === resource.members.length) return resource;
      return members.length === 0 ? undefined : { ...resource, members };
    }
    case 'clone':
      return usableClone(context, resource);
    case 'bundle':
      return resource.child && !hasAgent(context, resource.child) ? undefined : resource;
  }
}

function hasAgent(context: UnpackContext, { id, template }: Primitive): boolean {
  if (template === undefined || context.templates.has(template)) return true;
  context.state.warnings.push(`Ignoring resource '${id}' because its template '${template}' does not exist`);
  return false;
}

function usableClone(context: UnpackContext, clone: Clone): Clone | undefined {
  const child = usableResource(context, clone.child) as Clone['child'] | undefined;
  if (child === undefined) return undefined;
  const found = child === clone.child ? clone : { ...clone, child };
  const meta = evaluateBlocks(clone.meta, context.baseRule, { references: context.references });
  if (!clone.legacyMaster && !isTrue(meta.get('promotable'))) return found;
  const parts = child.kind === 'group' ? child.members : [child];
  if (parts.every((part) => canPromote(context, part))) return found;
  context.state.warnings.push(`${clone.id} cannot be promotable: only OCF agents support promotion`);
  // Keep the members that cannot be promoted, because `globally-unique` depends on all. Instances omit them later.
  return parts.some((part) => canPromote(context, part)) ? found : undefined;
}

/** Returns whether a primitive's agent class supports promotion. */
export function canPromote(context: UnpackContext, primitive: Primitive): boolean {
  return mergeTemplate(primitive, context).class === 'ocf';
}
