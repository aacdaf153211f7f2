import { readConfiguration } from '@holdfast/formats';
import { revisionedConfiguration } from '@holdfast/model';
import type { CopyReport, DaemonView, NodeReport, ResourceReport, StatusReport } from '@holdfast/protocol';
import { parseLocalConfiguration } from '../../../programs/daemon/src/configuration/local-configuration.ts';
import { DaemonMetrics, type MeasuredNode } from '../../../programs/daemon/src/lifecycle/daemon-metrics.ts';

/** The local configuration of a node with one link. */
export const SETTINGS = parseLocalConfiguration('{"name":"n1","links":["10.0.0.1"]}', 'test');

export function node(name: string, more: Partial<NodeReport> = {}): NodeReport {
  const plain = {
    peerId: name,
    voter: true,
    witness: false,
    incarnation: 1,
    standby: false,
    maintenance: false,
  };
  return { name, ...plain, state: 'online', links: [], ...more };
}

/** Builds a resource report from the given instances. */
export function resource(
  id: string,
  instances: readonly Partial<CopyReport>[],
  more: Partial<ResourceReport> = {},
) {
  const all = instances.map(
    (instance) => ({ id, node: 'n1', role: 'Started', failed: false, ...instance }) as CopyReport,
  );
  const role = all.length === 0 ? 'Stopped' : 'Started';
  const flags = { managed: true, disabled: false, failed: false, blocked: false, reason: null };
  const nodes = all.map((instance) => instance.node);
  const agent = 'ocf:heartbeat:Dummy';
  return { id, parents: [], agent, role, nodes, ...flags, copies: all, ...more } as ResourceReport;
}

export function statusOf(more: Partial<StatusReport>): StatusReport {
  return {
    cluster: { name: 'shop', uuid: 'u-1' },
    answeredBy: 'n1',
    leader: 'n1',
    term: 1,
    quorate: true,
    votes: { total: 2, present: 2, needed: 2 },
    appliedIndex: 1,
    ageMs: 0,
    nodes: [node('n1'), node('n2')],
    resources: [],
    fencing: { configured: false, unsafe: false, pending: [], history: [] },
    failures: [],
    transition: null,
    warnings: [],
    ...more,
  };
}

export interface ClusterFixture {
  readonly status: StatusReport;
  /** The configuration in crmsh syntax. */
  readonly configuration?: string;
  readonly attributes?: Readonly<Record<string, string>>;
}

/** Builds a fixed view of a cluster as node n1 sees it. */
export function clusterOf({ status, configuration = '', attributes = {} }: ClusterFixture): DaemonView {
  const state = revisionedConfiguration(readConfiguration(configuration), 1);
  return {
    self: 'n1',
    name: 'demo',
    timeMs: () => Date.now(),
    nodes: () => status.nodes.map(({ name }) => ({ name, online: true })),
    configuration: () => state,
    attributesOf: (name) => (name === 'n1' ? attributes : {}),
    status: async () => status,
    request: async () => ({ ok: true, value: status }),
  };
}

export function memberOf(facts: ClusterFixture): MeasuredNode {
  const link = { peer: 'n2', link: 0, connected: true, queuedBytes: 0, silentMs: 100 };
  const audit = { action: 'configure', who: 'root', reason: '', atMs: 1_700_000_000_999 };
  return {
    seen: clusterOf(facts),
    audits: [audit],
    timing: { detectionTimeoutMs: 1000 },
    network: { links: () => [link] },
    early: { families: () => [] },
    observers: { completeStatus: (status) => status },
  };
}

/** Returns the Prometheus metrics text of a node with the given cluster state. */
export function metricsText(facts: ClusterFixture): Promise<string> {
  return new DaemonMetrics({ configuration: SETTINGS, version: '1.2.3' }).text(memberOf(facts));
}
