import type { XmlElement } from '@holdfast/formats';
import { parseBoolean } from '@holdfast/model';
import { conditionText, isExpired } from './rule-view.ts';
import { attributesText, childrenOf, pairText, type ViewOptions } from './view-formatting.ts';

/** An object in the JSON output of pcs. */
export type JsonObject = Readonly<Record<string, unknown>>;

const EXPRESSION_TYPES: Readonly<Record<string, string>> = {
  rule: 'RULE',
  expression: 'EXPRESSION',
  date_expression: 'DATE_EXPRESSION',
  op_expression: 'OP_EXPRESSION',
  rsc_expression: 'RSC_EXPRESSION',
};

/** Returns XML attributes as fields, which have underscores in place of hyphens and are null if they are not set. */
export function textFields(element: XmlElement, ...names: readonly string[]): JsonObject {
  return fields(element, names, (value) => value);
}

/** Like `textFields`, for Boolean attributes. */
export function booleanFields(element: XmlElement, ...names: readonly string[]): JsonObject {
  return fields(element, names, parseBoolean);
}

/** Like `textFields`, for integer attributes. */
export function integerFields(element: XmlElement, ...names: readonly string[]): JsonObject {
  return fields(element, names, (value) => (/^\d+$/.test(value) ? Number(value) : undefined));
}

function fields(
  { attributes }: XmlElement,
  names: readonly string[],
  convert: (value: string) => unknown,
): JsonObject {
  return Object.fromEntries(
    names.map((name) => {
      const value = attributes[name];
      return [name.replaceAll('-', '_'), value === undefined ? null : (convert(value) ?? null)];
    }),
  );
}

/** Returns one field for each of the given kinds of attribute sets in an element. */
export function setFields(element: XmlElement, ...kinds: readonly string[]): JsonObject {
  return Object.fromEntries(kinds.map((kind) => [kind, childrenOf(element, kind).map(setJson)]));
}

/** Converts a set of name-value pairs. */
export function setJson(set: XmlElement): JsonObject {
  const [rule] = childrenOf(set, 'rule');
  return {
    ...idAndOptions(set),
    rule: rule ? ruleJson(rule) : null,
    nvpairs: childrenOf(set, 'nvpair').map(({ attributes: { id = '', name = '', value = '' } }) => ({
      id,
      name,
      value,
    })),
  };
}

/** Converts a rule or one of its expressions. With `options`, an expired rule is marked as such. */
export function ruleJson(element: XmlElement, options?: ViewOptions): JsonObject {
  const [dateSpec] = childrenOf(element, 'date_spec');
  const [duration] = childrenOf(element, 'duration');
  const isOver = options !== undefined && element.name === 'rule' && isExpired(element, options);
  return {
    ...idAndOptions(element),
    type: EXPRESSION_TYPES[element.name],
    in_effect: isOver ? 'EXPIRED' : 'UNKNOWN',
    date_spec: dateSpec ? idAndOptions(dateSpec) : null,
    duration: duration ? idAndOptions(duration) : null,
    expressions: expressionsIn(element).map((each) => ruleJson(each, options)),
    as_string: ruleText(element),
  };
}

function idAndOptions({ attributes: { id = '', ...options } }: XmlElement): JsonObject {
  return { id, options };
}

function expressionsIn(rule: XmlElement): XmlElement[] {
  return childrenOf(rule, ...Object.keys(EXPRESSION_TYPES));
}

/** Formats a rule in the syntax in which it is typed. */
function ruleText(element: XmlElement): string {
  const { name, attributes } = element;
  if (name === 'rule')
    return expressionsIn(element)
      .map((each) => (each.name === 'rule' ? `(${ruleText(each)})` : ruleText(each)))
      .join(` ${attributes['boolean-op'] ?? 'and'} `);
  const { value } = attributes;
  const quoted = value === undefined ? attributes : { ...attributes, value: pairText('', value).slice(1) };
  const parts = childrenOf(element, 'date_spec', 'duration').flatMap((each) => attributesText(each));
  return [conditionText({ ...element, attributes: quoted }) || 'date-spec', ...parts].join(' ');
}
