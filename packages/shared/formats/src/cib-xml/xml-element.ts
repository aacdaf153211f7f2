import { HoldfastError } from '@holdfast/model';
import { XmlDocument } from './xml-document.ts';
import { type XmlEvents, XmlScanner } from './xml-scanner.ts';
import type { XmlTag } from './xml-tag.ts';

/** An XML element with its source position. Comments and processing instructions are dropped. */
export interface XmlElement {
  name: string;
  attributes: Record<string, string>;
  children: XmlElement[];
  text: string;
  readonly line: number;
  readonly column: number;
}

/** Size limits for a document. The defaults are large enough for any real cluster. */
export interface XmlLimits {
  /** Size in bytes or UTF-16 code units. A CIB of 100 nodes and 2000 resources is 125 MB. @default 256 MiB */
  readonly maxSize?: number;
  /** Nesting depth of elements. @default 128 */
  readonly maxDepth?: number;
  /** Total number of elements. Bounds memory, at about 300 bytes each. @default 2000000 */
  readonly maxElements?: number;
  /** Total number of attributes. Bounds memory, at about 30 bytes each. @default 20000000 */
  readonly maxAttributes?: number;
  /** Attributes of one element. No element of a CIB has more than 40. @default 1000 */
  readonly maxElementAttributes?: number;
}

const DEFAULT_LIMITS: Required<XmlLimits> = {
  maxSize: 256 * 1024 * 1024,
  maxDepth: 128,
  maxElements: 2_000_000,
  maxAttributes: 20_000_000,
  maxElementAttributes: 1000,
};

/** Creates a synthetic element. It takes the source position of `from`, if given. */
export function makeElement(
  name: string,
  attributes: Record<string, string> = {},
  children: XmlElement[] = [],
  from?: XmlElement,
): XmlElement {
  return { name, attributes, children, text: '', line: from?.line ?? 0, column: from?.column ?? 0 };
}

/** Returns the source position of an element, for an error. */
export function positionOf(
  element: { readonly line: number; readonly column: number },
  source?: string,
): { source?: string; line: number; column: number } {
  return { ...(source === undefined ? {} : { source }), line: element.line, column: element.column };
}

/** Streaming hooks that consume parts of a document during parsing, so that these are not kept in the tree. */
export interface StreamingHooks {
  /** Called at the end of each element, innermost first. Returns true to leave the element out of the tree. */
  readonly consume?: (element: XmlElement, ancestors: readonly XmlElement[]) => boolean;
  /** Called for each start tag. A returned handler receives all events inside the element, and its `close`. */
  readonly takeOver?: (tag: XmlTag, ancestors: readonly XmlElement[]) => XmlEvents | undefined;
}

/**
 * Parses an XML document into elements. Document type declarations are rejected to prevent entity expansion attacks
 * ("XML bombs"); the five predefined entities work.
 * @throws HoldfastError XML_SYNTAX with line and column; XML_LIMIT if a limit is exceeded
 */
export function readXml(
  input: string | Uint8Array,
  limits: XmlLimits = {},
  source?: string,
  readers: StreamingHooks = {},
): XmlElement {
  const bounds = { ...DEFAULT_LIMITS, ...limits };
  if (input.length > bounds.maxSize) {
    throw new HoldfastError('XML_LIMIT', { limit: bounds.maxSize, what: 'characters' });
  }
  return new TreeBuilder(new XmlDocument(input, source), bounds, readers).read();
}

type Attributes = Record<string, string>;

/** An attribute map that inherits nothing, so that names such as `constructor` have no special meaning. */
const Attributes = class {} as unknown as new () => Attributes;
Object.setPrototypeOf(Attributes.prototype, null);
Reflect.deleteProperty(Attributes.prototype, 'constructor');

function attributesOf(tag: XmlTag): Attributes {
  const attributes = new Attributes();
  const { names } = tag.shape;
  for (let i = 0; i < names.length; i++) attributes[names[i] as string] = tag.values[i] as string;
  return attributes;
}

class ParsedElement implements XmlElement {
  name: string;
  attributes: Attributes;
  children: XmlElement[] = [];
  text = '';
  readonly #document: XmlDocument;
  readonly #at: number;

  constructor(tag: XmlTag, document: XmlDocument) {
    this.name = tag.name;
    this.attributes = attributesOf(tag);
    this.#document = document;
    this.#at = tag.at;
  }

  get line(): number {
    return this.#document.lineColumnOf(this.#at).line;
  }

  get column(): number {
    return this.#document.lineColumnOf(this.#at).column;
  }
}

class TreeBuilder implements XmlEvents {
  readonly #document: XmlDocument;
  readonly #limits: Required<XmlLimits>;
  readonly #readers: StreamingHooks;
  readonly #open: XmlElement[] = [];
  #root: XmlElement | undefined;
  #elements = 0;
  #attributes = 0;
  /** The streaming handler of the current element, if any, and the number of elements open within it. */
  #reader: XmlEvents | undefined;
  #depth = 0;

  constructor(document: XmlDocument, limits: Required<XmlLimits>, readers: StreamingHooks) {
    this.#document = document;
    this.#limits = limits;
    this.#readers = readers;
  }

  read(): XmlElement {
    new XmlScanner(this.#document, this, this.#limits.maxElementAttributes).run();
    return this.#root as XmlElement;
  }

  open(tag: XmlTag): void {
    this.#checkLimit('elements', ++this.#elements, this.#limits.maxElements, tag.at);
    this.#attributes += tag.shape.size;
    this.#checkLimit('attributes', this.#attributes, this.#limits.maxAttributes, tag.at);
    this.#checkLimit('levels', this.#open.length + this.#depth + 1, this.#limits.maxDepth, tag.at);
    if (this.#reader !== undefined) {
      this.#depth++;
      this.#reader.open(tag);
      return;
    }
    this.#reader = this.#readers.takeOver?.(tag, this.#open);
    if (this.#reader !== undefined) {
      this.#depth = 1;
      return;
    }
    const element = new ParsedElement(tag, this.#document);
    this.#root ??= element;
    this.#open.push(element);
  }

  close(): void {
    if (this.#reader !== undefined) {
      this.#reader.close();
      if (--this.#depth === 0) this.#reader = undefined;
      return;
    }
    const element = this.#open.pop() as XmlElement;
    if (this.#readers.consume?.(element, this.#open)) return;
    this.#open.at(-1)?.children.push(element);
  }

  text(text: string): void {
    if (this.#reader !== undefined) {
      this.#reader.text(text);
      return;
    }
    const element = this.#open.at(-1);
    if (element !== undefined && text.trim() !== '') element.text += text;
  }

  #checkLimit(what: 'elements' | 'levels' | 'attributes', count: number, limit: number, at: number): void {
    if (count > limit) throw new HoldfastError('XML_LIMIT', { limit, what }, this.#document.position(at));
  }
}
