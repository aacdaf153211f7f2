import type { AttributeExpression } from '../configuration/rule.ts';
import { compareValues, type ValueType } from './compare-values.ts';
import type { RuleContext } from './rule-context.ts';

/**
 * Evaluates a node attribute expression (Pacemaker Explained, "Node Attribute Expressions"). An unset attribute is
 * `not_defined`, unequal (`ne`) to every value, and fails every other comparison. All attributes are unset if the
 * context has no node, as for meta attributes.
 */
export function evaluateAttribute(expression: AttributeExpression, context: RuleContext): boolean {
  const name = expandSubmatches(expression.attribute, context.submatches);
  const actual = context.nodeAttributes?.get(name);
  const operation = expression.operation.toLowerCase();
  if (operation === 'defined') return actual !== undefined;
  if (operation === 'not_defined') return actual === undefined;
  const reference = referenceValue(expression, context);
  if (actual === undefined || reference === undefined) {
    return operation === 'ne' ? actual !== reference : operation === 'eq' && actual === reference;
  }
  const order = compareValues(actual, reference, valueType(expression, operation, actual, reference));
  switch (operation) {
    case 'eq':
      return order === 0;
    case 'ne':
      return order !== 0;
    case 'lt':
      return order < 0;
    case 'lte':
      return order <= 0;
    case 'gt':
      return order > 0;
    case 'gte':
      return order >= 0;
    default:
      return false;
  }
}

/** Replaces `%1` to `%9` with the submatches of a location's resource pattern, and `%0` with the whole match. */
export function expandSubmatches(text: string, submatches: readonly string[] | undefined): string {
  if (submatches === undefined || !text.includes('%')) return text;
  return text.replace(/%(\d)/g, (_whole, digit: string) => submatches[Number(digit)] ?? '');
}

/** Returns the value to compare with. Undefined if it must come from a resource and the context has none. */
function referenceValue(expression: AttributeExpression, context: RuleContext): string | undefined {
  const { value, valueSource } = expression;
  if (value === undefined) return undefined;
  switch (valueSource?.toLowerCase()) {
    case 'param':
      return context.params?.get(value);
    case 'meta':
      return context.meta?.get(value);
    default:
      return value;
  }
}

/** Returns the comparison type. By default `eq` and `ne` compare strings, and the other operations numbers. */
function valueType(
  expression: AttributeExpression,
  operation: string,
  actual: string,
  reference: string,
): ValueType {
  switch (expression.type?.toLowerCase()) {
    case 'string':
      return 'string';
    case 'integer':
      return 'integer';
    case 'number':
      return 'number';
    case 'version':
      return 'version';
    default:
      if (operation === 'eq' || operation === 'ne') return 'string';
      return actual.includes('.') || reference.includes('.') ? 'number' : 'integer';
  }
}
