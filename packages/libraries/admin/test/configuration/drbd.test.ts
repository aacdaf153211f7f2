import { headlineOf } from '@holdfast/client';
import { readConfiguration } from '@holdfast/formats';
import type { ClusterInformation } from '@holdfast/model';
import { statusWarning, warningFields } from '@holdfast/protocol';
import { drbdStateAttribute } from '@holdfast/replication';
import { expect, test } from 'vitest';
import { drbdStandbyRisks } from '../../src/check/drbd-standby-risks.ts';
import { checkExit, oneLineStatus } from '../../src/status/one-line-status.ts';
import { resource, status } from '../status-fixtures.ts';

const DISK = resource('disk', {
  copies: [
    { id: 'disk:0', node: 'n1', role: 'Promoted', failed: false },
    { id: 'disk:1', node: 'n2', role: 'Unpromoted', failed: false },
  ],
});

/** Returns the warnings for a standby, given the DRBD state of the secondary n2. */
function risks(secondary: string, standby: string): string[] {
  const states = { n1: 'peer-current', n2: secondary, n3: 'none' };
  const information = (inStandby: string): ClusterInformation => ({
    header: {},
    configuration: readConfiguration(
      [
        ...Object.keys(states).map((name) => `node ${name} attributes standby=${name === inStandby}`),
        'primitive disk ocf:linbit:drbd params drbd_resource=r0',
      ].join('\n'),
    ),
    status: {
      tickets: [],
      nodes: Object.entries(states).map(([name, value]) => ({
        id: name,
        name,
        inCcm: 'true',
        crmd: 'online',
        join: 'member',
        expected: 'member',
        transientAttributes: [{ id: name, rules: [], pairs: [{ name: drbdStateAttribute('disk'), value }] }],
        resources: [],
      })),
    },
  });
  return drbdStandbyRisks([DISK], { now: information(''), after: information(standby) });
}

test('a standby of the primary warns unless a secondary is connected and up to date', () => {
  expect(risks('current', 'n1')).toEqual([]);
  expect(risks('resyncing', 'n1')).toEqual([
    'no DRBD secondary of disk can take over from n1: see holdfast status',
  ]);
});

test('a standby of another node warns if it has the last current replica', () => {
  expect(risks('current', 'n2')).toEqual(['after this change, only n1 has the current data of disk']);
  expect(risks('disconnected', 'n2')).toEqual([]);
  expect(risks('current', 'n3')).toEqual([]);
});

test('suspended I/O is critical and is named in the summary, with and without quorum', () => {
  const text = 'DRBD resource r0 has suspended I/O on n1.';
  const report = status({
    resources: [resource('disk', { role: 'Promoted', suspended: true }), resource('db')],
    ...warningFields([statusWarning('DRBD_SUSPENDED', text, { resources: ['disk'], nodes: ['n1'] })]),
  });
  expect(headlineOf(report)).toBe('1 of 2 resources has a problem: disk. I/O is suspended on disk.');
  expect([oneLineStatus(report), checkExit(report)]).toEqual([`CRITICAL: ${text}`, 2]);
  const alone = { ...report, quorate: false, leader: null, votes: { total: 2, present: 1, needed: 2 } };
  expect(oneLineStatus(alone)).toMatch(/^CRITICAL: NO QUORUM.* I\/O is suspended on disk\.$/);
});
