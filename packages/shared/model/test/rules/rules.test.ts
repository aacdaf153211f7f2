import { describe, expect, it } from 'vitest';
import {
  type DateExpression,
  evaluateBlocks,
  evaluateRule,
  formatUtc,
  parseDurationMs,
  parseTime,
  type Rule,
  type RuleContext,
  type RuleExpression,
} from '../../src/index.ts';
import { compareValues, type ValueType } from '../../src/rules/compare-values.ts';

const NOW = parseTime('2024-02-29 12:30:00Z') as number;
const rule = (expressions: RuleExpression[], booleanOp: 'and' | 'or' = 'and'): Rule => ({
  kind: 'rule',
  booleanOp,
  expressions,
});
const date = (expression: Omit<DateExpression, 'kind'>): Rule => rule([{ kind: 'date', ...expression }]);
const attribute = (operation: string, value?: string, type?: string): Rule =>
  rule([
    {
      kind: 'attribute',
      attribute: 'a',
      operation,
      ...(value === undefined ? {} : { value }),
      ...(type === undefined ? {} : { type }),
    },
  ]);
const withA = (a?: string, more: Partial<RuleContext> = {}): RuleContext => ({
  nowSeconds: NOW,
  nodeAttributes: new Map(a === undefined ? [] : [['a', a]]),
  ...more,
});

it('treats every node attribute as undefined when a rule is evaluated without a node', () => {
  const holds = (operation: string, value?: string): boolean =>
    evaluateRule(attribute(operation, value), { nowSeconds: NOW });
  expect([holds('not_defined'), holds('ne', 'x')]).toEqual([true, true]);
  expect([holds('defined'), holds('eq', 'x'), holds('lt', '1')]).toEqual([false, false, false]);
});

describe('time parsing', () => {
  it('parses calendar, ordinal and week dates with offsets', () => {
    for (const text of [
      '2005-01-20 10:30:00 +02:00',
      '2005-020T08:30',
      '2005-W03-4 08:30:00Z',
      '20050120T083000Z',
    ]) {
      expect(formatUtc(parseTime(text) ?? 0), text).toBe('2005-01-20 08:30:00Z');
    }
    expect(parseTime('12:30', NOW)).toBe(NOW);
    for (const bad of ['2005-02-30', '2005-366', 'soon', '2005-W54-1', '25:00'])
      expect(parseTime(bad), bad).toBeUndefined();
    expect(formatUtc(4_102_444_800)).toBe('2100-01-01 00:00:00Z');
  });

  it('parses intervals', () => {
    expect(['10', '10s', '500ms', '2min', '1h', 'PT1M30S', 'P1D', 'x'].map(parseDurationMs)).toEqual([
      10_000,
      10_000,
      500,
      120_000,
      3_600_000,
      90_000,
      86_400_000,
      undefined,
    ]);
  });
});

