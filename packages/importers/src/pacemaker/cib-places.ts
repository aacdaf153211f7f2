import type { XmlEvents } from '@holdfast/formats';
import { childOf, readXml, type XmlElement } from '@holdfast/formats';

/** An object of a CIB as it is written, with its line. */
export interface WrittenObject {
  /** Name of the section, such as `constraints`. */
  readonly section: string;
  readonly element: XmlElement;
}

/** Objects that contain others which have a line of their own in the list. */
const CONTAINERS = new Set(['group', 'clone', 'master', 'bundle']);
const RESOURCES = new Set([...CONTAINERS, 'primitive', 'template']);
/** Sections of which each pair of name and value is an object of its own. */
const PAIRS = new Set(['crm_config', 'rsc_defaults', 'op_defaults']);

/** Everything in the status but the tickets, which is large and is not wanted. */
const IGNORED: XmlEvents = { open: () => undefined, close: () => undefined, text: () => undefined };

/** The objects of a CIB, of any schema, in the order and the words in which they are written. */
export function writtenObjects(text: string, source: string): WrittenObject[] {
  const root = readXml(text, {}, source, {
    takeOver: ({ name }) => (name === 'node_state' ? IGNORED : undefined),
  });
  const sections = childOf(root, 'configuration')?.children ?? [];
  const tickets = childOf(childOf(root, 'status') ?? root, 'tickets')?.children ?? [];
  return [
    ...sections.flatMap((section) => section.children.flatMap((each) => objectsIn(each, section.name))),
    ...tickets.map((element) => ({ section: 'tickets', element })),
  ];
}

function objectsIn(element: XmlElement, section: string): WrittenObject[] {
  if (PAIRS.has(section))
    return element.children
      .filter(({ name }) => name === 'nvpair')
      .map((pair) => ({ section, element: pair }));
  const inner = CONTAINERS.has(element.name)
    ? element.children.filter(({ name }) => RESOURCES.has(name))
    : [];
  return [{ section, element }, ...inner.flatMap((each) => objectsIn(each, section))];
}
