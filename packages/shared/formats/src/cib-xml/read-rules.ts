import type { AttributeBlock, DateExpression, NameValue, Rule, RuleExpression } from '@holdfast/model';
import { childOf, childrenOf, pick, type ReadContext, required, without } from './element-reader.ts';
import type { XmlElement } from './xml-element.ts';

/** Reads an element's attribute blocks of the given name (`meta_attributes`, ...). */
export function readBlocks(
  context: ReadContext,
  parent: XmlElement,
  name: string,
): readonly AttributeBlock[] {
  const blocks = childrenOf(parent, name);
  return blocks.length === 0 ? NO_BLOCKS : blocks.map((block) => readBlock(context, block));
}

/** A shared empty list that saves allocations: most operations have no blocks, and most resources only one. */
export const NO_BLOCKS: readonly AttributeBlock[] = Object.freeze([]);

function readBlock(context: ReadContext, element: XmlElement): AttributeBlock {
  const rules: Rule[] = [];
  const pairs: NameValue[] = [];
  for (const child of element.children) {
    if (child.name === 'rule') rules.push(readRule(context, child));
    else if (child.name === 'nvpair') pairs.push(pick(child, PAIR));
    // CIBs before 1.0 wrapped the pairs in an `attributes` element.
    else if (child.name === 'attributes')
      for (const pair of childrenOf(child, 'nvpair')) pairs.push(pick(pair, PAIR));
    else context.warn(child, `ignoring unknown element <${child.name}> in <${element.name}>`);
  }
  return { ...pick(element, { id: 'id', idRef: 'id-ref', score: 'score' }), rules, pairs };
}

const PAIR = { id: 'id', name: 'name', value: 'value', idRef: 'id-ref' } as const;

/** Reads a rule and its nested expressions. */
export function readRule(context: ReadContext, element: XmlElement): Rule {
  const booleanOp = element.attributes['boolean-op'];
  const expressions: RuleExpression[] = [];
  for (const child of element.children) {
    const expression = readExpression(context, child);
    if (expression === undefined) context.warn(child, `ignoring unknown element <${child.name}> in <rule>`);
    else expressions.push(expression);
  }
  return {
    kind: 'rule',
    ...pick(element, {
      id: 'id',
      idRef: 'id-ref',
      score: 'score',
      scoreAttribute: 'score-attribute',
      role: 'role',
    }),
    ...(booleanOp === undefined ? {} : { booleanOp: booleanOp.toLowerCase() === 'or' ? 'or' : 'and' }),
    expressions,
  };
}

function readExpression(context: ReadContext, element: XmlElement): RuleExpression | undefined {
  switch (element.name) {
    case 'rule':
      return readRule(context, element);
    case 'expression':
      return {
        kind: 'attribute',
        attribute: required(context, element, 'attribute'),
        operation: required(context, element, 'operation'),
        ...pick(element, { id: 'id', value: 'value', type: 'type', valueSource: 'value-source' }),
      };
    case 'date_expression':
      return readDateExpression(element);
    case 'rsc_expression':
      return {
        kind: 'resource',
        ...pick(element, { id: 'id', class: 'class', provider: 'provider', type: 'type' }),
      };
    case 'op_expression':
      return {
        kind: 'operation',
        name: required(context, element, 'name'),
        ...pick(element, { id: 'id', interval: 'interval' }),
      };
    default:
      return undefined;
  }
}

function readDateExpression(element: XmlElement): DateExpression {
  const duration = childOf(element, 'duration');
  const dateSpec = childOf(element, 'date_spec');
  return {
    kind: 'date',
    ...pick(element, { id: 'id', operation: 'operation', start: 'start', end: 'end' }),
    ...(duration ? { duration: without(duration) } : {}),
    ...(dateSpec ? { dateSpec: without(dateSpec) } : {}),
  };
}
