import { setTimeout } from 'node:timers/promises';
import type { XmlOutput } from '@holdfast/formats';
import { formatScore, isTrue, type OperationRecord, ocfCodeText, resourceValues } from '@holdfast/model';
import { ConfigurationFacts } from '@holdfast/node';
import { type ClusterState, formatUtc, unpackCluster } from '@holdfast/policy-engine';
import type {
  CopyReport,
  FenceReport,
  NodeReport,
  PreviewAnswer,
  ResourceReport,
  StatusReport,
} from '@holdfast/protocol';
import { nodeHealth, shownAttributes, shownFailures } from '@holdfast/simulate';
import { type Cluster, nodeNumber } from '../cluster.ts';
import { nodeFlags, shownAttributes as ownAttributes } from '../node-view.ts';
import { timeText } from '../time-text.ts';
import { type WrittenCluster, writtenCluster } from '../written-cluster.ts';
import { bansIn, histories, type ShownHistory, taskText } from './crm-mon-details.ts';
import type { ChosenSections } from './crm-mon-sections.ts';
import { instanceCount } from './crm-mon-text.ts';

/** A leader that does not answer by then is on its way out. Milliseconds. */
const PATIENCE_MS = 1000;

/**
 * Parts of the monitor's document, in the order of its schema. Agents ask for it in monitors: while nobody leads it has
 * all that this member knows, and no histories, failures, tickets and bans.
 */
export async function monitorXml(
  cluster: Cluster,
  status: StatusReport,
  sections: ChosenSections,
): Promise<XmlOutput[]> {
  const state = await stateNow(cluster);
  const events = [...status.fencing.pending, ...status.fencing.history];
  const part = (isShown: boolean, name: string, children: () => readonly XmlOutput[]): XmlOutput[] =>
    isShown ? [element(name, {}, children())] : [];
  const optional = (isShown: boolean, name: string, children: () => readonly XmlOutput[]): XmlOutput[] =>
    part(isShown, name, children).filter((each) => each.children.length > 0);
  const told = (isShown: boolean, name: string, children: (known: ClusterState) => readonly XmlOutput[]) =>
    state ? optional(isShown, name, () => children(state)) : [];
  const members = status.nodes.filter(({ witness }) => !witness);
  return [
    ...optional(true, 'summary', () => summary(status, { cluster, sections, state })),
    ...part(sections.has('nodes'), 'nodes', () =>
      members.map((node) => nodeXml(node, { status, cluster, state })),
    ),
    ...part(sections.has('resources'), 'resources', () => resourcesXml(status.resources, cluster, 0)),
    ...part(sections.has('attributes'), 'node_attributes', () =>
      members
        .map(({ name }) => attributesXml(name, cluster, state))
        .filter((each) => each.children.length > 0),
    ),
    ...told(sections.has('operations', 'failcounts'), 'node_history', historyXml),
    ...told(sections.has('failures'), 'failures', failuresXml),
    ...optional(sections.has('fencing-failed', 'fencing-pending', 'fencing-succeeded'), 'fence_history', () =>
      events.map(fenceXml),
    ),
    ...told(sections.has('tickets'), 'tickets', ticketsXml),
    ...told(sections.has('bans'), 'bans', (known) => bansXml(known, sections.banPrefix)),
  ];
}

async function stateNow(cluster: Cluster): Promise<ClusterState | undefined> {
  const stop = new AbortController();
  const late = setTimeout(PATIENCE_MS, undefined, { signal: stop.signal }).catch(() => undefined);
  const answer = await Promise.race([cluster.request({ kind: 'preview' }), late]);
  stop.abort();
  return answer?.ok ? unpackCluster((answer.value as PreviewAnswer).now) : undefined;
}

function historyXml(state: ClusterState): XmlOutput[] {
  return histories(state).map(({ node, resources }) =>
    element('node', { name: node }, resources.map(resourceHistoryXml)),
  );
}

function resourceHistoryXml({
  resource,
  failCount,
  lastFailureSeconds,
  operations,
}: ShownHistory): XmlOutput {
  const { configured, removed, migrationThreshold } = resource;
  const failed = {
    ...(failCount > 0 ? { 'fail-count': formatScore(failCount) } : {}),
    ...(lastFailureSeconds > 0 ? { 'last-failure': timeText(lastFailureSeconds) } : {}),
  };
  const about = { id: configured.id, orphan: removed, 'migration-threshold': migrationThreshold, ...failed };
  return element('resource_history', about, operations.map(operationXml));
}

function operationXml(record: OperationRecord): XmlOutput {
  const { callId, rcCode, intervalMs, lastRcChange, execTimeMs = 0, queueTimeMs = 0 } = record;
  return element('operation_history', {
    call: callId,
    task: taskText(record),
    rc: rcCode,
    rc_text: ocfCodeText(rcCode) ?? 'unknown',
    interval: intervalMs > 0 ? `${intervalMs}ms` : undefined,
    'last-rc-change': lastRcChange === undefined ? undefined : timeText(lastRcChange),
    'exec-time': `${execTimeMs}ms`,
    'queue-time': `${queueTimeMs}ms`,
  });
}

