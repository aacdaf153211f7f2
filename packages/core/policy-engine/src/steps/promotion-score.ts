import { addScores, scoreOr } from '@holdfast/model';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';

/**
 * Returns an instance's promotion score on a node: the transient attribute `master-NAME` set by the agent. NAME is the
 * history id, or the instance id if there is no history, with the configured id as a fallback. The score counts only
 * where the instance is allowed and its state is known. A group's score is the sum over its members.
 */
export function promotionScore(
  instance: ResourceInstance,
  node: NodeInstance,
): { score: number; isDefault: boolean } {
  if (instance.children.length > 0) {
    let score = 0;
    let isDefault = true;
    for (const child of instance.children) {
      const part = promotionScore(child, node);
      score = addScores(score, part.score);
      isDefault = isDefault && part.isDefault;
    }
    return { score, isDefault };
  }
  if (!mayRun(instance, node) || !promotionScoreApplies(instance, node)) return { score: 0, isDefault: true };
  const name = instance.unique || !instance.historyKnown ? instance.id : instance.historyId;
  const base = instance.configured.id;
  const attributes = attributeNode(instance, node)?.attributes;
  const value =
    attributes?.get(`master-${name}`) ?? (instance.unique ? undefined : attributes?.get(`master-${base}`));
  return value === undefined ? { score: 0, isDefault: true } : { score: scoreOr(value, 0), isDefault: false };
}

/**
 * Returns the node that holds the promotion score. With `container-attribute-target=host` this is the container's
 * current host until the instance is assigned, and its assigned host afterwards.
 */
function attributeNode(instance: ResourceInstance, node: NodeInstance): NodeInstance | undefined {
  if (instance.meta.get('container-attribute-target')?.toLowerCase() !== 'host' || !node.isGuest) return node;
  const container = node.connection?.launcher;
  return instance.assigned ? container?.assignedTo : container?.runningOn[0];
}

function mayRun({ allowed }: ResourceInstance, node: NodeInstance): boolean {
  return allowed.has(node.index) && allowed.score(node.index) >= 0;
}

function promotionScoreApplies(instance: ResourceInstance, node: NodeInstance): boolean {
  const clone = instance.top();
  if (clone !== instance && !clone.unique) {
    const active = findMember(clone, instance, ({ runningOn }) => runningOn.includes(node));
    if (active === instance) return true;
    const isKnown = ({ knownOn }: ResourceInstance): boolean => knownOn.has(node.index);
    if (active === undefined && findMember(clone, instance, isKnown) !== undefined) return true;
  }
  if (instance.runningOn.length === 0 && instance.knownOn.size === 0) return true;
  return instance.knownOn.has(node.index) || instance.runningOn.includes(node);
}

function findMember(
  clone: ResourceInstance,
  member: ResourceInstance,
  predicate: (other: ResourceInstance) => boolean,
): ResourceInstance | undefined {
  for (const instance of clone.children) {
    if (instance.isPrimitive) {
      if (predicate(instance)) return instance;
      continue;
    }
    for (const child of instance.children)
      if (child.configured.id === member.configured.id && predicate(child)) return child;
  }
  return undefined;
}
