import { type Configuration, primitivesOf, type Resource } from '@holdfast/model';

/** The primitives that an id stands for: its own, or those inside. */
export function primitivesIn({ resources }: Configuration, id: string): string[] {
  const find = (resource: Resource): Resource | undefined => {
    if (resource.id === id) return resource;
    if (resource.kind === 'clone') return find(resource.child);
    return resource.kind === 'primitive' ? undefined : primitivesOf(resource).find((each) => each.id === id);
  };
  for (const each of resources) {
    const found = find(each);
    if (found) return primitivesOf(found).map((primitive) => primitive.id);
  }
  return [id];
}
