import type { ControlClient, StatusReport } from '@holdfast/client';
import { parseCib } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import { type CopyReport, replicaReportToText, replicationRecordToText } from '@holdfast/replication';
import { expect, it } from 'vitest';
import { databaseDetails } from '../../src/tasks/read-databases.ts';
import { sampleStatus } from '../sample-status.ts';

interface Scene {
  readonly replica?: Partial<CopyReport>;
  readonly status?: Partial<StatusReport>;
  readonly hasRecord?: boolean;
  readonly refusal?: 'NO_LEADER' | 'ACCESS_DENIED';
}

/** Reads a database whose primary is on n1, with a synchronous replica on n2. */
function read({ replica, status, hasRecord = true, refusal }: Scene = {}) {
  const position = { 7: { at: 9000n, branches: [{ name: '1', from: 0n }] } };
  const common = { position, shown: '1:0/2328', atMs: Date.now() };
  const reports: CopyReport[] = [
    { ...common, node: 'n1', role: 'primary' },
    {
      ...common,
      node: 'n2',
      role: 'replica',
      upstream: 'n1',
      sync: 'waits',
      lag: 2048n,
      lagMs: 300,
      ...replica,
    },
  ];
  const acknowledgement = { count: 1, among: ['n2'] };
  const record = replicationRecordToText({
    revision: 1,
    term: 1,
    primary: 'n1',
    acknowledgement,
    promotions: [],
  });
  const option = `<cluster_property_set id="o"><nvpair id="v" name="replication-of-pg" value="${record}"/>
    </cluster_property_set>`;
  const states = reports.map(
    (each) => `<node_state id="${each.node}" uname="${each.node}" crmd="online">
      <transient_attributes id="${each.node}"><instance_attributes id="s-${each.node}">
      <nvpair id="r-${each.node}" name="private:replication-of-pg" value="${replicaReportToText(each)}"/>
      </instance_attributes></transient_attributes></node_state>`,
  );
  const now = parseCib(`<cib validate-with="pacemaker-3.9"><configuration>
    <crm_config>${hasRecord ? option : ''}</crm_config><nodes/><resources><clone id="pgs">
    <primitive id="pg" class="ocf" provider="holdfast" type="postgres"/></clone></resources><constraints/>
    </configuration><status>${states.join('')}</status></cib>`);
  const client = {
    status: async () => sampleStatus(status),
    localPreview: async () => ({ now }),
    preview: async () => {
      if (refusal) throw new HoldfastError(refusal);
      return { now };
    },
  };
  return databaseDetails(client as unknown as ControlClient, undefined);
}

it('shows the roles, the lag, a pending restart and the nodes that are safe to lose', async () => {
  const facts = ['2.0 KB, 0.3 s behind', 'replicating from n1; synchronous; restart pending (port=5433)'];
  expect(await read({ replica: { pendingRestart: ['port=5433'] } })).toEqual({
    databases: [
      {
        id: 'pg',
        summary: { text: 'commits wait for n2', isBad: false },
        instances: [
          { node: 'n1', role: 'primary', position: '1:0/2328', facts: [], isPrimary: true },
          { node: 'n2', role: 'replica', position: '1:0/2328', facts, isPrimary: false },
        ],
        findings: [{ text: 'safe to lose: any one of n1, n2', isBad: false }],
        hasProcedures: true,
      },
    ],
  });
});

it('shows the obstacle that makes the primary unsafe to lose', async () => {
  const { databases } = await read({
    replica: { obstacles: [{ prevents: 'promotion', reason: 'it is full' }] },
  });
  expect(databases?.[0]?.findings).toEqual([
    { text: 'n2: this instance could not be promoted, because it is full', isBad: true },
    { text: 'safe to lose: n2', isBad: false },
  ]);
});

it('calls no node safe to lose without a leader', async () => {
  const { databases, staleness } = await read({
    refusal: 'NO_LEADER',
    status: { leader: null, quorate: false },
  });
  expect(staleness).toContain('no leader confirms');
  expect(databases?.[0]?.findings).toEqual([{ text: 'safe to lose: none', isBad: true }]);
});

it('offers no procedures without a replication record', async () => {
  expect((await read({ hasRecord: false })).databases?.[0]?.hasProcedures).toBe(false);
});

it('tells a state that may not be read from a cluster without databases', async () => {
  expect(await read({ refusal: 'ACCESS_DENIED' })).toEqual({ databases: null });
});

it('gives no delay for a replica that reports none', async () => {
  const { databases } = await read({ replica: { lagMs: undefined as never } });
  expect(databases?.[0]?.instances[1]?.facts[0]).toBe('2.0 KB behind');
});
