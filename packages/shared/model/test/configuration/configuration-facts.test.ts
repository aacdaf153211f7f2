import { describe, expect, it } from 'vitest';
import { ConfigurationFacts } from '../../src/configuration/configuration-facts.ts';
import { type Configuration, EMPTY_CONFIGURATION, type Resource, type Rule } from '../../src/index.ts';

function primitive(id: string): Configuration['resources'][number] {
  return {
    kind: 'primitive',
    id,
    class: 'ocf',
    provider: 'pacemaker',
    type: 'Dummy',
    params: [],
    meta: [],
    utilization: [],
    operations: [],
    operationsMeta: [],
  } as unknown as Configuration['resources'][number];
}

function option(value: string): Configuration['options'] {
  return [{ id: 'o', rules: [], pairs: [{ id: 'p', name: 'stonith-enabled', value }] }];
}

const rule: Rule = { kind: 'rule', id: 'r', expressions: [] };

describe('the facts derived from a configuration', () => {
  const before: Configuration = {
    ...EMPTY_CONFIGURATION,
    resources: [primitive('a')],
    options: option('false'),
  };

  it('prefer the current name of an option to an old one, as the policy engine does', () => {
    const pairs = [
      { id: 'old', name: 'stonith-enabled', value: 'false' },
      { id: 'current', name: 'fencing-enabled', value: 'true' },
    ];
    const facts = new ConfigurationFacts({ ...before, options: [{ id: 'o', rules: [], pairs }] });
    expect(facts.value('fencing-enabled')).toBe(true);
  });

  it('are reused for the sections that a change did not touch', () => {
    const facts = new ConfigurationFacts(before);
    const { primitives } = facts;
    const other = new ConfigurationFacts({ ...before, options: option('true') }, facts);
    expect(other.primitives).toBe(primitives);
    expect([facts, other].map((each) => each.value('fencing-enabled'))).toEqual([false, true]);
  });

  it('let no rule enable unsafe-recovery, and give cib-bootstrap-options precedence', () => {
    const block = (id: string, value: string, rules: Rule[] = [rule]) => ({
      id,
      rules,
      pairs: [{ name: 'unsafe-recovery', value }],
    });
    const options = [block('cib-bootstrap-options', 'false', []), block('x', 'true', []), block('y', 'true')];
    expect(new ConfigurationFacts({ ...before, options }).option('unsafe-recovery')).toBe('false');
    const ruled = { ...before, options: [block('y', 'true')] };
    expect(new ConfigurationFacts(ruled).value('unsafe-recovery')).toBe(false);
  });

  it('treat the promoted role of a clone as exclusive if its effective limit is one', () => {
    const shared = { id: 'm', rules: [], pairs: [{ name: 'promotable', value: 'true' }] };
    const most = (value: string, rules: Rule[] = []) => ({
      rules,
      pairs: [{ name: 'promoted-max', value }],
    });
    const clone = (id: string, meta: unknown[]) =>
      ({ kind: 'clone', id, meta, params: [], child: primitive(`${id}-db`) }) as unknown as Resource;
    const resources = [
      clone('one', [shared]),
      clone('two', [{ idRef: 'm', rules: [], pairs: [] }]),
      clone('three', [shared, most('2')]),
      clone('four', [shared, most('2'), most('1', [rule])]),
      clone('five', []),
    ];
    const facts = new ConfigurationFacts({ ...before, resources });
    const exclusive = ['one', 'two', 'three', 'four', 'five'].filter(
      (id) => facts.primitives.get(`${id}-db`)?.promotedMax === 1,
    );
    expect(exclusive).toEqual(['one', 'two', 'four']);
  });

  it('follow a date rule in the defaults as time passes', () => {
    const later: Rule = {
      kind: 'rule',
      expressions: [{ kind: 'date', operation: 'gt', start: '2030-01-01' }],
    };
    const configuration = {
      ...before,
      resources: [{ kind: 'clone', id: 'c', meta: [], params: [], child: primitive('a') } as Resource],
      resourceDefaults: [{ rules: [later], pairs: [{ name: 'clone-max', value: '2' }] }],
    };
    const early = new ConfigurationFacts(configuration, undefined, { nowSeconds: 1.8e9 });
    expect(early.limitOf('a')).toBe(Number.POSITIVE_INFINITY);
    expect(new ConfigurationFacts(configuration, early, { nowSeconds: 2e9 }).limitOf('a')).toBe(2);
  });

  it('are recomputed for the sections that a change touched', () => {
    const facts = new ConfigurationFacts(before);
    expect(facts.isExclusive('a')).toBe(true);
    expect(facts.value('fencing-enabled')).toBe(false);
    const other = new ConfigurationFacts({ ...before, resources: [primitive('b')] }, facts);
    expect([...other.primitives.keys()]).toEqual(['b']);
    expect(other.value('fencing-enabled')).toBe(false);
  });
});
