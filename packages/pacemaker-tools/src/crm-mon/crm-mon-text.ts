import { primitivesOf, type Resource } from '@holdfast/model';
import { ConfigurationFacts } from '@holdfast/node';
import {
  type ClusterState,
  type NodeInstance,
  type ResourceInstance,
  unpackCluster,
} from '@holdfast/policy-engine';
import type { CopyReport, StatusReport } from '@holdfast/protocol';
import {
  formatClusterStatus,
  formatFailedOperations,
  formatNodeAttributes,
  formatRestrictions,
} from '@holdfast/simulate';
import type { Cluster, LastChange } from '../cluster.ts';
import { informationNow } from '../last-known.ts';
import { timeText } from '../time-text.ts';
import { type WrittenCluster, writtenCluster } from '../written-cluster.ts';
import { briefly } from './crm-mon-brief.ts';
import {
  banLines,
  failCountLines,
  failureLines,
  fenceLines,
  operationLines,
  ticketLines,
} from './crm-mon-details.ts';
import { activeOnly, stoppedOnly } from './crm-mon-lists.ts';
import { detailedNode, nodeText, withNumbers } from './crm-mon-numbers.ts';
import type { ChosenSections } from './crm-mon-sections.ts';

/** Choices that people make about the text. */
export interface TextView {
  readonly sections: ChosenSections;
  /** Also what is stopped. */
  readonly inactive: boolean;
  /** True where resources that run are listed with their node. */
  readonly byNode: boolean;
  /** Resources of an agent are counted. */
  readonly brief: boolean;
  /** True where operations have their times and results. */
  readonly timed: boolean;
  /** Nodes have their numbers, each copy of a clone a line, and failures all that is on record. */
  readonly detailed: boolean;
  /** Every node has a line, as on a page. */
  readonly eachNode: boolean;
  /** The only nodes or resources that are asked about. */
  readonly nodes?: readonly string[] | undefined;
  readonly resources?: readonly string[] | undefined;
}

/** The cluster as the reference's monitor prints it for people. @throws CommandFailure */
export async function statusText(cluster: Cluster, status: StatusReport, view: TextView): Promise<string> {
  const { sections, resources, nodes } = view;
  const state = unpackCluster(await informationNow(cluster, status));
  const instances = instanceCount(status, state);
  // Made for this text alone, so what is not asked about can be taken out.
  if (nodes !== undefined) {
    keepOnly(state.nodes, ({ name }) => nodes.includes(name));
    keepOnly(state.resources, (each) => isOn(each, nodes));
    keepOnly(state.failedOperations, (each) => nodes.includes(each.node.name));
  }
  if (resources !== undefined) {
    keepOnly(state.resources, ({ configured }) => isNamed(configured, resources));
    const ids = new Set(
      state.resources.flatMap(({ configured }) => primitivesOf(configured).map(({ id }) => id)),
    );
    keepOnly(state.failedOperations, (each) => ids.has(each.resource.configured.id));
  }
  const events = [...status.fencing.pending, ...status.fencing.history];
  const section = (isShown: boolean, title: string, lines: () => readonly string[]): string => {
    const shown = isShown ? lines() : [];
    return shown.length === 0 ? '' : [`${title}:`, ...shown].join('\n');
  };
  const blocks = [
    summaryText(cluster, status, sections, instances),
    sections.has('maint-mode') ? formatRestrictions(state).replace(/^\n/, '') : '',
    ...placesText(state, cluster, { status, view }),
    sections.has('attributes') ? outdented(formatNodeAttributes(state).replace(/^\n/, '')) : '',
    section(sections.has('operations'), 'Operations', () => operationLines(state, view.timed)),
    section(sections.has('failcounts') && !sections.has('operations'), 'Migration Summary', () =>
      failCountLines(state),
    ),
    section(sections.has('failures'), 'Failed Resource Actions', () =>
      view.detailed ? formatFailedOperations(state).map((each) => `  ${each}`) : failureLines(state),
    ),
    section(sections.has('fencing-failed'), 'Failed Fencing Actions', () => fenceLines(events, 'failed')),
    section(sections.has('tickets'), 'Tickets', () => ticketLines(state)),
    section(sections.has('bans'), 'Negative Location Constraints', () => banLines(state, sections.banPrefix)),
    section(sections.has('fencing-succeeded'), 'Fencing History', () => fenceLines(events, 'done')),
    section(sections.has('fencing-pending'), 'Pending Fencing Actions', () => fenceLines(events, 'pending')),
  ];
  const shown = blocks.map((each) => each.replace(/\n+$/, '')).filter((each) => each !== '');
  const text = shown.length === 0 ? '' : `${shown.join('\n\n')}\n`;
  return view.detailed ? withNumbers(text, cluster) : text;
}

