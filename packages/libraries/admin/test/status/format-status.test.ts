import type { StatusReport } from '@holdfast/client';
import { formatAge } from '@holdfast/model';
import { statusWarning, warningFields } from '@holdfast/protocol';
import { expect, test } from 'vitest';
import { formatByNode } from '../../src/status/format-by-node.ts';
import { formatStatus } from '../../src/status/format-status.ts';
import { paint } from '../../src/status/terminal-colours.ts';

const node = { peerId: 'p', voter: true, witness: false, incarnation: 1, standby: false, maintenance: false };
const resource = { managed: true, disabled: false, failed: false, blocked: false, reason: null };
const STATUS: StatusReport = {
  cluster: { name: 'shop', uuid: 'u-1' },
  answeredBy: 'n2',
  leader: 'n1',
  term: 4,
  quorate: true,
  votes: { total: 3, present: 2, needed: 2 },
  appliedIndex: 9,
  ageMs: 100,
  nodes: [
    { ...node, name: 'n1', state: 'online', links: [{ link: 1, up: false, lastHeardMs: null }] },
    { ...node, name: 'n2', state: 'online', standby: true, links: [] },
    { ...node, name: 'n3', state: 'unclean', witness: true, links: [] },
  ],
  resources: [
    { ...resource, id: 'ip', parents: ['site'], agent: 'ocf:holdfast:vip', role: 'Started', nodes: ['n1'] },
    {
      ...resource,
      id: 'web',
      parents: ['site'],
      agent: 'ocf:holdfast:service',
      role: 'Stopped',
      nodes: [],
      failed: true,
      blocked: true,
      reason: 'it may still be running on a lost node that has not been fenced',
    },
    { ...resource, id: 'db', parents: [], agent: 'systemd:db', role: 'Stopped', nodes: [], disabled: true },
  ],
  fencing: {
    configured: true,
    unsafe: false,
    pending: [
      {
        target: 'n3',
        targetIncarnation: 2,
        action: 'reboot',
        device: null,
        state: 'pending',
        requestedBy: 'n1',
        reason: 'node n3 was lost',
        atMs: 60_000,
      },
    ],
    history: [],
  },
  failures: [
    {
      resource: 'web',
      node: 'n1',
      operation: 'start',
      rcCode: 1,
      exitReason: 'no disk',
      failCount: 2,
      atMs: 50_000,
    },
  ],
  transition: { id: '4.7', state: 'blocked', pending: 3, done: 1 },
  ...warningFields([
    statusWarning('NODE_LOST', 'n3 is lost and has not been fenced: its resources stay blocked.'),
  ]),
};

test('the status shows running resources, stopped resources with reasons, quorum and fencing', () => {
  const text = formatStatus(STATUS, { paint: paint(false), nowMs: 65_000 }).join('\n');
  expect(text).toMatchInlineSnapshot(`
    "Cluster Summary:
      * Cluster: shop u-1
      * Leader: n1 (term 4) - partition with quorum (2 of 3 votes, 2 needed)
      * Reported by n2, up to date
      * 3 nodes configured
      * 3 resources configured, 1 running (1 DISABLED, 1 BLOCKED)
      * Transition 4.7: blocked, 1 done, 3 pending

    Node List:
      * Node n1: online (leader, link 1 down)
      * Node n2: online (standby)
      * Node n3: UNCLEAN (offline) (witness)

    Full List of Resources:
      * site:
        * ip	(ocf:holdfast:vip):	 Started n1
        * web	(ocf:holdfast:service):	 FAILED Stopped (blocked)
            reason: it may still be running on a lost node that has not been fenced
      * db	(systemd:db):	 Stopped (disabled)

    Failed Resource Actions:
      * web start on n1 returned 1 (no disk) 15 s ago, fail count 2

    Fencing:
      * State: configured
      * reboot of n3 pending 5 s ago, requested by n1: node n3 was lost

    Warnings:
      ! n3 is lost and has not been fenced: its resources stay blocked."
  `);
});

test('a node without a report from the leader shows the resource state as unknown', () => {
  const early: StatusReport = { ...STATUS, resources: [], ageMs: null };
  const text = formatStatus(early, { paint: paint(false), nowMs: 65_000 }).join('\n');
  expect(text).toContain('* unknown: n2 has no status from a leader of term 4 yet');
  expect(text).not.toMatch(/No resources|resources? configured/);
});

test('colours do not change the text', () => {
  const options = { nowMs: 65_000 };
  const plain = formatStatus(STATUS, { ...options, paint: paint(false) }).join('\n');
  const coloured = formatStatus(STATUS, { ...options, paint: paint(true) }).join('\n');
  // biome-ignore lint/suspicious/noControlCharactersInRegex: these are what is looked for
  expect(coloured.replace(/\u001b\[\d+m/g, '')).toBe(plain);
  expect(coloured).not.toBe(plain);
});

test('ages are printed in the largest suitable unit', () => {
  expect([1000, 119_000, 600_000, 10_800_000, 864_000_000].map(formatAge)).toEqual([
    '1 s',
    '119 s',
    '10 min',
    '3 h',
    '10 days',
  ]);
});

test('a node without a leader shows an unreachable node as unknown, not online', () => {
  const nodes = [{ ...STATUS.nodes[0]!, state: 'unknown' as const }];
  const lines = formatStatus({ ...STATUS, nodes }, { paint: paint(false), nowMs: 0 }).join('\n');
  expect(lines).toContain('Node n1: UNKNOWN (unreachable from this node)');
});

test('a partitioned node does not report on the resources of other nodes', () => {
  const nodes = STATUS.nodes.map((each) =>
    each.name === 'n1' ? each : { ...each, state: 'unknown' as const },
  );
  const report = { ...STATUS, quorate: false, answeredBy: 'n1', nodes };
  const whole = formatStatus(report, { paint: paint(false), nowMs: 65_000 }).join('\n');
  expect(whole).toContain('Resources on n1:');
  expect(whole).not.toMatch(/\* db/);
  const byNode = formatByNode(report, paint(false), 60);
  expect(byNode.filter((line) => /no resources|Not known to be running/.test(line))).toEqual([]);
  expect(byNode).toContain('  * Not running on n1:');
});

test('fencing whose only device is disabled is called that', () => {
  const power = { ...resource, id: 'power', parents: [], agent: 'stonith:fence_ipmilan', nodes: [] };
  const resources = [{ ...power, role: 'Stopped' as const, disabled: true }];
  const fencing = { configured: false, unsafe: false, pending: [], history: [] };
  const lines = formatStatus({ ...STATUS, resources, fencing }, { paint: paint(false), nowMs: 0 });
  expect(lines.join('\n')).toContain('State: DISABLED (power)');
});
