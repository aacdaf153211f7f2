import type { DateExpression, Rule, RuleExpression } from '@holdfast/model';
import { wordTable } from '../word-table.ts';
import { usageError } from './pcs-arguments.ts';

const COMPARISONS = ['eq', 'ne', 'lt', 'gt', 'lte', 'gte'];
/** Each level takes space on the stack. */
const MAX_PARENTHESES = 500;
const TYPES = ['string', 'integer', 'number', 'version'];
const PERIODS = [
  'days',
  'hours',
  'minutes',
  'monthdays',
  'months',
  'moon',
  'seconds',
  'weekdays',
  'weeks',
  'weekyears',
  'yeardays',
  'years',
  'yearsdays',
];

type Conditions = Pick<Rule, 'booleanOp' | 'expressions'>;

const RANGES = wordTable<readonly [least: number, most: number]>({
  hours: [0, 23],
  monthdays: [1, 31],
  months: [1, 12],
  moon: [0, 7],
  weekdays: [1, 7],
  weeks: [1, 53],
  yearsdays: [1, 366],
  yeardays: [1, 366],
});

/**
 * Parses a rule in pcs syntax. Operators associate from left to right without precedence: `a or b and c` is `(a or b)
 * and c`.
 * @throws HoldfastError USAGE
 */
export function readConditions(words: readonly string[]): Conditions {
  // A single argument is a whole quoted rule. Otherwise arguments are kept intact, as values may contain spaces.
  const parts = words.length === 1 ? (words[0] ?? '').split(/\s+/) : words;
  const reader = new ConditionReader(parts.flatMap((each) => each.match(/[()]|[^()]+/g) ?? []));
  const found = reader.conditions();
  reader.end();
  return found;
}

class ConditionReader {
  readonly #tokens: readonly string[];
  #at = 0;
  #depth = 0;

  constructor(tokens: readonly string[]) {
    this.#tokens = tokens;
  }

  conditions(): Conditions {
    let found = groupOf(this.#condition());
    for (let word = this.#operator(); word; word = this.#operator()) {
      this.#at++;
      const next = groupOf(this.#condition());
      // Operands joined by the same operator are flattened instead of nested.
      const parts = [found, next].flatMap((each) =>
        each.expressions.length === 1 || each.booleanOp === word ? each.expressions : [nested(each)],
      );
      found = { booleanOp: word, expressions: parts };
    }
    return found;
  }

  end(): void {
    const rest = this.#tokens.slice(this.#at);
    if (rest.length > 0) throw usageError(`unexpected "${rest.join(' ')}" in the rule`);
  }

  #operator(): 'and' | 'or' | undefined {
    const word = this.#next()?.toLowerCase();
    return word === 'and' || word === 'or' ? word : undefined;
  }

  #next(): string | undefined {
    return this.#tokens[this.#at];
  }

