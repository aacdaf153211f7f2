import { type XmlOutput, xml } from '@holdfast/formats';
import { type ClusterInformation, ConfigurationFacts, isTrue } from '@holdfast/model';
import type { ClusterState, NodeInstance } from '@holdfast/policy-engine';
import type { FenceReport, PreviewAnswer, StatusReport } from '@holdfast/protocol';
import { statusXml } from '@holdfast/what-if';
import { type CibFileSummary, cibFileSummary } from '../cib-file-summary.ts';
import { type Cluster, nodeNumber } from '../cluster.ts';
import { isCutOff, lastKnown, withUnreported } from '../last-known-state.ts';
import { LEADER_TIMEOUT_MS, responseWithin } from '../leader-wait.ts';
import { nodeFlags, shownAttributes, shownState, statusContext } from '../node-view.ts';
import { timeText } from '../time-text.ts';
import { bansIn, instanceCount } from './crm-mon-details.ts';
import type { ChosenSections } from './crm-mon-sections.ts';

/**
 * Returns the sections of `crm_mon`'s XML in schema order. Agents call this in their monitors, so without a leader it
 * returns the local state, which has no histories, failures, tickets or bans.
 */
export async function monitorXml(
  cluster: Cluster,
  status: StatusReport,
  sections: ChosenSections,
): Promise<XmlOutput[]> {
  const now = isCutOff(cluster, status) ? undefined : await leaderInformation(cluster, status);
  // Without a leader, every node counts as online, so that instances on unreachable nodes are still listed.
  const state = shownState(now ?? lastKnown(cluster, status, () => true), status);
  // Prefer the local attribute values, which may be newer than the leader's.
  for (const node of state.nodes)
    for (const [name, value] of shownAttributes(cluster, node.name)) node.attributes.set(name, value);
  const events = [...status.fencing.pending, ...status.fencing.history];
  const section = (isShown: boolean, name: string, children: readonly XmlOutput[]): XmlOutput[] =>
    isShown && children.length > 0 ? [xml(name, {}, children)] : [];
  const overrideNode = ({ name }: NodeInstance) => {
    const report = status.nodes.find((each) => each.name === name);
    return { ...(report && nodeFlags(report)), feature_set: undefined, is_dc: name === status.leader };
  };
  return [
    ...section(true, 'summary', summary(status, { cluster, sections, state })),
    ...statusXml(statusContext(cluster, state), {
      nodes: sections.has('nodes'),
      resources: sections.has('resources'),
      attributes: sections.has('attributes'),
      history: now && sections.has('operations', 'failcounts') ? 'operations' : undefined,
      failures: now !== undefined && sections.has('failures'),
      // In a live cluster, take node states from the status, which is more recent than the policy engine's input.
      ...(cluster.fileHeader?.() ? {} : { overrideNode }),
    }),
    ...section(
      sections.has('fencing-failed', 'fencing-pending', 'fencing-succeeded'),
      'fence_history',
      events.map(fenceXml),
    ),
    ...section(sections.has('tickets'), 'tickets', ticketsXml(state)),
    ...section(now !== undefined && sections.has('bans'), 'bans', bansXml(state, sections.banPrefix)),
  ];
}

async function leaderInformation(
  cluster: Cluster,
  status: StatusReport,
): Promise<ClusterInformation | undefined> {
  const answer = await responseWithin(cluster, { kind: 'preview' }, LEADER_TIMEOUT_MS);
  return answer?.ok ? withUnreported(answer.value as PreviewAnswer, status) : undefined;
}

/** Formats a fencing event as Pacemaker's XML element. */
export function fenceXml({ action, target, state, requestedBy, atMs }: FenceReport): XmlOutput {
  const word = state === 'done' ? 'success' : state;
  const completed = state === 'pending' ? {} : { completed: new Date(atMs).toISOString() };
  const about = { action, target, client: 'holdfast', origin: requestedBy };
  return xml('fence_event', { status: word, 'extended-status': word, ...about, ...completed });
}

function ticketsXml({ input }: ClusterState): XmlOutput[] {
  return input.status.tickets.map(({ id, granted, standby, lastGranted }) =>
    xml('ticket', {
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
    return xml('ban', { id, resource, node, weight, ...only });
  });
}

function summary(
  status: StatusReport,
  { cluster, sections, state }: { cluster: Cluster; sections: ChosenSections; state: ClusterState },
): XmlOutput[] {
  const { leader, quorate, nodes, resources } = status;
  const written = cibFileSummary(cluster);
  const dc = written
    ? writtenDc(written)
    : leader !== null && dcXml(leader, nodeNumber(cluster, leader), quorate);
  const counts = {
    number: instanceCount(state),
    disabled: resources.filter(({ disabled }) => disabled).length,
    blocked: resources.filter(({ blocked }) => blocked).length,
  };
  // The schema requires all four attributes, so they are empty if the last change is unknown.
  const change = cluster.lastChange?.() ?? { time: '', user: '', client: '', origin: '' };
  return [
    ...(sections.has('stack') ? [xml('stack', { type: written?.stack ?? 'holdfast' })] : []),
    ...(sections.has('dc') || dc === false
      ? [xml('current_dc', { present: dc !== false, ...(dc || {}) })]
      : []),
    ...(sections.has('times')
      ? [
          xml('last_update', { time: timeText(Math.floor(Date.now() / 1000)) }),
          xml('last_change', { ...change }),
        ]
      : []),
    ...(sections.has('counts')
      ? [xml('nodes_configured', { number: nodes.length }), xml('resources_configured', counts)]
      : []),
    ...(sections.has('options', 'maint-mode') ? [xml('cluster_options', optionsOf(cluster))] : []),
  ];
}

/** Returns the attributes of `cluster_options`, from which monitoring tools learn whether fencing is enabled. */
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

function writtenDc({ dc, quorate }: CibFileSummary) {
  return dc !== undefined && { ...dc, with_quorum: quorate, mixed_version: false };
}