function keepOnly<T>(list: T[], isWanted: (each: T) => boolean): void {
  list.splice(0, list.length, ...list.filter(isWanted));
}

/** True if it runs on the node, or nowhere; of a clone or a group only such parts stay. */
function isOn(resource: ResourceInstance, nodes: readonly string[]): boolean {
  const { isPrimitive, runningOn, children } = resource;
  if (isPrimitive) return runningOn.length === 0 || runningOn.some(({ name }) => nodes.includes(name));
  keepOnly(children, (each) => isOn(each, nodes));
  return children.length > 0;
}

function isNamed(resource: Resource, ids: readonly string[]): boolean {
  return [resource, ...primitivesOf(resource)].some(({ id }) => ids.includes(id));
}

/** The nodes, and what runs where. */
function placesText(
  state: ClusterState,
  cluster: Cluster,
  { status, view }: { readonly status: StatusReport; readonly view: TextView },
): string[] {
  const { sections, inactive, byNode, detailed, eachNode } = view;
  const { options } = state;
  const [short = '', resources = ''] = formatClusterStatus(state, '', { copies: detailed }).split('\n\n');
  const lineOf = (node: NodeInstance) =>
    detailed ? detailedNode(node, options, cluster) : nodeText(node, options);
  const nodes =
    detailed || eachNode
      ? ['Node List:', ...state.nodes.map((node) => `  * ${lineOf(node)}`)].join('\n')
      : outdented(short.replace(/^:\n/, ''));
  const nodeList = sections.has('nodes') && state.nodes.length > 0 ? nodes : '';
  if (!sections.has('resources')) return [nodeList];
  const counted = (text: string, hasTotals: boolean) => (view.brief ? briefly(text, hasTotals) : text);
  if (byNode) {
    const stopped = inactive ? stoppedOnly(outdented(resources)) : '';
    return [counted(nodesWithResources(state, cluster, { status, view }), false), stopped];
  }
  const whole = outdented(resources).trimEnd();
  const all = whole.includes('\n') ? whole : `${whole}\n  * No resources`;
  const list = inactive ? all : activeOnly(whole, detailed);
  return [nodeList, counted(list, inactive)];
}

/** Instances of clones count one by one, also those that do not run, as far as the state is known. */
export function instanceCount({ resources }: StatusReport, state: ClusterState | undefined): number {
  if (state) return state.allResources.filter(({ isPrimitive }) => isPrimitive).length;
  return resources.reduce((sum, { copies = [] }) => sum + Math.max(1, copies.length), 0);
}

function summaryText(
  cluster: Cluster,
  status: StatusReport,
  sections: ChosenSections,
  instances: number,
): string {
  const { leader, quorate, nodes, resources } = status;
  const disabled = resources.filter((each) => each.disabled).length;
  const written = writtenCluster(cluster);
  const change = cluster.lastChange?.() ?? (written && { time: '', user: '', client: '', origin: '' });
  // Nobody leaves that out by accident.
  const isLost = written ? written.dc === undefined : leader === null;
  const lines = [
    ...(sections.has('stack') ? [`Stack: ${written?.stack ?? 'holdfast'}`] : []),
    ...(sections.has('dc') || isLost
      ? [`Current DC: ${leaderText(written ?? { dc: leader, quorate })}`]
      : []),
    ...(isLost && !written ? [`Nobody leads: this is what ${cluster.self} knows by itself`] : []),
    ...(sections.has('times') ? [`Last updated: ${timeText(Math.floor(Date.now() / 1000))}`] : []),
    ...(sections.has('times') && change ? [`Last change:  ${change.time}${authorOf(change)}`] : []),
    ...(sections.has('counts')
      ? [
          `${counted(nodes.length, 'node')} configured`,
          `${counted(instances, 'resource instance')} configured${disabled > 0 ? ` (${disabled} DISABLED)` : ''}`,
        ]
      : []),
    ...(sections.has('options') ? optionLines(cluster) : []),
  ];
  return lines.length === 0 ? '' : ['Cluster Summary:', ...lines.map((line) => `  * ${line}`)].join('\n');
}

