import { HoldfastError, type TextPosition } from '@holdfast/model';
import { positionOf, type XmlElement } from './xml-element.ts';

/** A warning about content that the CIB parser ignored or changed. */
export interface CibWarning {
  readonly problem: string;
  readonly position: TextPosition;
}

/** State shared by the functions that read individual elements. */
export interface ReadContext {
  readonly source?: string;
  warn(element: XmlElement, problem: string): void;
}

/** Copies the given attributes into an object, keyed by field name. Missing attributes are omitted. */
export function pick<Fields extends Readonly<Record<string, string>>>(
  element: XmlElement,
  fields: Fields,
): { [K in keyof Fields]?: string } {
  const found: { [K in keyof Fields]?: string } = {};
  const { attributes } = element;
  for (const field in fields) {
    const value = attributes[fields[field] as string];
    if (value !== undefined) found[field] = value;
  }
  return found;
}

/** Returns the attributes that are not in `known`, or undefined if there are none. */
export function rest(element: XmlElement, known: ReadonlySet<string>): Record<string, string> | undefined {
  let found: Record<string, string> | undefined;
  const { attributes } = element;
  for (const name in attributes) {
    if (known.has(name)) continue;
    found ??= {};
    found[name] = attributes[name] as string;
  }
  return found;
}

/** Returns all attributes except the named ones. */
export function without(element: XmlElement, ...names: string[]): Record<string, string> {
  return rest(element, new Set(names)) ?? {};
}

/** Returns the value of a required attribute. @throws HoldfastError CIB_INVALID */
export function required(context: ReadContext, element: XmlElement, name: string): string {
  const value = element.attributes[name];
  if (value !== undefined) return value;
  throw invalid(context, element, `<${element.name}> requires the attribute ${name}`);
}

export function invalid(
  context: ReadContext,
  element: { readonly line: number; readonly column: number },
  problem: string,
): HoldfastError {
  return new HoldfastError('CIB_INVALID', { problem }, positionOf(element, context.source));
}

/** Returns the children with the given name, in document order. */
export function childrenOf(element: XmlElement, name: string): XmlElement[] {
  return element.children.filter((child) => child.name === name);
}

export function childOf(element: XmlElement, name: string): XmlElement | undefined {
  return element.children.find((child) => child.name === name);
}

/** Warns about each child whose name is not in `known`. */
export function warnOfUnknown(context: ReadContext, element: XmlElement, known: ReadonlySet<string>): void {
  for (const child of element.children) {
    if (!known.has(child.name))
      context.warn(child, `ignoring unknown element <${child.name}> in <${element.name}>`);
  }
}
