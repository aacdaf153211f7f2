import { createRequire } from 'node:module';
import { type AccessDocument, AccessNode } from './access-node.ts';

/** The parts of the `xpath` package that are used. The package is loaded lazily, only if ACLs are configured. */
interface XpathLibrary {
  parse(expression: string): { evaluate(options: { readonly node: unknown }): unknown };
}

let library: XpathLibrary | undefined;

/**
 * Returns the elements that an XPath 1.0 expression selects, or whose attributes it selects.
 * @throws Error if the expression is invalid
 */
export function selectNodes(document: AccessDocument, expression: string): AccessNode[] {
  const result = parseXpath(expression).evaluate({ node: document }) as { toArray?: () => unknown[] };
  if (typeof result.toArray !== 'function') return [];
  const elements = result.toArray().map((each) => (each as { ownerElement?: unknown }).ownerElement ?? each);
  return elements.filter((each) => each instanceof AccessNode);
}

/** Parses an XPath expression. @throws Error that describes why it is invalid */
export function parseXpath(expression: string): ReturnType<XpathLibrary['parse']> {
  library ??= createRequire(import.meta.url)('xpath') as XpathLibrary;
  return library.parse(expression);
}
