import { childOf, readXml, type XmlElement, type XmlEvents } from '@holdfast/formats';

/** A CIB object as written, before any schema upgrade, with its source position. */
export interface SourceObject {
  /** Name of the section, such as `constraints`. */
  readonly section: string;
  readonly element: XmlElement;
  /** Whether the object is a name-value pair in a set that has a rule. */
  readonly isConditional?: boolean;
}

/** Elements whose child resources get their own lines in the import report. */
const CONTAINERS = new Set(['group', 'clone', 'master', 'bundle']);
const RESOURCES = new Set([...CONTAINERS, 'primitive', 'template']);
/** Sections in which each name-value pair is reported separately. */
const PAIRS = new Set(['crm_config', 'rsc_defaults', 'op_defaults']);

/** A handler that discards events. Used to skip the node states, which are large and not needed. */
const IGNORED: XmlEvents = { open: () => undefined, close: () => undefined, text: () => undefined };

/** Returns the objects of a CIB of any schema, in document order and without upgrading them. */
export function sourceObjects(text: string, source: string): SourceObject[] {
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

function objectsIn(element: XmlElement, section: string): SourceObject[] {
  if (PAIRS.has(section)) {
    const isConditional = childOf(element, 'rule') !== undefined;
    const pairs = element.children.filter(({ name }) => name === 'nvpair');
    return pairs.map((pair) => ({ section, element: pair, isConditional }));
  }
  const inner = CONTAINERS.has(element.name)
    ? element.children.filter(({ name }) => RESOURCES.has(name))
    : [];
  return [{ section, element }, ...inner.flatMap((each) => objectsIn(each, section))];
}

/** Returns the elements inside an object, apart from those of the resources that it contains. */
export function innerElements({ children }: XmlElement): XmlElement[] {
  const own = children.filter(({ name }) => !RESOURCES.has(name));
  return own.flatMap((each) => [each, ...innerElements(each)]);
}
