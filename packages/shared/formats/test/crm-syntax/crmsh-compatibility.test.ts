import { describe, expect, it } from 'vitest';
import {
  ConfigurationDraft,
  parseStatement,
  parseStatements,
  printConfiguration,
  resourceValue,
  selectObjects,
  setManaged,
  setTargetRole,
  statementId,
} from '../../src/index.ts';

/** Applies the statements and returns the resulting objects as `show` prints them, one per line. */
function showAfter(...lines: readonly string[]): string {
  const draft = new ConfigurationDraft();
  draft.update(parseStatements(['node n1', 'node n2', 'primitive a Dummy', 'primitive b Dummy'].join('\n')));
  for (const line of lines) draft.put(parseStatement(line));
  return printConfiguration(draft.configuration(), {
    oneLine: true,
    filter: ({ statement }) => !(statement.kind === 'primitive' && /^[ab]$/.test(statement.primitive.id)),
  })
    .replace(/^node n[12]\n/gm, '')
    .trimEnd();
}

/** The expected output is that of crmsh 4.4.0, except that it prints `interval=0` where newer versions print `0s`. */
describe('statements have the same meaning as in crmsh', () => {
  it.each([
    ['primitive p Dummy op start timeout=60s', 'primitive p Dummy op start timeout=60s interval=0s'],
    ['fencing_topology a b', 'fencing_topology a b'],
    ['fencing_topology n1: a n2: a', 'fencing_topology a'],
    ['fencing_topology n1: a n2: b', 'fencing_topology n1: a n2: b'],
    [
      'role r read description="a b" xpath:"//x" deny type:y',
      'role r read description="a b" xpath:"//x" deny type:y',
    ],
    ['role r read xpath:*[@name=\\"x\\"]', 'role r read xpath:"*[@name=\\"x\\"]"'],
    ['colocation c inf: ( a:Started b )', 'colocation c inf: ( a:Started ) ( b )'],
    ['colocation c inf: (a b) n', 'colocation c inf: ( a b ) n'],
    ['order o [a b sequential=true] ( n:stop p)', 'order o [ a b sequential=true ] ( n:stop ) ( p )'],
    ['order o a b symmetrical=No', 'order o a b symmetrical=false'],
    ['role r read type:node attribute:a attribute:b deny ref:a', 'role r read attr:b type:node deny ref:a'],
    ['role r read write property', 'role r write property'],
    ['order o Mandatory: [ a:start b ]', 'order o Mandatory: [ a:start ] [ b ]'],
    ['order o a', 'order o a'],
    ['colocation c inf: a', 'colocation c inf: a'],
    ['order o ( a b ) require-all=false', 'order o ( a b )'],
    ['order o [ a b sequential=yes ]', 'order o [ a b sequential=true ]'],
    ['order o a sequential=false b:stop', 'order o ( a ) ( b:stop )'],
    ['rsc_defaults priority=1 x=2 priority=3', 'rsc_defaults rsc-options: priority=3 x=2'],
    ['colocation c mandatory: a b', 'colocation c inf: a b'],
    ['location l a advisory: n1', 'location l a 0: n1'],
    ['alert t /x to c to d attributes e=1', 'alert t "/x" to c to d attributes e=1'],
    [
      'alert t /x to { c attributes e=1 } attributes f=2',
      'alert t "/x" to { c attributes e=1 } attributes f=2',
    ],
    ['role r read xpath:"//crm_config/cluster_property_set"', 'role r read property'],
    [`role r write xpath://primitive[@id=\\'a\\']/meta_attributes`, 'role r write meta:a'],
    [
      'role r write xpath:"//nodes/node[@uname=\\"n1\\"]" deny meta:b:b',
      'role r write node:n1 deny meta:b:b',
    ],
    ['role r write location:a', 'role r write location:a'],
    ['role r write p1: description=x ref:a', 'role r write description=x ref:a'],
    ['xml <node uname="n3"/>', 'node n3'],
    [String.raw`xml "<node uname=\"n3\"/>"`, 'node n3'],
    ['node id=n3 a=1', 'node n3 attributes a=1'],
    [`xml '<tag id="t"><obj_ref id="a"/></tag>'`, 'tag t a'],
    ['primitive p Dummy params fake=a\\ b\\c', 'primitive p Dummy params fake="a bc"'],
    ['rsc_ticket k T: _rsc_set_ a', 'rsc_ticket k T: _rsc_set_ a'],
    ['order o Mandatory: _rsc_set_ a b', 'order o Mandatory: _rsc_set_ a b'],
    ['order o mandatory: a:START b', 'order o Mandatory: a:start b'],
    ['node n3 a=1', 'node n3 attributes a=1'],
    ['group id=g a b', 'group g a b'],
    [
      'bundle u docker image=x network port-mapping port=80 storage storage-mapping source-dir=s target-dir=t',
      'bundle u docker image=x network port-mapping port=80 id=u-0 ' +
        'storage storage-mapping source-dir=s target-dir=t id=u-1',
    ],
  ])('%s', (typed, shown) => {
    expect(showAfter(typed)).toBe(shown);
  });

  it.each([
    'group g',
    'group g a a',
    'location l // inf: n1',
    'property',
    'acl_target u',
    'rsc_ticket k T: a loss-policy=no',
    'order o Mandatory: a b symmetrical=no-idea',
    'role r read attribute:uname ref:a',
    'primitive 3p Dummy',
    'primitive p:5 Dummy',
    'primitive p Dummy op interval=10s',
    'primitive p Dummy op monitor INTERVAL=30',
    'order o a b sequential=maybe',
    'primitive p @',
    'clone c a b',
    'colocation c inf: (a b)',
    'location l /a 10: n1',
    'location l a rule 10: date eq 2024-01-01',
    'property no-quorum-policy',
    'rsc_defaults migration-threshold=',
  ])('rejects %s', (typed) => {
    expect(() => showAfter(typed)).toThrow();
  });

  it('a repeated node statement merges its values into the existing node', () => {
    expect(showAfter('node n3 attributes a=1 utilization c=2', 'node n3 attributes a=5 b=1')).toBe(
      'node n3 attributes a=5 b=1 utilization c=2',
    );
    const separateBlocks = 'node n3 attributes a=1 attributes b=1';
    expect(showAfter('node n3', separateBlocks)).toBe(separateBlocks);
  });

  it('a pushed configuration replaces everything except the options that it does not mention', () => {
    const draft = new ConfigurationDraft();
    draft.update(parseStatements('primitive a Dummy\nproperty x=1 y=1'));
    const ids = draft.objects().map((each) => statementId(each) ?? '');
    const pushed = parseStatements('primitive b Dummy\nproperty y=2 z=3');
    const whole = draft.copy();
    whole.replaceSelection(ids, pushed);
    draft.replaceSelection(ids, pushed, { keepsOptions: true });
    const shown = (each: ConfigurationDraft): string =>
      printConfiguration(each.configuration(), { oneLine: true });
    expect(shown(draft)).toBe('primitive b Dummy\nproperty cib-bootstrap-options: x=1 y=2 z=3\n');
    expect(shown(whole)).toBe('primitive b Dummy\nproperty cib-bootstrap-options: y=2 z=3\n');
  });

  it.each([
    ['type:role', ['r']],
    ['type:acl_target', ['u']],
    ['type:ms', ['m']],
    ['type:master', []],
    ['type:clone', ['c', 'm']],
    ['related:n*', ['n1']],
  ])('%s selects objects of one kind', (word, ids) => {
    const draft = new ConfigurationDraft();
    const clones = 'primitive a Dummy\nprimitive b Dummy\nclone c a\nms m b\nnode n1';
    draft.update(parseStatements(`role r read xpath:/x\nacl_target u r\n${clones}`));
    expect(selectObjects(draft.objects(), [word]).map(statementId)).toEqual(ids);
  });

  it.each(['property a: x=1', 'op_defaults $id=n x=1'])(
    '%s cannot replace another object with the same id',
    (typed) => {
      expect(() => showAfter('rsc_defaults $id=n y=1', typed)).toThrow(/object \S+ already exists/);
    },
  );

  it('rejects a second monitor with the same interval', () => {
    expect(() => showAfter('monitor a 20', 'monitor a 20s:5')).toThrow(
      'object monitor of a with interval 20s already exists',
    );
  });

  it('accepts a constraint on a single resource and notes that it has no effect', () => {
    const draft = new ConfigurationDraft();
    for (const line of ['primitive a Dummy', 'order o a']) draft.put(parseStatement(line));
    expect(draft.notes).toEqual([expect.stringContaining('o has no effect')]);
  });

  it('nested elements get the same ids as in crmsh and keep them after a rename', () => {
    const draft = new ConfigurationDraft();
    for (const line of [
      'primitive a Dummy params fake=1',
      'alert t /x to c to d',
      'role r read xpath:/x deny ref:a',
      'node n1 attributes x=1',
    ])
      draft.put(parseStatement(line));
    draft.rename('a', 'b');
    expect(() => draft.rename('n1', 'n9')).toThrow("a node's name is set on its host");
    expect(() => draft.rename('b', 'b c')).toThrow('invalid id "b c"');
    const text = JSON.stringify(draft.configuration());
    for (const id of ['a-instance_attributes-fake', 't-recipient-2', 'r-1', 'n1-instance_attributes-x'])
      expect(text).toContain(`"id":"${id}"`);
  });

  it('a location constraint on a cloned primitive is applied to the clone', () => {
    expect(showAfter('clone c a', 'location l a 10: n1')).toBe('clone c a\nlocation l c 10: n1');
  });

  it('ACL shorthands expand to the XPath of the object with the given id', () => {
    const draft = new ConfigurationDraft();
    draft.update(parseStatements('primitive a Dummy\nprimitive b Dummy\ngroup g b'));
    draft.put(parseStatement('role r write meta:a:target-role write params:g'));
    const [role] = draft.configuration().acls;
    expect(role?.children.map(({ attributes }) => attributes.xpath)).toEqual([
      "//primitive[@id='a']/meta_attributes/nvpair[@name='target-role']",
      "//group[@id='g']/instance_attributes",
    ]);
    expect(printConfiguration(draft.configuration(), { oneLine: true })).toContain(
      'role r write meta:a:target-role write params:g\n',
    );
  });

  it('a command on a tag applies to the tagged resources', () => {
    const draft = new ConfigurationDraft();
    draft.update(parseStatements('primitive a Dummy\nprimitive b Dummy\nlocation l a 1: n1\ntag t a l b'));
    setTargetRole(draft, 't', 'Stopped');
    setManaged(draft, 't', false);
    const stopped = ['a', 'b'].map((id) => resourceValue(draft, id, 'meta', 'target-role'));
    expect([stopped, resourceValue(draft, 'b', 'meta', 'is-managed')]).toEqual([
      ['Stopped', 'Stopped'],
      'false',
    ]);
  });

  it('deleting resources shrinks resource sets until a plain constraint remains', () => {
    const draft = new ConfigurationDraft();
    const primitives = ['a', 'b', 'c', 'd'].map((each) => `primitive ${each} Dummy`);
    draft.update(
      parseStatements([...primitives, 'colocation co inf: a ( b c )', 'order o a ( b c ) d'].join('\n')),
    );
    const shown = (): string =>
      printConfiguration(draft.configuration(), {
        filter: ({ statement }) => statement.kind === 'constraint',
      });
    draft.delete(['c']);
    expect(shown()).toBe('colocation co inf: a b\norder o a ( b ) d\n');
    draft.delete(['b']);
    expect(shown()).toBe('order o a d\n');
  });

  it('a set with require-all=false stays a set when one member remains', () => {
    const draft = new ConfigurationDraft();
    draft.update(
      parseStatements('primitive a Dummy\nprimitive b Dummy\nprimitive c Dummy\norder o [ a b ] c'),
    );
    draft.delete(['b']);
    const [order] = draft.configuration().constraints;
    expect(order?.sets.map(({ members, attributes }) => ({ members, attributes }))).toEqual([
      { members: ['a'], attributes: { 'require-all': 'false' } },
      { members: ['c'], attributes: {} },
    ]);
  });
});
