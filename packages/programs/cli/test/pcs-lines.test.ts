// @module-tag system

import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseCib, printConfiguration } from '@holdfast/formats';
import type { Rule, RuleExpression } from '@holdfast/model';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { runById } from './run-by-id.ts';

const dummy = (id: string): string => `<primitive id="${id}" class="ocf" provider="elsewhere" type="Dummy"/>`;
const CIB = `<cib validate-with="pacemaker-3.7" epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config/>
<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
<resources>${dummy('a')}${dummy('b')}${dummy('c')}<group id="g">${dummy('g1')}${dummy('g2')}</group>
<clone id="cl">${dummy('ca')}</clone><primitive id="f" class="stonith" type="fence_elsewhere"/>
<bundle id="bu"><docker image="web"/></bundle></resources>
<constraints><rsc_location id="l" rsc="a" node="n1" score="5"/>
<rsc_order id="o"><resource_set id="o1"><resource_ref id="b"/><resource_ref id="c"/></resource_set>
<resource_set id="o2"><resource_ref id="g"/></resource_set></rsc_order></constraints>
<fencing-topology><fencing-level id="fl" index="1" target="n1" devices="f"/></fencing-topology>
</configuration><status/></cib>`;

const directory = mkdtempSync(join(tmpdir(), 'holdfast-pcs-lines-'));
const file = join(directory, 'cib.xml');
const before = process.env['OCF_ROOT'];
// Use an empty `OCF_ROOT`, so that the agents installed on this host do not matter.
process.env['OCF_ROOT'] = directory;
beforeEach(() => writeFileSync(file, CIB));
afterAll(() => {
  if (before === undefined) delete process.env['OCF_ROOT'];
  else process.env['OCF_ROOT'] = before;
  rmSync(directory, { recursive: true, force: true });
});

async function pcs(line: string): Promise<string> {
  const { out, err } = await runById('pcs', ['-f', file, ...line.split(' ')]);
  return out + err;
}

/** Returns the statements that the commands have added to the CIB file. */
function added(): string[] {
  const shown = (text: string): string[] =>
    printConfiguration(parseCib(text, { keepsRules: true }).configuration, { oneLine: true }).split('\n');
  const old = shown(CIB);
  return shown(readFileSync(file, 'utf8')).filter((each) => !old.includes(each));
}

test.each([
  [
    'constraint colocation add a with cl INFINITY with-rsc-role=Master',
    ['colocation colocation-a-cl-INFINITY inf: a cl:Promoted'],
  ],
  [
    'constraint colocation add cl with a rsc-role=Slave',
    ['colocation colocation-cl-a-INFINITY inf: cl:Unpromoted a'],
  ],
  [
    'resource update a op restart timeout=90s',
    ['primitive a ocf:elsewhere:Dummy op restart timeout=90s interval=0s'],
  ],
  ['resource clone a', ['clone a-clone a', 'location l a-clone 5: n1']],
  ['resource delete g', ['order o _rsc_set_ b c']],
  ['constraint location b avoids n2=20 n2=30', ['location location-b-n2--30 b -30: n2']],
  ['constraint location add l b n2 7', ['location l b 7: n2']],
  [
    'constraint location add x b n2 resource-discovery=never score=7',
    ['location x b resource-discovery=never 7: n2'],
  ],
  ['acl role create r READ XPath /x', ['role r read xpath:"/x"']],
  ['constraint rule add l #uname eq n2', ['location l a rule #uname eq n2']],
  ['constraint order a then b score=0', ['order order-a-b-0 Optional: a:start b:start']],
  ['cib element description a it', ['primitive a ocf:elsewhere:Dummy description=it']],
  ['constraint order a then b', ['order order-a-b-mandatory a:start b:start']],
  ['constraint colocation set a b c g', ['colocation colocation_set_aabbcc inf: a b c g']],
  ['constraint location ca prefers n1 --force', ['location location-ca-n1-INFINITY ca inf: n1']],
  [
    'resource create d ocf:elsewhere:Dummy --disabled --no-default-ops clone interleave=true',
    [
      'primitive d ocf:elsewhere:Dummy op monitor interval=60s',
      'clone d-clone d meta interleave=true target-role=Stopped',
    ],
  ],
  ['stonith meta f priority=3', ['primitive f stonith:fence_elsewhere meta priority=3']],
  ['resource unmanage bu', ['bundle bu docker image=web meta is-managed=false']],
])('%s', async (line, statements) => {
  await pcs(line);
  expect(added()).toEqual(statements);
});

