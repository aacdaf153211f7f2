import type { XmlOutput } from '@holdfast/formats';

const ELEMENT = 1;
const ATTRIBUTE = 2;
const DOCUMENT = 9;

interface AccessAttribute {
  readonly nodeType: typeof ATTRIBUTE;
  readonly nodeName: string;
  readonly localName: string;
  readonly nodeValue: string;
  readonly value: string;
  readonly specified: true;
  readonly ownerElement: AccessNode;
  readonly parentNode: null;
  readonly ownerDocument: unknown;
  readonly namespaceURI: null;
}

/** A CIB element in the tree that ACLs are evaluated on. Implements the part of the DOM that XPath needs. */
export class AccessNode {
  readonly nodeType = ELEMENT;
  readonly namespaceURI = null;
  readonly prefix = null;
  readonly nodeName: string;
  readonly localName: string;
  readonly values: ReadonlyMap<string, string>;
  readonly attributes: readonly AccessAttribute[] & { item(index: number): AccessAttribute | undefined };
  readonly childNodes: AccessNode[] = [];
  readonly ownerDocument: AccessDocument;
  readonly parentNode: AccessNode | AccessDocument;
  nextSibling: AccessNode | null = null;
  previousSibling: AccessNode | null = null;

  constructor(source: XmlOutput, parent: AccessNode | AccessDocument, document: AccessDocument) {
    this.nodeName = source.name;
    this.localName = source.name;
    this.parentNode = parent;
    this.ownerDocument = document;
    const given = Object.entries(source.attributes).filter((each) => each[1] !== undefined);
    this.values = new Map(given.map(([name, value]) => [name, String(value)]));
    const attributes = [...this.values].map(
      ([name, value]): AccessAttribute => ({
        nodeType: ATTRIBUTE,
        nodeName: name,
        localName: name,
        nodeValue: value,
        value,
        specified: true,
        ownerElement: this,
        parentNode: null,
        ownerDocument: document,
        namespaceURI: null,
      }),
    );
    this.attributes = Object.assign(attributes, { item: (index: number) => attributes[index] });
    let before: AccessNode | null = null;
    for (const each of source.children) {
      const child = new AccessNode(each, this, document);
      child.previousSibling = before;
      if (before) before.nextSibling = child;
      this.childNodes.push(child);
      before = child;
    }
  }

  get id(): string | undefined {
    return this.values.get('id');
  }

  get firstChild(): AccessNode | null {
    return this.childNodes[0] ?? null;
  }

  get lastChild(): AccessNode | null {
    return this.childNodes.at(-1) ?? null;
  }

  get parentElement(): AccessNode | null {
    return this.parentNode instanceof AccessNode ? this.parentNode : null;
  }
}

/** The DOM document node above the root element, which the XPath `/` selects. */
export class AccessDocument {
  readonly nodeType = DOCUMENT;
  readonly nodeName = '#document';
  readonly attributes = null;
  readonly parentNode = null;
  readonly ownerElement = null;
  readonly nextSibling = null;
  readonly previousSibling = null;
  readonly ownerDocument = null;
  readonly documentElement: AccessNode;

  constructor(root: XmlOutput) {
    this.documentElement = new AccessNode(root, this, this);
  }

  get childNodes(): readonly AccessNode[] {
    return [this.documentElement];
  }

  get firstChild(): AccessNode {
    return this.documentElement;
  }

  get lastChild(): AccessNode {
    return this.documentElement;
  }
}

/** Returns an element and its descendants in document order; only those of one name, if it is given. */
export function elementsIn(node: AccessNode, name?: string): AccessNode[] {
  const inside = node.childNodes.flatMap((child) => elementsIn(child, name));
  return name === undefined || node.nodeName === name ? [node, ...inside] : inside;
}

/** Returns whether an element has this name, or is inside one that has it. */
export function isInside(node: AccessNode, section: string): boolean {
  for (let at: AccessNode | null = node; at !== null; at = at.parentElement)
    if (at.nodeName === section) return true;
  return false;
}
