import { type NodeReport, type StatusReport, statusWarning, warningFields } from '@holdfast/protocol';
import { expect, test } from 'vitest';
import { status as statusWith } from '../../../libraries/admin/test/status-fixtures.ts';
import { nodeProblems, problemsOf } from '../src/index.ts';

function node(name: string, state: NodeReport['state'], standby: boolean): NodeReport {
  return {
    name,
    peerId: name,
    voter: true,
    witness: false,
    incarnation: 1,
    state,
    standby,
    maintenance: false,
    links: [],
  };
}

function helpOf(quorate: boolean): (string | undefined)[] {
  const status: StatusReport = {
    cluster: { name: 'shop', uuid: '' },
    answeredBy: 'n1',
    leader: quorate ? 'n1' : null,
    term: 2,
    quorate,
    votes: { total: 2, present: quorate ? 2 : 1, needed: 2 },
    appliedIndex: 1,
    ageMs: 0,
    nodes: [node('n1', 'online', true), node('n2', quorate ? 'online' : 'unclean', false)],
    resources: [],
    fencing: { configured: true, unsafe: false, pending: [], history: [] },
    failures: [],
    transition: null,
    ...warningFields([
      statusWarning('CLUSTER_MAINTENANCE', 'Maintenance.', { remedy: { arguments: ['maintenance', 'off'] } }),
    ]),
  };
  return problemsOf(status).map(({ help }) => help);
}

test('a node without quorum marks the suggested commands that require quorum', () => {
  expect(helpOf(true)).toEqual(['holdfast maintenance off', 'holdfast node online n1']);
  expect(helpOf(false)).toEqual([
    undefined,
    'after quorum is restored: holdfast node confirm n2 --help',
    'after quorum is restored: holdfast maintenance off',
    'after quorum is restored: holdfast node online n1',
  ]);
});

test.each([
  ['peer is no longer part of the cluster', 'the node stopped responding'],
  ['web failed there', 'web failed there'],
])('a node that was fenced because "%s" has the cause "%s"', (reason, cause) => {
  const fenced = { target: 'n2', targetIncarnation: 1, action: 'reboot', device: 'power', requestedBy: 'n1' };
  const history = [{ ...fenced, state: 'done', reason, atMs: 0 }] as const;
  const status = statusWith({ fencing: { configured: true, unsafe: false, pending: [], history } });
  expect(nodeProblems(node('n2', 'fenced', false), status)).toMatchObject([{ cause }]);
});