function failuresXml(state: ClusterState): XmlOutput[] {
  return shownFailures(state).map(({ record, node, exitText, statusText }) => {
    const { operationKey, id, exitReason, rcCode, callId, lastRcChange } = record;
    const timed = {
      'last-rc-change': formatUtc(lastRcChange ?? 0),
      queued: record.queueTimeMs ?? 0,
      exec: record.execTimeMs ?? 0,
      interval: record.intervalMs,
      task: record.operation,
    };
    return element('failure', {
      ...(operationKey === '' ? { id } : { op_key: operationKey }),
      node: node.name,
      exitstatus: exitText,
      exitreason: exitReason || 'none',
      exitcode: rcCode,
      call: callId,
      status: statusText,
      ...(lastRcChange === undefined ? {} : timed),
    });
  });
}

/** A fencing as the reference's elements tell it. */
export function fenceXml({ action, target, state, requestedBy, atMs }: FenceReport): XmlOutput {
  const word = state === 'done' ? 'success' : state;
  const completed = state === 'pending' ? {} : { completed: new Date(atMs).toISOString() };
  const about = { action, target, client: 'holdfast', origin: requestedBy };
  return element('fence_event', { status: word, 'extended-status': word, ...about, ...completed });
}

function ticketsXml({ input }: ClusterState): XmlOutput[] {
  return input.status.tickets.map(({ id, granted, standby, lastGranted }) =>
    element('ticket', {
      id,
      status: isTrue(granted) ? 'granted' : 'revoked',
      standby: isTrue(standby),
      'last-granted': lastGranted === undefined ? undefined : timeText(lastGranted),
    }),
  );
}

function bansXml(state: ClusterState, prefix: string): XmlOutput[] {
  return bansIn(state, prefix).map(({ id, resource, node, weight, isForPromoted }) => {
    const only = { 'promoted-only': isForPromoted, master_only: isForPromoted };
    return element('ban', { id, resource, node, weight, ...only });
  });
}

function element(
  name: string,
  attributes: Readonly<Record<string, string | number | boolean | undefined>>,
  children: readonly XmlOutput[] = [],
): XmlOutput {
  const texts = Object.entries(attributes).map(([key, value]) => [
    key,
    value === undefined ? value : String(value),
  ]);
  return { name, attributes: Object.fromEntries(texts), children };
}

function summary(
  status: StatusReport,
  {
    cluster,
    sections,
    state,
  }: { cluster: Cluster; sections: ChosenSections; state: ClusterState | undefined },
): XmlOutput[] {
  const { leader, quorate, nodes, resources } = status;
  const written = writtenCluster(cluster);
  const dc = written
    ? writtenDc(written)
    : leader !== null && dcXml(leader, nodeNumber(cluster, leader), quorate);
  const counts = {
    number: instanceCount(status, state),
    disabled: resources.filter(({ disabled }) => disabled).length,
    blocked: resources.filter(({ blocked }) => blocked).length,
  };
  // The schema demands all of it.
  const change = cluster.lastChange?.() ?? { time: '', user: '', client: '', origin: '' };
  return [
    ...(sections.has('stack') ? [element('stack', { type: written?.stack ?? 'holdfast' })] : []),
    ...(sections.has('dc') || dc === false
      ? [element('current_dc', { present: dc !== false, ...(dc || {}) })]
      : []),
    ...(sections.has('times')
      ? [
          element('last_update', { time: timeText(Math.floor(Date.now() / 1000)) }),
          element('last_change', { ...change }),
        ]
      : []),
    ...(sections.has('counts')
      ? [element('nodes_configured', { number: nodes.length }), element('resources_configured', counts)]
      : []),
    ...(sections.has('options', 'maint-mode') ? [element('cluster_options', optionsOf(cluster))] : []),
  ];
}

/** Programs that watch clusters read from these that fencing is on. */
function optionsOf(cluster: Cluster) {
  const facts = new ConfigurationFacts(cluster.configuration().configuration);
  return {
    'stonith-enabled': facts.value('fencing-enabled'),
    'symmetric-cluster': facts.value('symmetric-cluster'),
    'no-quorum-policy': facts.option('no-quorum-policy') ?? 'stop',
    'maintenance-mode': facts.value('maintenance-mode'),
    'stop-all-resources': facts.value('stop-all-resources'),
    'stonith-timeout-ms': facts.value('fencing-timeout'),
    'priority-fencing-delay-ms': facts.value('priority-fencing-delay'),
  };
}

function dcXml(name: string, id: string, with_quorum: boolean) {
  return { version: 'holdfast', name, id, with_quorum };
}

function writtenDc({ dc, quorate }: WrittenCluster) {
  return dc !== undefined && { ...dc, with_quorum: quorate, mixed_version: false };
}

