import { listed, type StatusReport, warningsOf } from '@holdfast/client';
import type { ClusterInformation } from '@holdfast/model';
import {
  computeTransition,
  describeSource,
  FAILURE_SOURCES,
  type ResourceExplanation,
} from '@holdfast/policy-engine';
import { explainState, isRunning, nodesOf, reportsOf } from './resource-state.ts';

/** Facts that the explanation of a resource rests on. */
export interface WhyQuestion {
  readonly id: string;
  readonly status: StatusReport;
  /** The policy engine's input of this moment. */
  readonly now: ClusterInformation;
}

/**
 * Why a resource is where it is, why it is not elsewhere, and what has to happen for it to start: as the policy engine
 * sees the cluster now, each reason once.
 */
export function whyNow({ id, status, now }: WhyQuestion): string[] {
  const { explanation } = computeTransition(now, { explain: true, scores: false });
  const names = new Set(reportsOf(status, id).map((each) => each.id));
  const parts = explanation.filter(
    ({ resource }) => names.has(resource) || names.has(resource.replace(/:\d+$/, '')),
  );
  const here = nodesOf(status, id);
  return [
    ...stateLines(status, id),
    ...(here.length > 0 ? reasonsFor(parts, here) : []),
    ...reasonsAgainst(parts, here, explanation),
    ...missingInstances(status, id),
    ...retries(status, id),
    ...(isRunning(status, id) ? unwatched(status, id) : remedies(status, id, parts)),
  ];
}

/** State of the resource; a reason that only repeats those of the nodes is left to them. */
function stateLines(status: StatusReport, id: string): string[] {
  const here = nodesOf(status, id);
  if (isRunning(status, id)) return [`${id} runs on ${listed(here, 12)}`];
  const hasOwn = reportsOf(status, id).some(
    ({ reason, reasonParts }) => reason !== null && !reasonParts?.byNode,
  );
  if (hasOwn) return [explainState(status, id)];
  return [here.length > 0 ? `${id} runs on ${listed(here, 12)} only in part` : `${id} does not run`];
}

/** The leader's note on the next automatic retry, which is part of its reason. */
function retries(status: StatusReport, id: string): string[] {
  return reportsOf(status, id).flatMap(({ id: resource, reasonParts }) =>
    reasonParts?.retry === undefined ? [] : [`  ${resource} is ${reasonParts.retry}`],
  );
}

/** Reasons that speak for the places it has. */
function reasonsFor(parts: readonly ResourceExplanation[], here: readonly string[]): string[] {
  const found = new Set<string>();
  for (const { nodes } of parts) {
    for (const { node, chosen, contributions } of nodes) {
      if (!chosen || !here.includes(node)) continue;
      for (const { source, score } of contributions) if (score > 0) found.add(describeSource(source));
    }
  }
  return [
    `  there because: ${found.size > 0 ? [...found].join('; ') : 'it has to be somewhere, and nothing speaks against it'}`,
  ];
}

/** Nodes with the same reasons are named together. */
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

/** Constraints of a group count for its first member, with which the others stay. */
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

/** Instances of a globally-unique clone that do not run, though it does. */
function missingInstances(status: StatusReport, id: string): string[] {
  return reportsOf(status, id)
    .flatMap(({ missing = [] }) => missing)
    .map(({ resource, reason }) => `  ${resource} does not run${reason === undefined ? '' : `: ${reason}`}`);
}

/** Warns that "runs" is what was seen last. */
function unwatched(status: StatusReport, id: string): string[] {
  if (!reportsOf(status, id).some(({ maintenance }) => maintenance)) return [];
  return [
    `  in maintenance: nobody looks whether it still runs. To end that: ${endOfMaintenance(status, id)}`,
  ];
}

/** Command that ends the maintenance which a resource is in: of the cluster, of its node, or its own. */
function endOfMaintenance(status: StatusReport, id: string): string {
  if (warningsOf(status).some(({ code }) => code === 'CLUSTER_MAINTENANCE'))
    return 'holdfast maintenance off';
  const here = nodesOf(status, id);
  const node = status.nodes.find(({ name, maintenance }) => maintenance && here.includes(name));
  return node ? `holdfast node ready ${node.name}` : `holdfast resource maintenance ${id} off`;
}

/** Commands of which each takes away something that keeps it from running. */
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
  const byHand = constraints.filter((each) => each.startsWith('cli-'));
  const others = constraints.filter((each) => !each.startsWith('cli-'));
  const lost = status.nodes.filter(({ state }) => state === 'unclean');
  const isAllStopped = warningsOf(status).some(({ code }) => code === 'ALL_RESOURCES_STOPPED');
  const found = [
    isAllStopped ? 'holdfast configure property stop-all-resources=false' : '',
    reports.some(({ disabled }) => disabled) ? `holdfast resource start ${id}` : '',
    reports.some(({ managed, maintenance }) => !managed && !maintenance)
      ? `holdfast resource manage ${id}`
      : '',
    reports.some(({ maintenance }) => maintenance) ? endOfMaintenance(status, id) : '',
    [...bans].some((source) => FAILURE_SOURCES.has(source))
      ? `put right what failed, then: holdfast resource cleanup ${id}`
      : '',
    byHand.length > 0 ? `holdfast resource clear ${id}` : '',
    others.length > 0
      ? `change ${listed(others)}: holdfast configure show ${others.slice(0, 3).join(' ')}`
      : '',
    ...status.nodes.filter(({ standby }) => standby).map(({ name }) => `holdfast node online ${name}`),
    ...lost.map(({ name }) => `make sure that ${name} is off, then: holdfast node confirm ${name} --help`),
  ].filter(Boolean);
  if (found.length === 0) return [];
  return ['  what can let it start:', ...found.map((each) => `    ${each}`)];
}
