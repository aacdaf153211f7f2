import { type StatusReport, warningsOf } from '@holdfast/client';
import { isDrained, listed } from '@holdfast/health';
import { type ClusterInformation, resourceIdOf } from '@holdfast/model';
import {
  computeTransition,
  describeSource,
  FAILURE_SOURCES,
  type ResourceExplanation,
} from '@holdfast/policy-engine';
import { leaderlessCauses, replicasOf } from '@holdfast/protocol';
import { explainTickets } from './explain-tickets.ts';
import { explainState, isRunning, nodesOf, reportsOf } from './resource-state.ts';

/** The input for explaining a resource's placement. */
export interface PlacementQuery {
  readonly id: string;
  readonly status: StatusReport;
  /** The policy engine's current input. */
  readonly now: ClusterInformation;
}

/**
 * Explains why a resource runs where it does, why it does not run elsewhere, and what would let it start. Uses the
 * current cluster state and lists each reason once.
 */
export function explainPlacement({ id, status, now }: PlacementQuery): string[] {
  const { explanation } = computeTransition(now, { explain: true, scores: false });
  const reports = reportsOf(status, id).flatMap((each) => [each, ...replicasOf(each)]);
  const names = new Set(reports.map((each) => each.id));
  const parts = explanation.filter(
    ({ resource }) => names.has(resource) || names.has(resourceIdOf(resource)),
  );
  const here = nodesOf(status, id);
  return [
    ...stateLines(status, id),
    ...explainTickets(status, id),
    ...(here.length > 0 ? reasonsFor(parts, here) : []),
    ...reasonsAgainst(parts, here, explanation),
    ...missingInstances(status, id),
    ...missingReplicas(status, id),
    ...retries(status, id),
    ...(isRunning(status, id) ? unmonitoredWarning(status, id) : remedies(status, id, parts)),
  ];
}

/** Explains a resource on a node without a leader, where the policy engine lacks the reports of the other nodes. */
export function explainWithoutLeader(status: StatusReport, id: string): string[] {
  const reports = reportsOf(status, id);
  const here = nodesOf(status, id);
  const lastSeen = [...new Set(reports.flatMap(({ lastSeen = [] }) => lastSeen.map(({ node }) => node)))];
  return [
    isRunning(status, id) ? `${id} is running on ${listed(here, 12)}` : explainState(status, id),
    ...(lastSeen.length > 0 ? [`  last seen on ${listed(lastSeen, 12)}, where it may still be running`] : []),
    ...(reports.some(({ disabled }) => disabled) ? ['  it is configured to be stopped (target-role)'] : []),
    ...leaderlessCauses(status).map(({ text }) => `  ${text}`),
  ];
}

/** Describes the resource's state. Omits the reason if the per-node lines will give it. */
function stateLines(status: StatusReport, id: string): string[] {
  const here = nodesOf(status, id);
  if (isRunning(status, id)) return [`${id} is running on ${listed(here, 12)}`];
  const reports = reportsOf(status, id);
  const hasOwn = reports.some(({ reason, reasonParts }) => reason !== null && !reasonParts?.byNode);
  const isPending = reports.every(({ role }) => role === 'Starting' || role === 'Stopping');
  if (hasOwn || (isPending && here.length > 0)) return [explainState(status, id)];
  return [here.length > 0 ? `${id} is only partly running, on ${listed(here, 12)}` : `${id} is not running`];
}

function retries(status: StatusReport, id: string): string[] {
  return reportsOf(status, id).flatMap(({ id: resource, reasonParts }) =>
    reasonParts?.retry === undefined ? [] : [`  ${resource}: ${reasonParts.retry}`],
  );
}

/** Lists the sources of positive scores on the nodes where the resource runs. */
function reasonsFor(parts: readonly ResourceExplanation[], here: readonly string[]): string[] {
  const found = new Set<string>();
  for (const { nodes } of parts) {
    for (const { node, chosen, contributions } of nodes) {
      if (!chosen || !here.includes(node)) continue;
      for (const { source, score } of contributions) if (score > 0) found.add(describeSource(source));
    }
  }
  return [
    `  reason: ${found.size > 0 ? [...found].join('; ') : 'it is allowed to run there (no positive score applies)'}`,
  ];
}

/** Lists why the resource does not run on the other nodes, grouping nodes with identical reasons. */
function reasonsAgainst(
  parts: readonly ResourceExplanation[],
  here: readonly string[],
  all: readonly ResourceExplanation[],
): string[] {
  const byNode = new Map<string, Set<string>>();
  for (const { nodes } of parts) {
    for (const { node, whyNot } of nodes) {
      if (whyNot === undefined || here.includes(node)) continue;
      const why = whyNot === WITH_GROUP ? `${whyNot}${firstOfGroup(parts, node, all)}` : whyNot;
      byNode.set(node, (byNode.get(node) ?? new Set()).add(why));
    }
  }
  const byReason = new Map<string, string[]>();
  for (const [node, reasons] of byNode) {
    const text = [...reasons].join('; ');
    byReason.set(text, [...(byReason.get(text) ?? []), node]);
  }
  return [...byReason].map(([reason, nodes]) => `  not on ${listed(nodes)}: ${reason}`);
}

