import type { XmlElement } from '@holdfast/formats';
import { type DateExpression, datePosition } from '@holdfast/model';
import { attributesText, childrenOf, idText, indented, type ViewOptions } from './view-formatting.ts';

/** Formats a rule and its expressions as pcs does. */
export function ruleLines(rule: XmlElement, options: ViewOptions): string[] {
  const words = attributesText(rule).join(' ');
  const end = isExpired(rule, options) ? ' (expired)' : '';
  return [
    `Rule${end}: ${words}${idText(rule, options)}`,
    ...indented(rule.children.flatMap((each) => conditionLines(each, options))),
  ];
}

function conditionLines(condition: XmlElement, options: ViewOptions): string[] {
  if (condition.name === 'rule') return ruleLines(condition, options);
  const more = childrenOf(condition, 'duration', 'date_spec').map((each) => {
    const title = each.name === 'duration' ? 'Duration' : 'Date Spec';
    return `${title}: ${attributesText(each).join(' ')}${idText(each, options)}`;
  });
  const text = conditionText(condition);
  return [`Expression:${text && ` ${text}`}${idText(condition, options)}`, ...indented(more)];
}

/** Formats an expression, without its date specification or duration. */
export function conditionText({ name, attributes, children }: XmlElement): string {
  const { operation = '', attribute, type, value, start, end } = attributes;
  switch (name) {
    case 'rsc_expression':
      return `resource ${attributes.class ?? ''}:${attributes.provider ?? ''}:${type ?? ''}`;
    case 'op_expression':
      return ['op', attributes.name, attributes.interval && `interval=${attributes.interval}`]
        .filter(Boolean)
        .join(' ');
    case 'date_expression': {
      if (operation === 'date_spec') return '';
      if (operation === 'gt' || operation === 'lt') return `date ${operation} ${start ?? end}`;
      const until = children.some((each) => each.name === 'duration') ? 'duration' : end;
      return ['date in_range', start, 'to', until].filter(Boolean).join(' ');
    }
    default:
      if (value === undefined) return `${operation} ${attribute}`;
      return [attribute, operation, type, value].filter(Boolean).join(' ');
  }
}

/** Returns true if a rule has expired: any one expression of an `and` rule, or every expression of an `or`. */
export function isExpired(rule: XmlElement, options: ViewOptions): boolean {
  if (options.noExpireCheck) return false;
  const isOver = (each: XmlElement): boolean =>
    each.name === 'rule' ? isExpired(each, options) : each.name === 'date_expression' && isPast(each);
  const { children, attributes } = rule;
  if (children.length === 0) return false;
  return attributes['boolean-op'] === 'or' ? children.every(isOver) : children.some(isOver);
}

function isPast(expression: XmlElement): boolean {
  const { operation, start, end } = expression.attributes;
  const [duration] = childrenOf(expression, 'duration');
  if (operation === 'date_spec') return false;
  const { id: _, ...lengths } = duration?.attributes ?? {};
  const date: DateExpression = {
    kind: 'date',
    ...(operation ? { operation } : {}),
    ...(start ? { start } : {}),
    ...(end ? { end } : {}),
    ...(duration ? { duration: lengths as Readonly<Record<string, string>> } : {}),
  };
  return datePosition(date, { nowSeconds: Math.floor(Date.now() / 1000) }) === 'after';
}
