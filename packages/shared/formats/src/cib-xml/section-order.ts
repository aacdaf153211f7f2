import { type Annotated, type Section, writtenOrder } from '@holdfast/model';
import type { XmlElement } from './xml-element.ts';

const SECTIONS: ReadonlyMap<string, Section> = new Map<string, Section>([
  ['instance_attributes', 'params'],
  ['meta_attributes', 'meta'],
  ['utilization', 'utilization'],
  ['operations', 'operations'],
]);

/** Returns the order of an element's blocks if it differs from the default order. */
export function readSectionOrder(element: XmlElement): Pick<Annotated, 'sectionOrder'> {
  const order: Section[] = [];
  for (const { name, children, attributes } of element.children) {
    const section = SECTIONS.get(name);
    // An empty `operations` element is not written back, so it is left out of the order.
    const isEmpty = section === 'operations' && children.length + Object.keys(attributes).length === 0;
    if (section && !isEmpty) order.push(section);
  }
  return writtenOrder(order);
}