  #take(what: string): string {
    const token = this.#tokens[this.#at++];
    if (token === undefined) throw usageError(`incomplete rule: expected ${what}`);
    return token;
  }

  #condition(): RuleExpression {
    const first = this.#take('a condition');
    if (first === '(') {
      if (++this.#depth > MAX_PARENTHESES)
        throw usageError(`the rule has more than ${MAX_PARENTHESES} levels of parentheses`);
      const inner = this.conditions();
      this.#depth--;
      if (this.#take('")"') !== ')') throw usageError('")" is missing in the rule');
      const [only] = inner.expressions;
      return inner.expressions.length === 1 && only ? only : nested(inner);
    }
    const next = this.#next()?.toLowerCase() ?? '';
    if (['defined', 'not_defined'].includes(first))
      return { kind: 'attribute', attribute: this.#take('the attribute'), operation: first };
    if (first === 'date-spec') return { kind: 'date', operation: 'date_spec', dateSpec: this.#periods(true) };
    if (first === 'date' && ['gt', 'lt', 'in_range'].includes(next)) return this.#date();
    if (first === 'resource' && next.includes(':')) return this.#resource();
    if (first === 'op' && !COMPARISONS.includes(next)) return this.#operation();
    return this.#comparison(first);
  }

  #comparison(attribute: string): RuleExpression {
    const operation = this.#take(`one of ${COMPARISONS.join(', ')}`).toLowerCase();
    if (!COMPARISONS.includes(operation))
      throw usageError(
        `invalid rule operator "${operation}": expected one of ${COMPARISONS.join(', ')}, defined, not_defined`,
      );
    const word = this.#take('the value');
    const after = this.#next()?.toLowerCase();
    const isType = TYPES.includes(word) && after !== undefined && !['and', 'or', ')'].includes(after);
    if (!isType) return { kind: 'attribute', attribute, operation, value: word };
    const value = this.#take('the value');
    if (word === 'integer' && !/^[+-]?\d+$/.test(value)) throw usageError(`"${value}" is not an integer`);
    if (word === 'number' && Number.isNaN(Number(value))) throw usageError(`"${value}" is not a number`);
    if (word === 'version' && !/^\d+(\.\d+)*$/.test(value)) throw usageError(`"${value}" is not a version`);
    return { kind: 'attribute', attribute, operation, type: word, value };
  }

  #date(): DateExpression {
    const operation = this.#take('gt, lt or in_range').toLowerCase();
    if (operation === 'gt') return { kind: 'date', operation, start: this.#dateLiteral() };
    if (operation === 'lt') return { kind: 'date', operation, end: this.#dateLiteral() };
    const start = this.#next() === 'to' ? {} : { start: this.#dateLiteral() };
    if (this.#take('"to"') !== 'to')
      throw usageError('invalid date range: expected date in_range DATE to DATE');
    if (this.#next() !== 'duration') return { kind: 'date', operation, ...start, end: this.#dateLiteral() };
    this.#at++;
    return { kind: 'date', operation, ...start, duration: this.#periods() };
  }

  #dateLiteral(): string {
    const text = this.#take('a date');
    // Valid dates include `2026-01-31`, `2026-01-31T12:00` and `20260131T120000Z`.
    if (!/^\d{4}-?(\d\d|W\d\d|\d{3})/.test(text))
      throw usageError(`invalid date "${text}": expected a date such as 2026-01-31`);
    return text;
  }

  /** Parses fields such as `hours=9-16`. @param isSpec whether they form a `date-spec`, not a duration */
  #periods(isSpec = false): Readonly<Record<string, string>> {
    const found: Record<string, string> = {};
    for (let next = this.#next(); next?.includes('='); next = this.#next()) {
      const [name = '', value = ''] = next.split('=');
      if (!PERIODS.includes(name))
        throw usageError(`unknown date field "${name}": expected one of ${PERIODS.join(', ')}`);
      if (!/^\d+(-\d*)?$/.test(value))
        throw usageError(`invalid value "${value}" for ${name}: expected a number or a range`);
      const [least, most] = RANGES[name] ?? [0, Number.POSITIVE_INFINITY];
      const ends = value.split('-').filter((each) => each !== '');
      const isIn = ends.every((each) => Number(each) >= least && Number(each) <= most);
      if (isSpec && !(isIn && Number(ends[0]) <= Number(ends.at(-1))))
        throw usageError(
          `invalid value "${value}" for ${name}: expected a number or an ascending range from ${least} to ${most}`,
        );
      found[name] = value;
      this.#at++;
    }
    if (Object.keys(found).length === 0)
      throw usageError('expected a date field such as hours= or weekdays=');
    return found;
  }

  #resource(): RuleExpression {
    const parts = this.#take('CLASS:PROVIDER:TYPE').split(':');
    const [agentClass, second, third] = parts;
    const [provider, type] = parts.length > 2 ? [second, third] : [undefined, second];
    return {
      kind: 'resource',
      ...(agentClass ? { class: agentClass } : {}),
      ...(provider ? { provider } : {}),
      ...(type ? { type } : {}),
    };
  }

  #operation(): RuleExpression {
    const name = this.#take('the name of an operation');
    const interval = /^interval=(.+)$/.exec(this.#next() ?? '')?.[1];
    if (interval !== undefined) this.#at++;
    return { kind: 'operation', name, ...(interval === undefined ? {} : { interval }) };
  }
}

function nested({ expressions, booleanOp }: Conditions): Rule {
  return { kind: 'rule', score: '0', ...(booleanOp === undefined ? {} : { booleanOp }), expressions };
}

function groupOf(expression: RuleExpression): Conditions {
  if (expression.kind !== 'rule') return { expressions: [expression] };
  const { booleanOp, expressions } = expression;
  return { ...(booleanOp === undefined ? {} : { booleanOp }), expressions };
}