/** Formats a rule with parentheses around each nested rule. */
function ruleText({ booleanOp = 'and', expressions }: Pick<Rule, 'booleanOp' | 'expressions'>): string {
  const text = (each: RuleExpression): string => {
    if (each.kind === 'rule') return `(${ruleText(each)})`;
    return each.kind === 'attribute' ? `${each.attribute}${each.value ? `=${each.value}` : ''}` : each.kind;
  };
  return expressions.map(text).join(` ${booleanOp} `);
}

test.each([
  ['defined x or defined y and defined z', '(x or y) and z'],
  ['defined x and defined y or defined z', '(x and y) or z'],
  ['defined w or defined x and defined y or defined z', '((w or x) and y) or z'],
  ['(defined x and defined y) and defined z', 'x and y and z'],
  ['defined x and ( defined y or defined z )', 'x and (y or z)'],
  ['defined x and ((defined y))', 'x and y'],
])('the conditions %s associate from left to right', async (conditions, meaning) => {
  await pcs(`constraint location b rule ${conditions}`);
  await pcs(`resource op defaults set create meta timeout=9 rule ${conditions}`);
  const { constraints, operationDefaults } = parseCib(readFileSync(file, 'utf8'), {
    keepsRules: true,
  }).configuration;
  const rules = [...constraints, ...operationDefaults].flatMap((each) => ('rules' in each ? each.rules : []));
  expect(rules.map(ruleText)).toEqual([meaning, meaning]);
});

test('a value in a rule may contain spaces', async () => {
  await runById('pcs', ['-f', file, ...'constraint location b rule rack eq'.split(' '), 'a b']);
  expect(added()).toEqual(['location location-b b rule rack eq "a b"']);
});

test.each([
  'constraint location b rule date-spec hours=24',
  'resource defaults set create meta priority=1 rule op monitor',
  'stonith create s fence_elsewhere action=off',
  'stonith create s stonith:fence_elsewhere',
  'resource enable a --wait',
  'resource meta a',
  'alert config x',
  'acl config x',
  'config show x',
  'resource defaults config x',
  'resource group list x',
  'stonith level config x',
  'status nodes x',
  'status resources node=n1 node=n2',
  'constraint ref',
])('%s is rejected', async (line) => {
  expect(await pcs(line)).toContain('error: ');
  expect(added()).toEqual([]);
});

test.each([
  ['constraint location ca prefers n1', 'ca is part of cl'],
  ['constraint order ca then a', 'ca is part of cl'],
  ['constraint ticket set ca setoptions ticket=T', 'ca is part of cl'],
  ['constraint order g1 then g2', 'are in the same group'],
  ['resource group add g a --disabled', 'does not accept --disabled'],
  ['cib element description l it', 'resource or alert l does not exist'],
  ['cib element description', 'cib element description ID [TEXT]'],
  ['constraint order set b c set g', 'o already defines this constraint'],
  ['constraint order set g1 a g2', 'are in the same group'],
  ['resource group add other g1 g2', 'group g would become empty'],
  ['constraint colocation add a with cl with-rsc-role=Boss', 'invalid role "Boss"'],
  ['constraint colocation add a with slave cl with-rsc-role=Master', 'are given for the same resource'],
  [
    'resource create d ocf:elsewhere:Dummy --master',
    'does not accept --master; use the keyword "promotable"',
  ],
  ['stonith history cleanup', 'cannot be erased'],
  ['resource clear a nowhere', 'node nowhere not found'],
  ['resource ban a n1 --promoted', '--promoted requires a promotable clone'],
  ['node attribute n1 rack=', 'attribute of n1 named rack does not exist'],
  [
    'resource bundle update bu network control-port=70000',
    'invalid control-port "70000": expected an integer from 1 to 65535',
  ],
  ['resource bundle update bu port-map add port=http', 'invalid port "http": expected an integer'],
  ['resource bundle update bu port-map add range=80', 'invalid range "80": expected PORT-PORT'],
  [
    'resource bundle update bu port-map add port=80 id=p port-map add port=81 id=p',
    'object p already exists',
  ],
  ['stonith level remove 2 n1 f', 'fencing level 2 does not exist'],
])('%s is rejected with a specific error', async (line, problem) => {
  expect(await pcs(line)).toContain(problem);
  expect(readFileSync(file, 'utf8')).toBe(CIB);
});