describe('date expressions', () => {
  const changes = (expression: Omit<DateExpression, 'kind'>): [boolean, string[]] => {
    const times: string[] = [];
    const result = evaluateRule(date(expression), {
      nowSeconds: NOW,
      nextChange: (at) => times.push(formatUtc(at)),
    });
    return [result, times];
  };

  it('include both ends for in_range and exclude the boundary for gt and lt', () => {
    expect(changes({ start: '2024-02-29 12:30:00Z' })).toEqual([true, []]);
    expect(changes({ operation: 'in_range', end: '2024-02-29 12:30:00Z' })).toEqual([
      true,
      ['2024-02-29 12:30:01Z'],
    ]);
    expect(changes({ operation: 'gt', start: '2024-02-29 12:30:00Z' })).toEqual([
      false,
      ['2024-02-29 12:30:01Z'],
    ]);
    expect(changes({ operation: 'lt', end: '2024-02-29 12:30:00Z' })).toEqual([false, []]);
    expect(changes({ operation: 'lt', end: '2024-03-01' })).toEqual([true, ['2024-03-01 00:00:00Z']]);
  });

  it('add durations using calendar arithmetic', () => {
    expect(changes({ start: '2024-01-31', duration: { id: 'd', months: '1', hours: '13' } })[1]).toEqual([
      '2024-02-29 13:00:01Z',
    ]);
    expect(changes({ start: '2024-01-31', duration: { days: '1' } })).toEqual([false, []]);
  });

  it('use local time unless they specify a time zone', () => {
    // 23:30 UTC on December 31 is 18:30 in New York and 00:30 in Paris.
    const nowSeconds = Date.UTC(2030, 11, 31, 23, 30) / 1000;
    const holds = (hours: number, expression: Omit<DateExpression, 'kind'>): boolean =>
      evaluateRule(date(expression), { nowSeconds, utcOffsetSeconds: hours * 3600 });
    const evening: Omit<DateExpression, 'kind'> = { operation: 'date_spec', dateSpec: { hours: '18' } };
    expect([holds(0, evening), holds(-5, evening)]).toEqual([false, true]);
    const atMidnight = { operation: 'gt', start: '2031-01-01 00:00' } as const;
    expect([holds(0, atMidnight), holds(1, atMidnight)]).toEqual([false, true]);
    // A date without a time means midnight UTC in every time zone.
    expect(holds(1, { operation: 'gt', start: '2031-01-01' })).toBe(false);
    const before = { operation: 'lt', end: '2030-12-31 19:00' };
    expect([holds(0, before), holds(-5, before)]).toEqual([false, true]);
    expect(holds(-5, { operation: 'lt', end: '2030-12-31 19:00Z' })).toBe(false);
  });

  it('add months in the time zone of the start date', () => {
    const end = (start: string, now: string, hours: number): string => {
      let next = 0;
      evaluateRule(date({ start, duration: { months: '1' } }), {
        nowSeconds: parseTime(now) ?? 0,
        utcOffsetSeconds: hours * 3600,
        nextChange: (time) => {
          next = time - 1;
        },
      });
      return formatUtc(next);
    };
    const noon = '2030-03-01 12:00Z';
    expect(end('2030-03-01', noon, 1)).toBe('2030-04-01 00:00:00Z');
    expect(end('2030-03-01 00:30', noon, 1)).toBe('2030-03-31 23:30:00Z');
    expect(end('2030-03-01 00:30 +02:00', noon, 0)).toBe('2030-03-31 22:30:00Z');
    expect(end('2030-02-28 23:30Z', noon, 1)).toBe('2030-03-28 23:30:00Z');
  });

  it('match date specs by number and range', () => {
    for (const [spec, expected] of [
      [{ hours: '9-16', weekdays: '1-5' }, true],
      [{ hours: '-11' }, false],
      [{ years: '2023-' }, true],
      [{ weeks: '9', weekyears: '2024' }, true],
      [{ yeardays: '60' }, true],
      [{ monthdays: '29', months: '3' }, false],
    ] as const) {
      expect(changes({ operation: 'date_spec', dateSpec: spec })[0], JSON.stringify(spec)).toBe(expected);
    }
  });
});

describe('attribute expressions', () => {
  it('treat an undefined attribute as unequal to every value', () => {
    const results = ['defined', 'not_defined', 'eq', 'ne', 'lt', 'gte'].map((op) =>
      evaluateRule(attribute(op, '1'), withA()),
    );
    expect(results).toEqual([false, true, false, true, false, false]);
  });

  it('compare by type', () => {
    expect(evaluateRule(attribute('gt', '9'), withA('10'))).toBe(true);
    expect(evaluateRule(attribute('gt', '9', 'string'), withA('10'))).toBe(false);
    expect(evaluateRule(attribute('lt', '1.10', 'version'), withA('1.9.1'))).toBe(true);
    expect(evaluateRule(attribute('eq', '3.60', 'number'), withA('3.6'))).toBe(true);
    expect(evaluateRule(attribute('eq', 'ABC'), withA('abc'))).toBe(true);
  });

  it('compare unusual numbers as Pacemaker does', () => {
    const order = (type: ValueType, ...pair: [string, string]): number => compareValues(...pair, type);
    // Each version component has 32 bits, which a node ID can overflow. A sign starts a new component.
    expect(order('version', '3232235521', '10.1')).toBe(-1);
    expect([order('version', '1.2-4', '1.2-3'), order('version', '1.2-3', '1.2')]).toEqual([-1, -1]);
    expect([order('version', '', '0'), order('version', '.1', '0.1')]).toEqual([-1, 0]);
    expect(order('integer', '9007199254740993', '9007199254740992')).toBe(1);
    // These values overflow a 64-bit integer, so they are compared as strings.
    expect(order('integer', '99999999999999999999', '9223372036854775808')).toBe(1);
    expect(order('integer', '99999999999999999999', '100000000000000000000')).toBe(1);
    expect([order('number', '0x10', '16'), order('number', '-inf', '-9e99')]).toEqual([0, -1]);
  });

  it('take values from parameters and meta-attributes, and names from sub-matches', () => {
    const context = withA('x', { params: new Map([['p', 'x']]), meta: new Map(), submatches: ['dba', 'a'] });
    const source = (valueSource: string): Rule =>
      rule([{ kind: 'attribute', attribute: '%1', operation: 'eq', value: 'p', valueSource }]);
    expect([evaluateRule(source('param'), context), evaluateRule(source('meta'), context)]).toEqual([
      true,
      false,
    ]);
  });
});

