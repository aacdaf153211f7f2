import type { XmlElement } from '@holdfast/formats';

/** The display options `--full`, `--all` and `--no-expire-check`. */
export interface ViewOptions {
  /** Whether element ids are shown. */
  readonly full: boolean;
  /** Whether expired constraints and sets are shown. */
  readonly all: boolean;
  /** Whether the expiry check is skipped, so that no rule counts as expired. */
  readonly noExpireCheck: boolean;
}

/** Returns the direct children that have one of the given names. */
export function childrenOf({ children }: XmlElement, ...names: readonly string[]): XmlElement[] {
  return children.filter(({ name }) => names.includes(name));
}

export function sectionOf(configuration: XmlElement, name: string): readonly XmlElement[] {
  return childrenOf(configuration, name).flatMap(({ children }) => children);
}

export function indented(lines: readonly string[], width = 2): string[] {
  return lines.map((line) => ' '.repeat(width) + line);
}

/** Returns a title followed by the indented lines, or nothing if there are no lines. */
export function titled(title: string, lines: readonly string[], width = 2): string[] {
  return lines.length === 0 ? [] : [title, ...indented(lines, width)];
}

/** Formats `NAME=VALUE`, quoting a value that contains whitespace. */
export function pairText(name: string, value: string): string {
  return `${name}=${/\s/.test(value) ? `"${value}"` : value}`;
}

/** Returns the nvpairs of a set, sorted by name. */
export function pairsIn(set: XmlElement): (readonly [name: string, value: string])[] {
  return childrenOf(set, 'nvpair')
    .map(({ attributes: { name = '', value = '' } }) => [name, value] as const)
    .toSorted(([a], [b]) => (a < b ? -1 : 1));
}

/** Formats an element's attributes as sorted `NAME=VALUE` strings, without `id` and those in `except`. */
export function attributesText(
  { attributes }: XmlElement,
  { except = [] }: { readonly except?: readonly string[] } = {},
): string[] {
  return Object.keys(attributes)
    .filter((name) => name !== 'id' && !except.includes(name))
    .sort()
    .map((name) => `${name}=${attributes[name]}`);
}

/** Returns the ` (id:ID)` suffix of a line if `--full` is given. */
export function idText({ attributes: { id } }: XmlElement, { full }: ViewOptions): string {
  return full && id !== undefined ? ` (id:${id})` : '';
}