test('rules added to a location constraint remain part of that one constraint', async () => {
  await pcs('constraint rule add l #uname eq n2');
  await pcs('constraint rule add l defined rack');
  await pcs('resource disable b');
  expect(added()).toContain('location l a rule #uname eq n2 rule defined rack');
  await pcs('constraint remove l');
  expect(readFileSync(file, 'utf8')).not.toContain('rsc_location');
});

test('a duplicate rule is rejected without --force', async () => {
  await pcs('constraint location b rule #uname eq n1');
  expect(await pcs('constraint location b rule score=5 #uname eq n1')).toContain(
    'already defines this constraint',
  );
  await pcs('constraint location b rule #uname eq n1 --force');
  expect(added()).toHaveLength(2);
});

test('removing an operation with attributes requires all of them to match', async () => {
  await pcs('resource op add a monitor interval=10s timeout=5s');
  expect(await pcs('resource op remove a monitor interval=10s')).toContain(
    'operation a monitor interval=10s does not exist',
  );
  await pcs('resource op remove a monitor interval=10s timeout=5s');
  expect(added()).toEqual([]);
});

test('updating an operation for another role keeps the existing one', async () => {
  await pcs('resource op add a monitor interval=10s');
  await pcs('resource update a op monitor interval=5s role=Promoted');
  await pcs('resource update a op monitor interval=20s');
  expect(added()).toEqual([
    'primitive a ocf:elsewhere:Dummy op monitor interval=20s op monitor interval=5s role=Promoted',
  ]);
});

test('config and status separate fence devices from other resources', async () => {
  const config = await pcs('resource config');
  expect(config).toContain('Group: g\n  Resource: g1 ');
  expect(config).not.toContain('class=stonith');
  expect(await pcs('stonith config')).toMatch(
    /^Resource: f \(class=stonith type=fence_elsewhere\)\n\nFencing Levels:\n Target: n1\n/,
  );
  expect((await pcs('resource config g')).trim().split('\n')).toHaveLength(3);
  expect(await pcs('resource config f')).toContain('unknown resource f');
  expect(await pcs('stonith config a')).toContain('unknown fence device a');
  const status = await pcs('stonith status');
  expect(status).toContain('fence_elsewhere');
  expect(status).not.toContain('Dummy');
  expect(await pcs('resource status')).not.toContain('fence_elsewhere');
});

test.each(['property set stonith-enabled=false', 'stonith disable f', 'stonith delete f'])(
  '%s warns that a lost node is not recovered',
  async (line) => {
    expect(await pcs(line)).toMatch(/warning: .*no resource is recovered from a lost node/);
    expect(readFileSync(file, 'utf8')).not.toBe(CIB);
    expect(await pcs('property set batch-limit=3')).not.toContain('warning');
  },
);

test('a change creates a missing file for its owner only, and a query does not', async () => {
  rmSync(file);
  await pcs('resource config');
  expect(existsSync(file)).toBe(false);
  await pcs('resource create a ocf:elsewhere:Dummy');
  expect(await pcs('resource config')).toContain('Resource: a ');
  expect(statSync(file).mode & 0o777).toBe(0o600);
});

test('cib-push scope=resources leaves the other sections alone', async () => {
  const other = join(directory, 'other.xml');
  writeFileSync(
    other,
    CIB.replace('<resources>', `<resources>${dummy('d')}`).replace('score="5"', 'score="6"'),
  );
  await pcs(`cluster cib-push scope=resources ${other}`);
  expect(added()).toEqual(['primitive d ocf:elsewhere:Dummy']);
});
