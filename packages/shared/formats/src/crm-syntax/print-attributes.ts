import {
  type AttributeBlock,
  type DateExpression,
  HIDDEN_VALUE,
  type NameValue,
  type Rule,
  type RuleExpression,
} from '@holdfast/model';
import { printScore } from './parse-score.ts';
import { assignment, assignments, joined, quote, quoteId } from './print-values.ts';

/** Thrown for a construct that crm syntax cannot express. The whole object is then printed as XML. */
export class NotPrintable extends Error {
  override readonly name = 'NotPrintable';
}

/** Returns whether an id is referenced elsewhere and must therefore be printed. */
export type IsReferenced = (id: string) => boolean;

/** Callbacks that control how ids and values are printed. */
export interface PrintContext {
  readonly isReferenced: IsReferenced;
  /** Returns whether the value of this name must be redacted. */
  readonly isSecret: (name: string) => boolean;
}

/** Prints a block with its keyword: `params $id=x 3: rule ... name=value`. */
export function printBlock(keyword: string, block: AttributeBlock, context: PrintContext): string {
  if (block.idRef !== undefined) return `${keyword} $id-ref=${quoteId(block.idRef)}`;
  return joined(
    keyword,
    block.id !== undefined && context.isReferenced(block.id) ? `$id=${quoteId(block.id)}` : '',
    block.score === undefined ? '' : `${printScore(block.score)}:`,
    ...block.rules.map((each) => printRule(each, context)),
    ...block.pairs.map((each) => printPair(each, context)),
  );
}

export function printPair(pair: NameValue, context: PrintContext): string {
  if (pair.idRef !== undefined)
    return `@${quoteId(pair.idRef)}${pair.name === undefined ? '' : `:${quoteId(pair.name)}`}`;
  const name = pair.name ?? '';
  if (pair.value === undefined) return quoteId(name);
  const prefix = pair.id !== undefined && context.isReferenced(pair.id) ? `$${quoteId(pair.id)}:` : '';
  return prefix + assignment(name, context.isSecret(name) ? HIDDEN_VALUE : pair.value);
}

/** Prints a rule with its keyword. @throws NotPrintable for nested rules and resource or operation expressions */
export function printRule(rule: Rule, context: PrintContext): string {
  if (rule.idRef !== undefined) return `rule $id-ref=${quoteId(rule.idRef)}`;
  if (rule.expressions.length === 0) throw new NotPrintable('a rule without conditions');
  const score = rule.scoreAttribute ?? (rule.score === undefined ? '' : printScore(rule.score));
  return joined(
    'rule',
    rule.id !== undefined && context.isReferenced(rule.id) ? `$id=${quoteId(rule.id)}` : '',
    rule.role === undefined ? '' : `$role=${quoteId(rule.role)}`,
    score === '' || score === 'inf' ? '' : `${score}:`,
    rule.expressions.map(printExpression).join(` ${rule.booleanOp ?? 'and'} `),
  );
}

function printExpression(expression: RuleExpression): string {
  switch (expression.kind) {
    case 'attribute': {
      const { attribute, operation, value, type, valueSource } = expression;
      if (operation === 'defined' || operation === 'not_defined') return `${operation} ${quoteId(attribute)}`;
      if (value === undefined) throw new NotPrintable('a comparison without a value');
      const operator =
        type === undefined || isAssumedType(type, operation, value) ? operation : `${type}:${operation}`;
      const sourced = valueSource === undefined ? quote(value) : `${valueSource}{${value}}`;
      // An attribute named `date` is quoted so that it is not parsed as the start of a date expression.
      const name = attribute === 'date' ? '"date"' : quoteId(attribute);
      return `${name} ${operator} ${sourced}`;
    }
    case 'date':
      return printDate(expression);
    default:
      throw new NotPrintable(`a condition of kind ${expression.kind}`);
  }
}

/** Returns whether the type is implied: equality tests and non-numeric values are compared as strings by default. */
export function isAssumedType(type: string, operation: string, value: string): boolean {
  return type === 'string' && (operation === 'eq' || operation === 'ne' || !/^[+-]?\d+(\.\d+)?$/.test(value));
}

function printDate(expression: DateExpression): string {
  const { start, end } = expression;
  const periods = (values: Readonly<Record<string, string>> | undefined): string => {
    const { id: _, ...named } = values ?? {};
    return assignments(named);
  };
  switch (expression.operation ?? 'in_range') {
    case 'lt':
      if (end === undefined) throw new NotPrintable('lt without end');
      return `date lt ${quote(end)}`;
    case 'gt':
      if (start === undefined) throw new NotPrintable('gt without start');
      return `date gt ${quote(start)}`;
    case 'in_range':
    case 'in-range':
      if (end !== undefined && expression.duration) throw new NotPrintable('an end and a duration');
      return joined('date in', assignments({ start, end }), periods(expression.duration));
    case 'date_spec':
      return `date spec ${periods(expression.dateSpec)}`;
    default:
      throw new NotPrintable('an unknown date operation');
  }
}