describe('rules', () => {
  it('support nesting and references, and terminate on a reference cycle', () => {
    const loop: Rule = {
      kind: 'rule',
      id: 'loop',
      expressions: [{ kind: 'rule', idRef: 'loop', expressions: [] }],
    };
    const context = withA('1', {
      ruleById: (id) => (id === 'loop' ? loop : id === 'one' ? attribute('eq', '1') : undefined),
    });
    expect(evaluateRule(loop, context)).toBe(false);
    expect(evaluateRule(rule([{ kind: 'rule', idRef: 'one', expressions: [] }]), context)).toBe(true);
    expect(evaluateRule(rule([attribute('eq', '2'), attribute('eq', '1')], 'or'), context)).toBe(true);
    expect([evaluateRule(rule([]), context), evaluateRule(rule([], 'or'), context)]).toEqual([true, false]);
  });

  it('match the resource agent and the operation', () => {
    const context: RuleContext = {
      nowSeconds: NOW,
      resource: { standard: 'ocf', provider: 'heartbeat', agent: 'IPaddr2' },
      operation: { name: 'monitor', intervalMs: 10_000 },
    };
    expect(evaluateRule(rule([{ kind: 'resource', class: 'ocf', type: 'IPaddr2' }]), context)).toBe(true);
    expect(evaluateRule(rule([{ kind: 'resource', class: 'systemd' }]), context)).toBe(false);
    expect(evaluateRule(rule([{ kind: 'operation', name: 'monitor', interval: '10s' }]), context)).toBe(true);
    expect(evaluateRule(rule([{ kind: 'operation', name: 'monitor', interval: '11s' }]), context)).toBe(
      false,
    );
    expect(evaluateRule(rule([{ kind: 'operation', name: 'monitor' }]), { nowSeconds: NOW })).toBe(false);
  });
});

describe('attribute sets', () => {
  it('are evaluated with the named set first and then by score, and the first value wins', () => {
    const block = (id: string, score: string, rules: Rule[], ...names: string[]) => ({
      id,
      score,
      rules,
      pairs: names.map((name) => ({ name, value: id })),
    });
    const blocks = [
      block('low', '1', [], 'a', 'b', 'c', 'd'),
      block('off', 'INFINITY', [rule([], 'or')], 'a', 'b', 'c', 'd'),
      block('high', '5', [rule([])], 'b', 'c'),
      block('first', '-INFINITY', [], 'c'),
    ];
    expect(Object.fromEntries(evaluateBlocks(blocks, { nowSeconds: NOW }, { firstId: 'first' }))).toEqual({
      a: 'low',
      b: 'high',
      c: 'first',
      d: 'low',
    });
  });
});

describe('value-source', () => {
  const compared = (valueSource: string, more: Partial<RuleContext> = {}): boolean =>
    evaluateRule(
      rule([{ kind: 'attribute', attribute: 'a', operation: 'eq', value: 'disk', valueSource }]),
      withA('disk', more),
    );

  it("reads the resource's parameters or meta-attributes, and matches nothing without a resource", () => {
    expect(compared('param', { params: new Map([['disk', 'sda']]) })).toBe(false);
    expect(compared('param', { params: new Map([['disk', 'disk']]) })).toBe(true);
    expect([compared('param'), compared('meta')]).toEqual([false, false]);
  });
});
