import type { ResourceReport, StatusReport } from '@holdfast/client';

/** Builds the status of a two-node cluster in which n1 is the leader and runs `web`. */
export function sampleStatus(changes: Partial<StatusReport> = {}): StatusReport {
  const node = (name: string) => ({
    name,
    peerId: name,
    voter: true,
    witness: false,
    incarnation: 1,
    state: 'online' as const,
    standby: false,
    maintenance: false,
    links: [{ link: 0, up: true, lastHeardMs: 1 }],
  });
  const web: ResourceReport = {
    id: 'web',
    parents: [],
    agent: 'ocf:holdfast:service',
    role: 'Started',
    nodes: ['n1'],
    managed: true,
    disabled: false,
    failed: false,
    blocked: false,
    reason: null,
  };
  return {
    cluster: { name: 'shop', uuid: 'u' },
    answeredBy: 'n1',
    leader: 'n1',
    term: 1,
    quorate: true,
    votes: { total: 2, present: 2, needed: 2 },
    appliedIndex: 1,
    ageMs: 0,
    nodes: [node('n1'), node('n2')],
    resources: [web],
    fencing: { configured: true, unsafe: false, pending: [], history: [] },
    failures: [],
    transition: null,
    warnings: [],
    ...changes,
  };
}
