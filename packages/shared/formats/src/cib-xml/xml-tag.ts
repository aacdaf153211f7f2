const MAX_SHAPES = 10_000;

/** The ordered attribute names of a tag. Tags with the same names in the same order share one shape. */
export class XmlShape {
  readonly size: number;
  readonly #parent: XmlShape | undefined;
  readonly #name: string;
  readonly #known: { count: number };
  #next: Map<string, XmlShape> | undefined;
  #names: readonly string[] | undefined;
  #repeated: number | undefined;

  private constructor(parent: XmlShape | undefined, name: string) {
    this.#parent = parent;
    this.#name = name;
    this.size = parent === undefined ? 0 : parent.size + 1;
    this.#known = parent === undefined ? { count: 0 } : parent.#known;
  }

  /** Creates the shape without attributes, from which all other shapes of a document are derived. */
  static empty(): XmlShape {
    return new XmlShape(undefined, '');
  }

  /** Returns this shape extended by one name. At most `MAX_SHAPES` shapes are cached per document. */
  with(name: string): XmlShape {
    const known = this.#next?.get(name);
    if (known !== undefined) return known;
    const shape = new XmlShape(this, name);
    if (this.#known.count < MAX_SHAPES) {
      this.#known.count++;
      this.#next ??= new Map();
      this.#next.set(name, shape);
    }
    return shape;
  }

  /** Returns the shape that consists of the first `size` names. */
  first(size: number): XmlShape {
    let shape: XmlShape = this;
    while (shape.size > size) shape = shape.#parent as XmlShape;
    return shape;
  }

  get names(): readonly string[] {
    if (this.#names === undefined) {
      const names = new Array<string>(this.size);
      for (let shape: XmlShape = this; shape.size > 0; shape = shape.#parent as XmlShape)
        names[shape.size - 1] = shape.#name;
      this.#names = names;
    }
    return this.#names;
  }

  /** Index of the first duplicate name, or -1. */
  get repeated(): number {
    if (this.#repeated === undefined) {
      const seen = new Set<string>();
      this.#repeated = this.names.findIndex((name) => seen.size === seen.add(name).size);
    }
    return this.#repeated;
  }
}

/** A parsed start tag. The object is reused for later tags, so callers must copy what they need. */
export interface XmlTag {
  readonly name: string;
  readonly shape: XmlShape;
  /** The values, in the order of the shape's names. Entries beyond those are left over from other tags. */
  readonly values: readonly string[];
  /** The byte offset at which the tag starts, and the corresponding line and column. */
  readonly at: number;
  readonly line: number;
  readonly column: number;
}
