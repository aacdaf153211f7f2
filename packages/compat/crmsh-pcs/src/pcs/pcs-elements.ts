import type { RawElement } from '@holdfast/model';
import type { Pair } from './pcs-nvpairs.ts';

/** Returns a copy of the element with the given XML attributes set. A null value removes one. */
export function withAttributes(element: RawElement, pairs: readonly Pair[]): RawElement {
  const attributes = { ...element.attributes };
  for (const [name, value] of pairs)
    if (value === null) delete attributes[name];
    else attributes[name] = value;
  return { ...element, attributes };
}

/** Returns a copy of the element with nvpairs set or removed in one set. An emptied set is kept. */
export function withPairs(
  element: RawElement,
  set: 'meta_attributes' | 'instance_attributes',
  pairs: readonly Pair[],
): RawElement {
  const owner = element.attributes.id ?? '';
  const found = element.children.find(({ name }) => name === set);
  if (!found && pairs.every(([, value]) => value === null)) return element;
  const id = found?.attributes.id ?? `${owner}-${set}`;
  const given = pairs.flatMap(([name, value]) =>
    value === null
      ? []
      : [{ name: 'nvpair', attributes: { id: `${id}-${name}`, name, value }, children: [] }],
  );
  const isKept = (each: RawElement): boolean => !pairs.some(([name]) => name === each.attributes.name);
  const next = {
    name: set,
    attributes: { id },
    children: [...(found?.children.filter(isKept) ?? []), ...given],
  };
  const others = element.children.filter((each) => each !== found);
  // Order the children so that meta attributes precede instance attributes and recipients come last.
  const order = ['description', 'select', 'meta_attributes', 'instance_attributes', 'recipient'];
  const children = [...others, next].sort((a, b) => order.indexOf(a.name) - order.indexOf(b.name));
  return { ...element, children };
}
