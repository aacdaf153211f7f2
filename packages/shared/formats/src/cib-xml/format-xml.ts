import { escapeUnwritableInXml, isXmlName } from '@holdfast/text';
import type { XmlElement } from './xml-element.ts';

/** An element to serialize. Attributes are written in the given order, and undefined ones are omitted. */
export interface XmlOutput {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string | number | boolean | undefined>>;
  readonly children: readonly XmlOutput[];
  readonly text?: string;
  /** Whether to write the text unescaped, in a CDATA section. */
  readonly isCharacterData?: true;
}

/** Creates an element to serialize. */
export function xml(
  name: string,
  attributes: XmlOutput['attributes'] = {},
  children: readonly XmlOutput[] = [],
): XmlOutput {
  return { name, attributes, children };
}

/**
 * Serializes an element, starting at `indent` and adding two spaces per level. Every line ends with a newline. The
 * result is well formed whatever the element contains, because agents and stored data can supply any character.
 */
export function formatXml(element: XmlOutput | XmlElement, indent = ''): string {
  const lines: string[] = [];
  print(element, indent, lines);
  return `${lines.join('\n')}\n`;
}

function print(element: XmlOutput, indent: string, lines: string[]): void {
  const own = escapeName(element.name);
  let tag = `${indent}<${own}`;
  for (const [name, value] of Object.entries(element.attributes)) {
    if (value !== undefined) tag += ` ${escapeName(name)}="${escapeAttribute(String(value))}"`;
  }
  const text = element.text ?? '';
  if (element.children.length === 0) {
    const useCdata = 'isCharacterData' in element && !text.includes(']]>');
    const printed = useCdata ? `<![CDATA[${escapeUnwritableInXml(text)}]]>` : escapeText(text);
    lines.push(text === '' ? `${tag}/>` : `${tag}>${printed}</${own}>`);
    return;
  }
  lines.push(`${tag}>${escapeText(text)}`);
  for (const child of element.children) print(child, `${indent}  `, lines);
  lines.push(`${indent}</${own}>`);
}

const ESCAPES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  '\n': '&#10;',
  '\r': '&#13;',
  '\t': '&#9;',
};

/** Escapes a string for a double-quoted attribute, so that line breaks and tabs survive parsing. */
export function escapeAttribute(value: string): string {
  if (!/[^ -~]|[&<>"]/.test(value)) return value;
  return escapeUnwritableInXml(value).replace(/[&<>"\n\r\t]/g, (char) => ESCAPES[char] ?? char);
}

/** Escapes the text between tags. */
export function escapeText(text: string): string {
  return escapeUnwritableInXml(text).replace(/[&<>\r]/g, (char) => ESCAPES[char] ?? char);
}

/** Writes a character that cannot be part of a name as `_x0020_`, as SQL/XML does. */
function escapeName(name: string): string {
  if (isXmlName(name)) return name;
  const escapeOf = (char: string) => `_x${char.charCodeAt(0).toString(16).padStart(4, '0')}_`;
  return name.replace(/^[^A-Za-z_]|[^\w.-]/g, escapeOf) || '_';
}
