import { type Configuration, primitivesOf, type Resource } from '@holdfast/model';

/** Returns the ids of the primitives in a resource, or `id` itself if it has none, as a bundle may. */
export function primitivesIn({ resources }: Configuration, id: string): string[] {
  const find = (resource: Resource): Resource | undefined => {
    if (resource.id === id) return resource;
    if (resource.kind === 'clone') return find(resource.child);
    return resource.kind === 'primitive' ? undefined : primitivesOf(resource).find((each) => each.id === id);
  };
  for (const each of resources) {
    const found = find(each);
    if (found?.kind === 'bundle' && !found.child) break;
    if (found) return primitivesOf(found).map((primitive) => primitive.id);
  }
  return [id];
}