function leaderText({
  dc,
  quorate,
}: Pick<WrittenCluster, 'quorate'> & { readonly dc?: WrittenCluster['dc'] | string | null }): string {
  if (!dc) return 'NONE';
  const name = typeof dc === 'string' ? dc : `${dc.name} (version ${dc.version})`;
  return `${name} - partition ${quorate ? 'with' : 'WITHOUT'} quorum`;
}

/** A document need not say all of it. */
function authorOf({ user, client, origin }: LastChange): string {
  const parts = { by: user, via: client, on: origin };
  return Object.entries(parts)
    .map(([word, text]) => (text === '' ? '' : ` ${word} ${text}`))
    .join('');
}

const QUORUM_POLICIES: Readonly<Record<string, string>> = {
  freeze: 'Freeze resources',
  stop: 'Stop ALL resources',
  demote: 'Demote promotable resources and stop all other resources',
  ignore: 'Ignore',
  suicide: 'Suicide',
};

function optionLines(cluster: Cluster): string[] {
  const facts = new ConfigurationFacts(cluster.configuration().configuration);
  const policy = facts.option('no-quorum-policy') ?? 'stop';
  return [
    `STONITH of failed nodes ${facts.value('fencing-enabled') ? 'enabled' : 'disabled'}`,
    `Cluster is ${facts.value('symmetric-cluster') ? 'symmetric' : 'asymmetric'}`,
    `No quorum policy: ${QUORUM_POLICIES[policy] ?? policy}`,
  ];
}

/** Sections are headings of their own here, not items of a list. */
function outdented(text: string): string {
  return text.replace(/^ {2}/gm, '').replace(/^\* /gm, '');
}

function nodesWithResources(
  state: ClusterState,
  cluster: Cluster,
  { status: { resources }, view }: { readonly status: StatusReport; readonly view: TextView },
): string {
  const { brief, detailed } = view;
  const copies = resources.flatMap((each) =>
    (each.copies ?? []).map((copy) => ({ ...copy, id: each.id, agent: each.agent })),
  );
  const lines = state.nodes.flatMap((node) => {
    const running = copies.filter((copy) => copy.node === node.name && copy.role !== 'Stopped');
    if (brief && running.length === 0) return [];
    return [
      `  * ${detailed ? detailedNode(node, state.options, cluster) : nodeText(node, state.options)}:`,
      '    * Resources:',
      ...running.map((copy) => `      * ${copy.id}\t(${copy.agent}):\t${stateOf(copy)}`),
    ];
  });
  return ['Node List:', ...lines].join('\n');
}

function stateOf({ role, failed, blocked, unmanaged }: CopyReport): string {
  const state = !failed ? ` ${role}` : role === 'Promoted' ? ' FAILED Promoted' : ' FAILED';
  const marks = [...(blocked ? ['blocked'] : []), ...(unmanaged ? ['unmanaged'] : [])];
  return marks.length === 0 ? state : `${state} (${marks.join(', ')})`;
}

/** One line for monitoring systems. */
export async function shortText(cluster: Cluster, status: StatusReport): Promise<string> {
  const { leader, nodes } = status;
  const offline = nodes.filter(({ state }) => state !== 'online').map(({ name }) => `offline node: ${name}`);
  const problems = [
    ...(leader === null ? ['No DC'] : []),
    ...(offline.length > 0 ? [offline.join(' ')] : []),
  ];
  if (problems.length > 0) return `CLUSTER WARN: ${problems.join(', ')}\n`;
  const state = unpackCluster(await informationNow(cluster, status));
  const standby = nodes.filter((node) => node.standby).length;
  const maintenance = nodes.filter((node) => node.maintenance && !node.standby).length;
  const parts = [
    `${counted(nodes.length - standby - maintenance, 'node')} online`,
    ...(standby > 0 ? [counted(standby, 'standby node')] : []),
    ...(maintenance > 0 ? [counted(maintenance, 'maintenance node')] : []),
    `${counted(instanceCount(status, state), 'resource instance')} configured`,
  ];
  return `CLUSTER OK: ${parts.join(', ')}\n`;
}

function counted(count: number, what: string): string {
  return `${count} ${what}${count === 1 ? '' : 's'}`;
}
