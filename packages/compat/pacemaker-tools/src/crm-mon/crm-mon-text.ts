import { ConfigurationFacts, primitivesOf, type Resource } from '@holdfast/model';
import { type ResourceInstance, unpackCluster } from '@holdfast/policy-engine';
import type { LastChange, StatusReport } from '@holdfast/protocol';
import {
  attributeLines,
  briefLines,
  failedOperationLines,
  featureSet,
  formatLines,
  formatSection,
  historyLines,
  MAINTENANCE_NOTICE,
  nodeLine,
  nodeListLines,
  resourceLines,
  resourceLinesOn,
  type StatusContext,
  type StatusLine,
  statusLine,
} from '@holdfast/what-if';
import { type CibFileSummary, cibFileSummary } from '../cib-file-summary.ts';
import type { Cluster } from '../cluster.ts';
import { currentInformation } from '../last-known-state.ts';
import { shownState, statusContext } from '../node-view.ts';
import { timeText } from '../time-text.ts';
import { banLines, failureLines, fenceLines, instanceCount, ticketLines } from './crm-mon-details.ts';
import {
  type HtmlOptions,
  nodeSpans,
  type PageLine,
  type Span,
  spanLine,
  statusHtml,
} from './crm-mon-html.ts';
import type { ChosenSections } from './crm-mon-sections.ts';

export interface TextView {
  readonly sections: ChosenSections;
  /** Whether stopped resources are shown too. */
  readonly inactive: boolean;
  /** Whether active resources are grouped by node. */
  readonly byNode: boolean;
  /** Whether resources are counted per agent instead of listed. */
  readonly brief: boolean;
  /** Whether operations are shown with timing and results. */
  readonly timed: boolean;
  /** Whether to show node ids, each clone instance, and the full record of each failure. */
  readonly detailed: boolean;
  /** Writes HTML instead of text. */
  readonly page?: HtmlOptions | undefined;
  /** If set, only these nodes are shown. `resources` filters likewise. */
  readonly nodes?: readonly string[] | undefined;
  readonly resources?: readonly string[] | undefined;
}

/** Formats the cluster status as `crm_mon`'s text output. @throws CommandFailure */
export async function statusText(cluster: Cluster, status: StatusReport, view: TextView): Promise<string> {
  const { sections, resources, nodes } = view;
  const state = shownState(await currentInformation(cluster, status), status);
  const instances = instanceCount(state);
  // The state is private to this call, so it can be filtered in place.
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
  const context = {
    ...statusContext(cluster, state),
    ...(view.detailed ? { listsInstances: true } : { nodeId: undefined }),
  };
  if (sections.pcsList) return pcsList(context, view);
  const events = [...status.fencing.pending, ...status.fencing.history];
  const section = (isShown: boolean, title: string, lines: () => readonly StatusLine[]): StatusLine[] => {
    const shown = isShown ? lines() : [];
    return shown.length === 0 ? [] : [statusLine(`${title}:`, shown)];
  };
  const summary = section(true, 'Cluster Summary', () => summaryLines(cluster, status, sections, instances));
  const others = [
    ...(view.byNode && sections.has('resources')
      ? [statusLine('Node List:', nodeLines(context, cluster, view))]
      : section(sections.has('nodes'), 'Node List', () => nodeLines(context, cluster, view))),
    ...(sections.has('resources') ? resourceSection(context, view) : []),
    ...section(sections.has('attributes'), 'Node Attributes', () => attributeLines(context)),
    ...(sections.has('operations')
      ? section(true, 'Operations', () => historyLines(context, view.timed ? 'timing' : 'operations'))
      : section(sections.has('failcounts'), 'Migration Summary', () => historyLines(context, 'failcounts'))),
    ...section(sections.has('failures'), 'Failed Resource Actions', () =>
      view.detailed ? failedOperationLines(state) : failureLines(state),
    ),
    ...section(sections.has('fencing-failed'), 'Failed Fencing Actions', () => fenceLines(events, 'failed')),
    ...section(sections.has('tickets'), 'Tickets', () => ticketLines(state)),
    ...section(sections.has('bans'), 'Negative Location Constraints', () =>
      banLines(state, sections.banPrefix),
    ),
    ...section(sections.has('fencing-succeeded'), 'Fencing History', () => fenceLines(events, 'done')),
    ...section(sections.has('fencing-pending'), 'Pending Fencing Actions', () =>
      fenceLines(events, 'pending'),
    ),
  ];
  // HTML output omits the maintenance notice, because each resource is shown as unmanaged.
  if (view.page) return statusHtml([...summary, ...others], view.page);
  const notice = sections.has('maint-mode') && state.options.maintenanceMode ? [MAINTENANCE_NOTICE] : [];
  return [...summary.map(formatSection), ...notice, ...others.map(formatSection)].join('\n');
}

