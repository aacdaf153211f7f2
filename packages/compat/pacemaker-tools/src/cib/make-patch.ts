import { createHash } from 'node:crypto';
import { formatXml, type XmlElement, type XmlOutput } from '@holdfast/formats';

/** The attributes that make up a CIB version, most significant first. */
export const VERSION_FIELDS = ['admin_epoch', 'epoch', 'num_updates'] as const;

/** Attributes that record who changed the CIB. They are excluded from the digest. */
const AUTHOR_ATTRIBUTES = /^(origin|crm-debug-origin|cib-last-written|update-(origin|client|user))$/;

/** Options for comparing two documents. */
export interface Comparison {
  /** Whether to compare as CIBs: attribute order is ignored, and the patch includes a digest of the result. */
  readonly asCib: boolean;
  /** Whether to ignore the version attributes and omit them from the patch. */
  readonly withoutVersion: boolean;
}

/** Returns the patch from `before` to `after` in Pacemaker's format 2, or undefined if they are equal. */
export function makePatch(before: XmlElement, after: XmlElement, how: Comparison): XmlOutput | undefined {
  const { asCib, withoutVersion } = how;
  const next = withoutVersion ? withVersionOf(before, after) : after;
  const changes = new PatchMaker(asCib).changes(before, next);
  if (changes.length === 0) return undefined;
  const versions = [before, next].map((each, at): XmlOutput => {
    const fields = VERSION_FIELDS.map((name) => [name, each.attributes[name] ?? '1']);
    return { name: at === 0 ? 'source' : 'target', attributes: Object.fromEntries(fields), children: [] };
  });
  const version = { name: 'version', attributes: {}, children: versions };
  return {
    name: 'diff',
    attributes: { format: '2', ...(asCib ? { digest: digestOf(next) } : {}) },
    children: withoutVersion && !asCib ? changes : [version, ...changes],
  };
}

/** Formats an element as Pacemaker prints it. */
export function patchText(element: XmlOutput): string {
  return formatXml(element).replaceAll("'", '&apos;');
}

/** Returns the digest with which Pacemaker nodes check that their CIBs are equal. */
export function digestOf(document: XmlElement): string {
  const withoutAuthor = ({ name, attributes, children, text }: XmlElement): XmlOutput => {
    const kept = Object.entries(attributes).filter(([key]) => !AUTHOR_ATTRIBUTES.test(key));
    return { name, attributes: Object.fromEntries(kept), children: children.map(withoutAuthor), text };
  };
  return md5(inOneLine(withoutAuthor(document)));
}

/** Returns the digest that Pacemaker stores beside a CIB file on disk. */
export function fileDigestOf(document: XmlElement): string {
  return md5(` ${inOneLine(document)}\n`);
}

function inOneLine(document: XmlOutput): string {
  return patchText(document).replace(/\n */g, '');
}

function md5(text: string): string {
  return createHash('md5').update(text).digest('hex');
}

function withVersionOf({ attributes }: XmlElement, after: XmlElement): XmlElement {
  const versions = VERSION_FIELDS.flatMap((name) => {
    const value = attributes[name];
    return value === undefined ? [] : [[name, value]];
  });
  return { ...after, attributes: { ...after.attributes, ...Object.fromEntries(versions) } };
}

/** Finds the child with the same name as the given element, and the same id if that has one. */
function counterpart({ children }: XmlElement, { name, attributes }: XmlElement): XmlElement | undefined {
  const { id } = attributes;
  return children.find((each) => each.name === name && (id === undefined || each.attributes.id === id));
}

function stepTo({ name, attributes }: XmlElement): string {
  return attributes.id === undefined ? `/${name}` : `/${name}[@id='${attributes.id}']`;
}

/** Returns the index of an item, not counting the skipped items before it. */
function positionOf<T>(all: readonly T[], one: T, skipped: ReadonlySet<T>): number {
  return all.slice(0, all.indexOf(one)).filter((each) => !skipped.has(each)).length;
}

/**
 * Lists changes in Pacemaker's order (`mark_xml_changes`): deletions first, then modifications, creations and moves
 * element by element. If two elements have swapped positions, only one counts as moved.
 */