const WITH_GROUP = describeSource('#group-members');

/** Returns why a group's first member cannot run on a node. The group's constraints apply to that member. */
function firstOfGroup(
  parts: readonly ResourceExplanation[],
  node: string,
  all: readonly ResourceExplanation[],
): string {
  const [at] = parts.map((part) => all.indexOf(part));
  for (const { resource, nodes } of all.slice(0, at).reverse()) {
    const why = nodes.find((each) => each.node === node)?.whyNot;
    if (why !== WITH_GROUP) return why === undefined ? '' : ` (${resource}: ${why})`;
  }
  return '';
}

/** Lists the stopped instances of a globally unique clone that is otherwise running. */
function missingInstances(status: StatusReport, id: string): string[] {
  return reportsOf(status, id)
    .flatMap(({ missing = [] }) => missing)
    .map(
      ({ resource, reason }) => `  ${resource} is not running${reason === undefined ? '' : `: ${reason}`}`,
    );
}

/** Lists the stopped replicas of a bundle that is otherwise running. The per-node lines give the reasons. */
function missingReplicas(status: StatusReport, id: string): string[] {
  return reportsOf(status, id)
    .filter(({ nodes }) => nodes.length > 0)
    .flatMap(replicasOf)
    .filter(({ nodes }) => nodes.length === 0)
    .map((each) => `  ${each.id} is not running`);
}

/** Warns that a resource in maintenance is not monitored, so its state may be stale. */
function unmonitoredWarning(status: StatusReport, id: string): string[] {
  if (!reportsOf(status, id).some(({ maintenance }) => maintenance)) return [];
  return [
    `  not monitored in maintenance mode, so it may have stopped. To resume: ${leaveMaintenanceCommand(status, id)}`,
  ];
}

function leaveMaintenanceCommand(status: StatusReport, id: string): string {
  if (warningsOf(status).some(({ code }) => code === 'CLUSTER_MAINTENANCE'))
    return 'holdfast maintenance off';
  const here = nodesOf(status, id);
  const node = status.nodes.find(({ name, maintenance }) => maintenance && here.includes(name));
  return node ? `holdfast node maintenance ${node.name} off` : `holdfast resource maintenance ${id} off`;
}

/** Suggests a command for each obstacle that keeps the resource from running. */
function remedies(status: StatusReport, id: string, parts: readonly ResourceExplanation[]): string[] {
  const reports = reportsOf(status, id);
  const bans = new Set(
    parts.flatMap(({ nodes }) =>
      nodes.flatMap(({ contributions }) =>
        contributions.filter(({ score }) => score < 0).map(({ source }) => source),
      ),
    ),
  );
  const constraints = [...bans].filter(
    (source) => describeSource(source) === source && !source.startsWith('#'),
  );
  const manual = constraints.filter((each) => each.startsWith('cli-'));
  const others = constraints.filter((each) => !each.startsWith('cli-'));
  const lost = status.nodes.filter(({ state }) => state === 'unclean');
  const isAllStopped = warningsOf(status).some(({ code }) => code === 'ALL_RESOURCES_STOPPED');
  const failures = status.failures.filter(({ resource }) =>
    reports.some((each) => each.id === resourceIdOf(resource)),
  );
  const broken = failures.filter(({ isAgentBroken }) => isAgentBroken);
  const isBarred = [...bans].some((source) => FAILURE_SOURCES.has(source));
  const isBlocked = failures.length > 0 && reports.some(({ blocked }) => blocked);
  // The failures of a broken agent end with its repair.
  const needsCleanup = (isBarred || isBlocked) && (broken.length === 0 || broken.length < failures.length);
  const found = [
    isAllStopped ? 'holdfast configure property stop-all-resources=false' : '',
    reports.some(({ disabled }) => disabled) ? `holdfast resource start ${id}` : '',
    reports.some(({ managed, maintenance, blocked }) => !managed && !maintenance && !blocked)
      ? `holdfast resource manage ${id}`
      : '',
    reports.some(({ maintenance }) => maintenance) ? leaveMaintenanceCommand(status, id) : '',
    reports.some(({ exitedOn }) => exitedOn)
      ? `if you have started it by hand: holdfast resource refresh ${id}`
      : '',
    ...new Set(broken.map(({ exitReason }) => `repair the agent: ${exitReason}`)),
    needsCleanup ? `fix the cause of the failure, then: holdfast resource cleanup ${id}` : '',
    manual.length > 0 ? `holdfast resource clear ${id}` : '',
    others.length > 0
      ? `change ${listed(others)}: holdfast configure show ${others.slice(0, 3).join(' ')}`
      : '',
    ...status.nodes
      .filter(({ name, standby }) => standby && !isDrained(name, status))
      .map(({ name }) => `holdfast node online ${name}`),
    ...lost.map(
      ({ name }) => `make sure that ${name} is powered off, then: holdfast node confirm ${name} --help`,
    ),
  ].filter(Boolean);
  if (found.length === 0) return [];
  return ['  to allow it to start:', ...found.map((each) => `    ${each}`)];
}
