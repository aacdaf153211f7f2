/**
 * What a configuration means: templates, inheritance, defaults, former names and implied values. The policy engine and
 * `ResolvedResources` both use these functions, so no two components can read a setting differently.
 */

import { evaluateBlocks } from '../rules/evaluate-blocks.ts';
import type { EvaluationContext } from '../rules/rule-context.ts';
import { isTrue } from '../values/boolean.ts';
import { integerOr } from '../values/score.ts';
import type { AttributeBlock } from './attributes.ts';
import { RENAMED_OPTIONS } from './cluster-options.ts';
import { primitivesOf } from './primitives-of.ts';
import type { Clone, OperationDefinition, Primitive, Resource, Template } from './resource.ts';

/** The parts of a configuration on which the meaning of a resource depends. */
export interface ResolutionContext extends EvaluationContext {
  readonly templates: ReadonlyMap<string, Template>;
  readonly resourceDefaults: readonly AttributeBlock[];
}

/** The effective settings of a clone. */
export interface ResolvedClone {
  /** The meta attributes, including implied ones. The clone's child inherits them. */
  readonly meta: Map<string, string>;
  readonly unique: boolean;
  /** How the clone asked to be unique, if it is anonymous only because its agents do not support that. */
  readonly deniedUnique: 'explicit' | 'implied' | undefined;
  readonly promotable: boolean;
  /** Undefined stands for the number of nodes. */
  readonly max: number | undefined;
  readonly nodeMax: number;
  readonly min: number;
  readonly promotedMax: number;
  readonly promotedNodeMax: number;
}

/** The agent classes that can tell the instances of a clone apart. */
export const UNIQUE_CLASSES: ReadonlySet<string> = new Set(['ocf', 'stonith']);

const RENAMED_META: ReadonlyMap<string, string> = new Map([
  ['master-max', 'promoted-max'],
  ['master-node-max', 'promoted-node-max'],
]);

/** Returns the cluster options. A former name counts only if the current name is not set. */
export function resolveOptions(
  blocks: readonly AttributeBlock[],
  { references, baseRule }: EvaluationContext,
): Map<string, string> {
  const options = evaluateBlocks(blocks, baseRule, { references, firstId: 'cib-bootstrap-options' });
  // The value `poweroff` is accepted only under the former name.
  if (options.get('stonith-action')?.toLowerCase() === 'poweroff' && !options.has('fencing-action'))
    options.set('fencing-action', 'off');
  return withCurrentNames(options, RENAMED_OPTIONS);
}

function withCurrentNames(
  values: Map<string, string>,
  renamed: ReadonlyMap<string, string>,
): Map<string, string> {
  for (const [former, current] of renamed) {
    const value = values.get(former);
    if (value !== undefined && !values.has(current)) values.set(current, value);
  }
  return values;
}

/**
 * Returns a primitive with its template merged in. The primitive's blocks come last so that they win (see
 * `evaluateBlocks`). Its operations replace those of the template with the same name and role, regardless of interval.
 */
export function mergeTemplate(primitive: Primitive, context: ResolutionContext): Primitive {
  const template = primitive.template === undefined ? undefined : context.templates.get(primitive.template);
  if (template === undefined) return primitive;
  const own = context.references.operations(primitive);
  const ownKeys = new Set(own.map(operationKey));
  const inherited = context.references
    .operations(template)
    .filter((operation) => !ownKeys.has(operationKey(operation)));
  const merged: Primitive = {
    ...primitive,
    meta: [...template.meta, ...primitive.meta],
    params: [...template.params, ...primitive.params],
    utilization: [...template.utilization, ...primitive.utilization],
    operations: [...own, ...inherited],
  };
  return {
    ...merged,
    ...(template.class === undefined ? {} : { class: template.class }),
    ...(template.provider === undefined ? {} : { provider: template.provider }),
    ...(template.type === undefined ? {} : { type: template.type }),
  };
}

function operationKey(operation: OperationDefinition): string {
  const role = operation.attributes.role ?? 'Started';
  return `${operation.name ?? operation.attributes.name} ${role}`;
}

/**
 * Returns a resource's meta attributes. Its own values win, then its parent's, then the resource defaults.
 * @param resource a primitive must have its template merged in
 */
export function resolveMeta(
  resource: Resource,
  inherited: ReadonlyMap<string, string> | undefined,
  { references, baseRule, resourceDefaults }: ResolutionContext,
): Map<string, string> {
  const agent = resource.kind === 'primitive' ? resource : undefined;
  const rule = {
    ...baseRule,
    resource: { standard: agent?.class ?? '', provider: agent?.provider, agent: agent?.type ?? '' },
  };
  const meta = evaluateBlocks(resource.meta, rule, { references });
  for (const [name, value] of inherited ?? []) if (!meta.has(name)) meta.set(name, value);
  evaluateBlocks(resourceDefaults, rule, { references, into: meta });
  return withCurrentNames(meta, RENAMED_META);
}

/** Returns the effective settings of a clone (Pacemaker Explained, "Clone Options"). */
export function resolveClone(
  clone: Clone,
  inherited: ReadonlyMap<string, string> | undefined,
  context: ResolutionContext,
): ResolvedClone {
  const meta = resolveMeta(clone, inherited, context);
  // A value that is not a number, including INFINITY, counts as 0.
  const count = (name: string) => (meta.has(name) ? Math.max(0, integerOr(meta.get(name), 0)) : undefined);
  if (clone.legacyMaster) meta.set('promotable', 'true');
  const promotable = isTrue(meta.get('promotable'));
  const nodeMax = count('clone-node-max') ?? 1;
  const request = meta.has('globally-unique') ? 'explicit' : 'implied';
  // Several instances per node only make sense if the clone is globally unique.
  if (request === 'implied' && nodeMax > 1) meta.set('globally-unique', 'true');
  const isDenied =
    isTrue(meta.get('globally-unique')) &&
    !primitivesOf(clone).every((each) => UNIQUE_CLASSES.has(mergeTemplate(each, context).class ?? ''));
  if (isDenied) meta.set('globally-unique', 'false');
  const unique = isTrue(meta.get('globally-unique'));
  return {
    meta,
    unique,
    deniedUnique: isDenied ? request : undefined,
    promotable,
    max: count('clone-max'),
    nodeMax: unique ? nodeMax : Math.min(nodeMax, 1),
    min: count('clone-min') ?? 0,
    promotedMax: promotable ? (count('promoted-max') ?? 1) : 0,
    promotedNodeMax: promotable ? (count('promoted-node-max') ?? 1) : 0,
  };
}
