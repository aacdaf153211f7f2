import type { XmlElement } from '@holdfast/formats';

/** Choices that `--full`, `--all` and `--no-expire-check` make. */
export interface ViewOptions {
  /** With the ids of everything. */
  readonly full: boolean;
  /** Also what does not hold any more, by its date. */
  readonly all: boolean;
  /** Nothing counts as expired. */
  readonly ageless: boolean;
}

/** Elements of that name right inside another one. */
export function childrenOf({ children }: XmlElement, ...names: readonly string[]): XmlElement[] {
  return children.filter(({ name }) => names.includes(name));
}

/** Elements of a section of the configuration. */
export function sectionOf(configuration: XmlElement, name: string): readonly XmlElement[] {
  return childrenOf(configuration, name).flatMap(({ children }) => children);
}

/** Lines further to the right. */
export function indented(lines: readonly string[], width = 2): string[] {
  return lines.map((line) => ' '.repeat(width) + line);
}

/** A title with lines below it; nothing where there are none. */
export function titled(title: string, lines: readonly string[], width = 2): string[] {
  return lines.length === 0 ? [] : [title, ...indented(lines, width)];
}

/** `NAME=VALUE`, in quotes where it has blanks. */
export function pairText(name: string, value: string): string {
  return `${name}=${/\s/.test(value) ? `"${value}"` : value}`;
}

/** Names and values of a set, in the order of the names. */
export function pairsIn(set: XmlElement): (readonly [name: string, value: string])[] {
  return childrenOf(set, 'nvpair')
    .map(({ attributes: { name = '', value = '' } }) => [name, value] as const)
    .toSorted(([a], [b]) => (a < b ? -1 : 1));
}

/** Attributes as text, in the order of their names but for some. */
export function attributesText(
  { attributes }: XmlElement,
  { except = [] }: { readonly except?: readonly string[] } = {},
): string[] {
  return Object.keys(attributes)
    .filter((name) => name !== 'id' && !except.includes(name))
    .sort()
    .map((name) => `${name}=${attributes[name]}`);
}

/** The id behind a line, where ids are asked for. */
export function idText({ attributes: { id } }: XmlElement, { full }: ViewOptions): string {
  return full && id !== undefined ? ` (id:${id})` : '';
}
