import { readConfiguration } from '@holdfast/formats';
import { type StatusReport, statusWarning, warningFields } from '@holdfast/protocol';
import { expect, test } from 'vitest';
import type { Permission } from '../src/access-rules.ts';
import { evaluateAccess } from '../src/evaluate-access.ts';

const configuration = readConfiguration(`
primitive db ocf:heartbeat:Dummy params password=x
primitive payroll ocf:heartbeat:Dummy
primitive report ocf:heartbeat:Dummy
colocation together inf: report payroll
`);

const node = (name: string) => ({ name, state: 'online', links: [] });
const resource = (id: string, nodes: readonly string[], reason: string | null = null) => ({
  id,
  parents: [],
  nodes,
  copies: nodes.map((each) => ({ id, node: each })),
  reason,
});
const loss = (member: string, resource: string, other: string) => ({
  member,
  stops: [
    {
      resource,
      reason: `banned from ${other}`,
      reasonParts: { byNode: [{ nodes: [other], why: 'banned' }] },
    },
  ],
  binds: { left: [other], fenced: [other] },
});
const status = {
  cluster: { name: 'shop', recovery: { survivor: 'front', barred: ['vault'] } },
  answeredBy: 'front',
  leader: 'vault',
  votes: { total: 2, present: 2, needed: 2 },
  nodes: [node('front'), node('vault')],
  linkQuality: [{ peer: 'vault', link: 0 }],
  resources: [
    resource('db', ['front']),
    resource('payroll', ['vault']),
    resource('report', [], 'it must run with payroll.'),
  ],
  failures: [{ resource: 'payroll', node: 'front', exitReason: null }],
  fencing: { pending: [], history: [{ target: 'vault' }], unreached: [{ member: 'vault', device: 'power' }] },
  forecast: [loss('front', 'db', 'vault'), loss('vault', 'payroll', 'front')],
  incidents: [{ id: 'iaaaaaa', summary: 'payroll is blocked', nodes: ['vault'], resources: ['payroll'] }],
  ...warningFields([
    statusWarning('START_REFUSED', 'payroll is not started.', { resources: ['payroll'] }),
    statusWarning('NODE_LOST', 'Check vault.', { nodes: ['vault'] }),
    statusWarning('NO_FENCING', 'Fencing is not configured.'),
  ]),
} as unknown as StatusReport;

function visible(...rules: readonly (readonly [Permission['kind'], string])[]): StatusReport {
  const permissions = rules.map(([kind, xpath], at) => ({ id: `rule-${at}`, kind, xpath }));
  const verdict = evaluateAccess(configuration, { user: 'carol', permissions }, { kind: 'status', status });
  if (verdict.kind !== 'answer') throw new Error(JSON.stringify(verdict));
  return verdict.value as StatusReport;
}

test('a user who may read everything except passwords sees the whole status', () => {
  expect(visible(['read', '/cib'], ['deny', "//nvpair[@name='password']"])).toEqual(status);
});

test('a user who may read one resource learns of no other resource or node', () => {
  const seen = visible(['read', "//primitive[@id='db']"]);
  expect(seen.resources.map(({ id }) => id)).toEqual(['db']);
  expect(JSON.stringify({ ...seen, answeredBy: '' })).not.toMatch(/payroll|report|vault|front/);
  expect(seen.leader).not.toBeNull();
});

test('a denied resource appears in no forecast, reason, failure, incident or warning', () => {
  const seen = visible(['read', '/cib'], ['deny', "//primitive[@id='payroll']"]);
  expect(JSON.stringify(seen)).not.toContain('payroll');
  expect(seen.forecast).toEqual([status.forecast?.[0], { ...status.forecast?.[1], stops: [] }]);
  expect(seen.warnings).toEqual(['Check vault.', 'Fencing is not configured.']);
  expect(seen.resources.at(-1)?.reason).toContain('hidden');
});

test('a denied node is never named, but a critical warning about it keeps its code', () => {
  const seen = visible(['read', '/cib'], ['deny', "//node_state[@uname='vault']"]);
  expect(JSON.stringify(seen)).not.toContain('vault');
  expect(seen.warningDetails).toContainEqual(
    expect.objectContaining({ code: 'NODE_LOST', level: 'critical' }),
  );
  expect(seen.forecast?.map(({ stops }) => stops.map(({ resource }) => resource))).toEqual([['db']]);
});

test('explanations are refused if a member of a group is denied', () => {
  const grouped = readConfiguration('primitive payroll ocf:heartbeat:Dummy\ngroup office payroll');
  const verdictFor = (xpath: string) => {
    const permissions = [
      { id: 'all', kind: 'read', xpath: '/cib' },
      { id: 'one', kind: 'deny', xpath },
    ] as const;
    const query = { kind: 'all', right: 'read', section: 'resources' } as const;
    return evaluateAccess(grouped, { user: 'carol', permissions }, query).kind;
  };
  expect(verdictFor("//primitive[@id='payroll']")).toBe('refused');
  expect(verdictFor("//nvpair[@name='password']")).toBe('answer');
});
