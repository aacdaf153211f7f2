import { createHash } from 'node:crypto';
import { formatXml, type XmlElement, type XmlOutput } from '@holdfast/formats';

/** Parts of a document's version, the weightiest first. */
export const VERSION_FIELDS = ['admin_epoch', 'epoch', 'num_updates'] as const;

/** Attributes that tell who changed a document, which its digest leaves out. */
const ABOUT_CHANGE = /^(origin|crm-debug-origin|cib-last-written|update-(origin|client|user))$/;

/** Ways to compare two documents. */
export interface Comparison {
  /** As two states of one configuration: another order of attributes is no change, and a digest tells the result. */
  readonly asCib: boolean;
  /** The versions are neither compared nor told. */
  readonly withoutVersion: boolean;
}

/** The patch, in the reference's format 2, that makes one document of another. Undefined: they are the same. */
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

/** An element as the reference prints it. */
export function patchText(element: XmlOutput): string {
  return formatXml(element).replaceAll("'", '&apos;');
}

/** Digest by which members of the reference see that they have the same document. */
export function digestOf(document: XmlElement): string {
  const withoutAuthor = ({ name, attributes, children, text }: XmlElement): XmlOutput => {
    const kept = Object.entries(attributes).filter(([key]) => !ABOUT_CHANGE.test(key));
    return { name, attributes: Object.fromEntries(kept), children: children.map(withoutAuthor), text };
  };
  return md5(inOneLine(withoutAuthor(document)));
}

/** Digest of a document in a file, as the reference keeps it beside its own. */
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

/** The element that another one is compared with: of its name, and of its id where it has one. */
function counterpart({ children }: XmlElement, { name, attributes }: XmlElement): XmlElement | undefined {
  const { id } = attributes;
  return children.find((each) => each.name === name && (id === undefined || each.attributes.id === id));
}

/** Step of a path to an element. */
function stepTo({ name, attributes }: XmlElement): string {
  return attributes.id === undefined ? `/${name}` : `/${name}[@id='${attributes.id}']`;
}

/** Place among those before it that count. */
function placeOf<T>(all: readonly T[], one: T, skipped: ReadonlySet<T>): number {
  return all.slice(0, all.indexOf(one)).filter((each) => !skipped.has(each)).length;
}

/**
 * Finds changes in the order of the reference (`mark_xml_changes`): what is gone first, then element by element what was
 * set, made or moved. Of two that have changed places one counts as moved.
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
    return [...this.#deleted, ...this.#tell(after, '', 0)];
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
      const place = placeOf(after.children, child, this.#skipped);
      const oldPlace = placeOf(before.children, old, this.#skipped);
      if (place === oldPlace) continue;
      this.#moved.add(child);
      this.#skipped.add(oldPlace > place ? old : child);
    }
  }

  #tell(element: XmlElement, parentPath: string, position: number): XmlOutput[] {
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
      ...element.children.flatMap((child, at) => this.#tell(child, path, at)),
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

/** Attributes that were set, also those in another place unless `isLazy`, then those that are gone. */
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
      const place = placeOf(names, name, skipped);
      const oldPlace = placeOf(oldNames, name, oldSkipped);
      if (place === oldPlace) continue;
      set.add(name);
      (oldPlace > place ? oldSkipped : skipped).add(name);
    }
  }
  const tell = (name: string, operation: string, value?: string): XmlOutput => {
    const attributes = { name, operation, ...(value === undefined ? {} : { value }) };
    return { name: 'change-attr', attributes, children: [] };
  };
  return [
    ...names.filter((name) => set.has(name)).map((name) => tell(name, 'set', after.attributes[name])),
    ...unset.map((name) => tell(name, 'unset')),
  ];
}
