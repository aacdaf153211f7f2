import type { AttributeBlock, ClusterInformation, Primitive, Resource } from '@holdfast/model';

/** A deeply mutable version of `T`. */
export type Mutable<T> = T extends readonly (infer Item)[]
  ? Mutable<Item>[]
  : T extends object
    ? { -readonly [Key in keyof T]: Mutable<T[Key]> }
    : T;

export type Cluster = Mutable<ClusterInformation>;

/** Returns every resource, including the children of groups, clones and bundles. */
export function allResources(cluster: Cluster): Mutable<Resource>[] {
  const within = (resource: Mutable<Resource>): Mutable<Resource>[] => {
    if (resource.kind === 'group') return [resource, ...resource.members];
    if (resource.kind === 'clone') return [resource, ...within(resource.child)];
    return resource.kind === 'bundle' && resource.child ? [resource, resource.child] : [resource];
  };
  return cluster.configuration.resources.flatMap(within);
}

export function allPrimitives(cluster: Cluster): Mutable<Primitive>[] {
  return allResources(cluster).filter((each) => each.kind === 'primitive');
}

/** Sets an attribute in the first attribute set, creating the set if there is none. */
export function setPair(blocks: Mutable<AttributeBlock>[], owner: string, name: string, value: string): void {
  let [block] = blocks;
  if (block === undefined) {
    block = { id: owner, rules: [], pairs: [] };
    blocks.push(block);
  }
  const known = block.pairs.find((pair) => pair.name === name);
  if (known) known.value = value;
  else block.pairs.push({ id: `${block.id}-${name.replaceAll('#', '.')}`, name, value });
}