class PatchMaker {
  readonly #isLazy: boolean;
  readonly #deleted: XmlOutput[] = [];
  readonly #compared = new Set<XmlElement>();
  readonly #skipped = new Set<XmlElement>();
  readonly #created = new Set<XmlElement>();
  readonly #moved = new Set<XmlElement>();
  readonly #set = new Map<XmlElement, readonly XmlOutput[]>();

  constructor(isLazy: boolean) {
    this.#isLazy = isLazy;
  }

  changes(before: XmlElement, after: XmlElement): readonly XmlOutput[] {
    this.#compare(before, after, stepTo(after));
    return [...this.#deleted, ...this.#collect(after, '', 0)];
  }

  #compare(before: XmlElement, after: XmlElement, path: string): void {
    if (this.#compared.has(after)) return;
    this.#compared.add(after);
    this.#set.set(after, attributeChanges(before, after, this.#isLazy));
    for (const child of before.children) {
      const next = counterpart(after, child);
      if (next) this.#compare(child, next, `${path}${stepTo(next)}`);
      else {
        this.#deleted.push(change('delete', `${path}${stepTo(child)}`));
        this.#skipped.add(child);
      }
    }
    for (const child of after.children) {
      const old = counterpart(before, child);
      if (!old) {
        this.#created.add(child);
        this.#skipped.add(child);
        continue;
      }
      const newPosition = positionOf(after.children, child, this.#skipped);
      const oldPosition = positionOf(before.children, old, this.#skipped);
      if (newPosition === oldPosition) continue;
      this.#moved.add(child);
      this.#skipped.add(oldPosition > newPosition ? old : child);
    }
  }

  #collect(element: XmlElement, parentPath: string, position: number): XmlOutput[] {
    if (this.#created.has(element)) return [change('create', parentPath, position, [element])];
    const path = `${parentPath}${stepTo(element)}`;
    const set = this.#set.get(element) ?? [];
    const result = { name: element.name, attributes: element.attributes, children: [] };
    const modified = [
      { name: 'change-list', attributes: {}, children: set },
      { name: 'change-result', attributes: {}, children: [result] },
    ];
    return [
      ...(set.length > 0 ? [change('modify', path, undefined, modified)] : []),
      ...element.children.flatMap((child, at) => this.#collect(child, path, at)),
      ...(this.#moved.has(element) ? [change('move', path, position)] : []),
    ];
  }
}

function change(
  operation: string,
  path: string,
  position?: number,
  children: readonly XmlOutput[] = [],
): XmlOutput {
  const at = position === undefined ? {} : { position: String(position) };
  return { name: 'change', attributes: { operation, path, ...at }, children };
}

/** Lists the attributes that were set, then those removed. Reordered ones count as set unless `isLazy`. */
function attributeChanges(before: XmlElement, after: XmlElement, isLazy: boolean): readonly XmlOutput[] {
  const [oldNames, names] = [before, after].map(({ attributes }) => Object.keys(attributes)) as [
    string[],
    string[],
  ];
  const [oldSkipped, skipped] = [new Set<string>(), new Set<string>()];
  const set = new Set(names.filter((name) => before.attributes[name] === undefined));
  const unset: string[] = [];
  for (const name of oldNames) {
    const value = after.attributes[name];
    if (value === undefined) unset.push(name);
    else if (value !== before.attributes[name]) set.add(name);
    else if (!isLazy) {
      const newPosition = positionOf(names, name, skipped);
      const oldPosition = positionOf(oldNames, name, oldSkipped);
      if (newPosition === oldPosition) continue;
      set.add(name);
      (oldPosition > newPosition ? oldSkipped : skipped).add(name);
    }
  }
  const changeAttr = (name: string, operation: string, value?: string): XmlOutput => {
    const attributes = { name, operation, ...(value === undefined ? {} : { value }) };
    return { name: 'change-attr', attributes, children: [] };
  };
  return [
    ...names.filter((name) => set.has(name)).map((name) => changeAttr(name, 'set', after.attributes[name])),
    ...unset.map((name) => changeAttr(name, 'unset')),
  ];
}