function keepOnly<T>(list: T[], isWanted: (each: T) => boolean): void {
  list.splice(0, list.length, ...list.filter(isWanted));
}

/** Whether the resource is stopped or runs on one of the nodes. Removes the children for which that is false. */
function isOn(resource: ResourceInstance, nodes: readonly string[]): boolean {
  const { isPrimitive, runningOn, children } = resource;
  if (isPrimitive) return runningOn.length === 0 || runningOn.some(({ name }) => nodes.includes(name));
  keepOnly(children, (each) => isOn(each, nodes));
  return children.length > 0;
}

function isNamed(resource: Resource, ids: readonly string[]): boolean {
  return [resource, ...primitivesOf(resource)].some(({ id }) => ids.includes(id));
}

function nodeLines(context: StatusContext, cluster: Cluster, view: TextView): PageLine[] {
  const byNode = view.byNode && view.sections.has('resources');
  if (!byNode && !view.detailed && !view.page) return nodeListLines(context);
  return context.state.nodes.flatMap((node) => {
    const features = view.detailed && cluster.fileHeader?.() ? featureSet(node) : undefined;
    const suffix = features === undefined ? '' : `, feature set ${features}`;
    const text = nodeLine(node, context).text + suffix;
    const spans = nodeSpans(node, context, suffix);
    if (!byNode) return [{ text, node, spans, children: [] }];
    const running = resourceLinesOn(node, context);
    if (view.brief && running.length === 0) return [];
    const resources = statusLine('Resources:', view.brief ? briefLines(running, false) : running);
    return [{ text: `${text}:`, node, spans, children: [resources] }];
  });
}

function resourceSection(context: StatusContext, { inactive, byNode, brief }: TextView): StatusLine[] {
  if (byNode && !inactive) return [];
  const [title, which, empty] = byNode
    ? (['Inactive Resources:', 'inactive', 'No inactive resources'] as const)
    : inactive
      ? (['Full List of Resources:', 'all', 'No resources'] as const)
      : (['Active Resources:', 'active', 'No active resources'] as const);
  const lines = resourceLines(context, which);
  if (lines.length === 0) return [statusLine(title, [statusLine(empty)])];
  return [statusLine(title, brief && !byNode ? briefLines(lines, inactive) : lines)];
}

/** Prints the resources as `pcs` lists them: without a title, and nothing if there are none. */
function pcsList(context: StatusContext, { inactive, sections: { pcsList: kind } }: TextView): string {
  return formatLines(
    resourceLines(context, inactive ? 'all' : 'active'),
    ({ resource }) => kind === 'any' || (resource?.standard === 'stonith') === (kind === 'stonith'),
  );
}

