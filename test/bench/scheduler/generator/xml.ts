/** An XML element as its lines. */
export type Xml = readonly string[];

/** Returns an element. Undefined attributes are omitted, and values are not escaped. */
export function element(
  name: string,
  attributes: Readonly<Record<string, string | number | boolean | undefined>>,
  children?: readonly Xml[],
): Xml {
  const pairs = Object.entries(attributes).map(([key, value]) =>
    value === undefined ? '' : ` ${key}="${value}"`,
  );
  const tag = `${name}${pairs.join('')}`;
  return children ? [`<${tag}>`, ...children.flat().map((line) => `  ${line}`), `</${name}>`] : [`<${tag}/>`];
}

export function nvpair(id: string, name: string, value: string | number | boolean): Xml {
  return element('nvpair', { id, name, value });
}