interface Known {
  readonly status: StatusReport;
  readonly cluster: Cluster;
  /** Undefined while nobody leads. */
  readonly state: ClusterState | undefined;
}

function nodeXml(node: NodeReport, { status, cluster, state }: Known): XmlOutput {
  const { name } = node;
  const written = writtenCluster(cluster);
  const { unclean, shutdown, expected_up, ...flags } = nodeFlags(node);
  const known = state?.nodesByName.get(name);
  const health =
    state && known && state.options.healthStrategy !== 'none' ? nodeHealth(known, state.options) : 'green';
  return element('node', {
    name,
    id: nodeNumber(cluster, name),
    ...flags,
    unclean,
    health,
    ...(written ? { feature_set: cluster.attributesOf(name)['#feature-set'] ?? '<3.15.1' } : {}),
    shutdown,
    expected_up,
    is_dc: name === (written ? written.dc?.name : status.leader),
    resources_running: status.resources.filter(({ nodes }) => nodes.includes(name)).length,
    type: 'member',
  });
}

/** Elements of resources, in those of what they are in. @param depth containers around them that are left out */
export function resourcesXml(
  resources: readonly ResourceReport[],
  cluster: Cluster,
  depth: number,
): XmlOutput[] {
  const containers = new Map<string, ResourceReport[]>();
  for (const each of resources) {
    const key = each.parents[depth] ?? ` ${each.id}`;
    containers.set(key, [...(containers.get(key) ?? []), each]);
  }
  return [...containers].flatMap(([id, inside]) => {
    if (id.startsWith(' ')) return inside.flatMap((each) => resourceXml(each, cluster));
    const children = resourcesXml(inside, cluster, depth + 1);
    return [containerXml(id, inside, { cluster, children })];
  });
}

function containerXml(
  id: string,
  inside: readonly ResourceReport[],
  { cluster, children }: { cluster: Cluster; children: readonly XmlOutput[] },
): XmlOutput {
  const { configuration } = cluster.configuration();
  const clone = configuration.resources.find((each) => each.id === id && each.kind === 'clone');
  const managed = inside.every((each) => each.managed);
  const disabled = inside.every((each) => each.disabled);
  if (!clone) return element('group', { id, number_resources: inside.length, managed, disabled }, children);
  const promotable =
    isTrue(resourceValues(configuration, 'meta')(id, 'promotable')) ||
    inside.some(({ copies = [] }) => copies.some(({ role }) => role === 'Promoted' || role === 'Unpromoted'));
  const failed = inside.some((each) => each.failed);
  const state = { multi_state: promotable, unique: false, managed, disabled, failed, failure_ignored: false };
  return element('clone', { id, ...state }, children);
}

function resourceXml(report: ResourceReport, cluster: Cluster): XmlOutput[] {
  const { id, agent, copies = [], managed, blocked, failed, disabled } = report;
  const wanted = resourceValues(cluster.configuration().configuration, 'meta')(id, 'target-role');
  const base = { id, resource_agent: agent, target_role: disabled ? 'Stopped' : wanted };
  if (copies.length === 0) {
    const state = { active: false, orphaned: false, blocked, managed, failed, failure_ignored: false };
    return [element('resource', { ...withRole(base, 'Stopped'), ...state, nodes_running_on: 0 })];
  }
  return copies.map((copy) => copyXml(base, copy, cluster));
}

interface ResourceBase {
  readonly id: string;
  readonly resource_agent: string;
  readonly target_role: string | undefined;
}

/** In the reference's order, which scripts rely on. */
function withRole({ target_role, ...base }: ResourceBase, role: string) {
  return { ...base, role, target_role };
}

function copyXml(base: ResourceBase, copy: CopyReport, cluster: Cluster): XmlOutput {
  const { node, role, failed, removed = false, blocked = false, unmanaged = false } = copy;
  const active = role !== 'Stopped';
  const state = { active, orphaned: removed, blocked, managed: !unmanaged, failed, failure_ignored: false };
  const place = element('node', { name: node, id: nodeNumber(cluster, node), cached: true });
  return element('resource', { ...withRole(base, role), ...state, nodes_running_on: 1 }, [place]);
}

/** Attributes of a node: its own are known here at once, the leader tells the others, and what is expected. */
function attributesXml(name: string, cluster: Cluster, state: ClusterState | undefined): XmlOutput {
  const told = state ? (shownAttributes(state).find(({ node }) => node.name === name)?.attributes ?? []) : [];
  const values = new Map(told.map((each) => [each.name, each.value]));
  for (const [attribute, value] of ownAttributes(cluster, name)) values.set(attribute, value);
  const children = [...values].map(([attribute, value]) => {
    const expected = told.find((each) => each.name === attribute)?.expected;
    return element('attribute', { name: attribute, value, expected });
  });
  return element('node', { name }, children);
}
