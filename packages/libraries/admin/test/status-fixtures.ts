import type { NodeReport, ResourceReport, StatusReport } from '@holdfast/client';

export function node(name: string, changes: Partial<NodeReport> = {}): NodeReport {
  const base = {
    peerId: 'p',
    voter: true,
    witness: false,
    incarnation: 1,
    standby: false,
    maintenance: false,
  };
  return { ...base, name, state: 'online', links: [], ...changes };
}

export function resource(id: string, changes: Partial<ResourceReport> = {}): ResourceReport {
  const base = {
    parents: [],
    agent: 'ocf:acme:web',
    managed: true,
    disabled: false,
    failed: false,
    blocked: false,
  };
  return { ...base, id, role: 'Started', nodes: ['n1'], reason: null, ...changes };
}

export function status(changes: Partial<StatusReport> = {}): StatusReport {
  return {
    cluster: { name: 'shop', uuid: 'u-1' },
    answeredBy: 'n1',
    leader: 'n1',
    term: 4,
    quorate: true,
    votes: { total: 3, present: 3, needed: 2 },
    appliedIndex: 9,
    ageMs: 0,
    nodes: ['n1', 'n2', 'n3'].map((name) => node(name)),
    resources: [resource('ip'), resource('web')],
    fencing: { configured: true, unsafe: false, pending: [], history: [] },
    failures: [],
    transition: null,
    warnings: [],
    ...changes,
  };
}