function summaryLines(
  cluster: Cluster,
  status: StatusReport,
  sections: ChosenSections,
  instances: number,
): PageLine[] {
  const { leader, quorate, nodes, resources } = status;
  const disabled = resources.filter((each) => each.disabled).length;
  const written = cibFileSummary(cluster);
  const change = cluster.lastChange?.() ?? (written && { time: '', user: '', client: '', origin: '' });
  // A missing DC is shown even if its section is excluded, so that it cannot be overlooked.
  const isLost = written ? written.dc === undefined : leader === null;
  const lines: PageLine[] = [];
  const fact = (name: string, ...value: Span[]) => spanLine([`${name}: `, 'bold'], ...value);
  if (sections.has('stack')) lines.push(fact('Stack', [written?.stack ?? 'holdfast']));
  if (sections.has('dc') || isLost)
    lines.push(fact('Current DC', ...leaderSpans(written ?? { dc: leader, quorate })));
  if (isLost && !written)
    lines.push(spanLine([`No leader: showing the last state known to ${cluster.self}`]));
  if (sections.has('times')) lines.push(fact('Last updated', [timeText(Math.floor(Date.now() / 1000))]));
  if (sections.has('times') && change) {
    const time = `${change.time}${authorOf(change)}`;
    // The text output has an extra space, which aligns this time with that of "Last updated".
    lines.push({ ...fact('Last change', [time]), text: `Last change:  ${time}` });
  }
  if (sections.has('counts')) {
    const total = `${counted(instances, 'resource instance')} configured`;
    lines.push(spanLine([`${counted(nodes.length, 'node')} configured`]));
    lines.push(
      disabled > 0 ? spanLine([`${total} (${disabled} `], ['DISABLED', 'bold'], [')']) : spanLine([total]),
    );
  }
  if (sections.has('options')) for (const text of optionLines(cluster)) lines.push(spanLine([text]));
  return lines;
}

function leaderSpans({
  dc,
  quorate,
}: Pick<CibFileSummary, 'quorate'> & { readonly dc?: CibFileSummary['dc'] | string | null }): Span[] {
  if (!dc) return [['NONE', 'warning']];
  const name = typeof dc === 'string' ? dc : `${dc.name} (version ${dc.version})`;
  return [[`${name} -`], [' partition'], quorate ? [' with'] : [' WITHOUT', 'warning'], [' quorum']];
}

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
  const policy = facts.value('no-quorum-policy') ?? 'stop';
  return [
    `STONITH of failed nodes ${facts.value('fencing-enabled') ? 'enabled' : 'disabled'}`,
    `Cluster is ${facts.value('symmetric-cluster') ? 'symmetric' : 'asymmetric'}`,
    `No quorum policy: ${QUORUM_POLICIES[policy] ?? policy}`,
  ];
}

/** Formats the one-line status for monitoring systems (`--simple-status`). */
export async function shortText(cluster: Cluster, status: StatusReport): Promise<string> {
  const { leader, nodes, votes } = status;
  const offline = nodes.filter(({ state }) => state !== 'online').map(({ name }) => `offline node: ${name}`);
  const problems = [
    ...(leader === null ? ['No DC'] : []),
    ...(offline.length > 0 ? [offline.join(' ')] : []),
    // ACLs may hide the node that is offline.
    ...(offline.length === 0 && cluster.isFiltered?.() && votes.present < votes.total
      ? ['offline node']
      : []),
  ];
  if (problems.length > 0) return `CLUSTER WARN: ${problems.join(', ')}\n`;
  const state = unpackCluster(await currentInformation(cluster, status));
  const standby = nodes.filter((node) => node.standby).length;
  const maintenance = nodes.filter((node) => node.maintenance && !node.standby).length;
  const parts = [
    `${counted(nodes.length - standby - maintenance, 'node')} online`,
    ...(standby > 0 ? [counted(standby, 'standby node')] : []),
    ...(maintenance > 0 ? [counted(maintenance, 'maintenance node')] : []),
    `${counted(instanceCount(state), 'resource instance')} configured`,
  ];
  return `CLUSTER OK: ${parts.join(', ')}\n`;
}

function counted(count: number, what: string): string {
  return `${count} ${what}${count === 1 ? '' : 's'}`;
}
