import { createRequire } from 'node:module';
import { type AccessDocument, AccessNode } from './access-node.ts';

/** Parts of the package `xpath` that are used; it is read only where there are access rules. */
interface XpathLibrary {
  parse(expression: string): { evaluate(options: { readonly node: unknown }): unknown };
}

let library: XpathLibrary | undefined;

/**
 * The elements that an XPath 1.0 expression selects, or whose attributes it selects.
 * @throws Error when the expression cannot be read
 */
export function selectNodes(document: AccessDocument, expression: string): AccessNode[] {
  const result = parseXpath(expression).evaluate({ node: document }) as { toArray?: () => unknown[] };
  if (typeof result.toArray !== 'function') return [];
  const elements = result.toArray().map((each) => (each as { ownerElement?: unknown }).ownerElement ?? each);
  return elements.filter((each) => each instanceof AccessNode);
}

/** @throws Error that says why the expression cannot be read */
export function parseXpath(expression: string): ReturnType<XpathLibrary['parse']> {
  library ??= createRequire(import.meta.url)('xpath') as XpathLibrary;
  return library.parse(expression);
}
