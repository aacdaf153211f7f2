import type { ActionGraph, ClusterInformation } from '@holdfast/model';
import type { ComputeOptions, Decision, PolicyResult } from '@holdfast/policy-engine';
import { playGraph, simulateCleanup } from '@holdfast/what-if';
import { STATE_CHANGING_OPERATIONS } from '../../../../packages/core/what-if/src/preview/stable-transition.ts';
import { GENERATED_NOW } from './generated-now.ts';

/** The limit for convergence. A change causes at most a few transitions, and a failure somewhat more. */
const MAX_PLANS = 12;
/** The number of transitions to report, which is enough to show the cycle. */
const SHOWN = 4;

/** Describes the last transitions of a cluster that never converges. Returns undefined if it converges. */
export function endlessTransitions(
  cluster: ClusterInformation,
  compute: (input: ClusterInformation, options: ComputeOptions) => PolicyResult,
): readonly string[] | undefined {
  const transitions: string[] = [];
  let information = withoutNotifications(cluster);
  while (transitions.length < MAX_PLANS) {
    const { graph, decisions } = compute(information, { explain: false, nowSeconds: GENERATED_NOW });
    const played = playGraph(graph, information, { nowSeconds: GENERATED_NOW, failures: [] });
    // Housekeeping actions (`cancel`, `lrm_delete`, `clear_failcount`, `do_shutdown`) are ignored, because the
    // simulation does not apply them and they recur in every transition.
    const changes = played.executed.some(
      ({ kind, task }) => kind === 'resource' && STATE_CHANGING_OPERATIONS.has(task),
    );
    if (!changes) return undefined;
    transitions.push(decisions.map(formatDecision).join('; '));
    information = applyClearedFailures(withUnfenced(played.information, graph), graph);
  }
  return transitions.slice(-SHOWN);
}

/** Removes notify records. Real nodes keep none, and the call IDs of generated ones conflict with simulated ones. */
function withoutNotifications({ status, ...rest }: ClusterInformation): ClusterInformation {
  const nodes = status.nodes.map((node) => ({
    ...node,
    resources: node.resources.map((history) => ({
      ...history,
      operations: history.operations.filter(({ operation }) => operation !== 'notify'),
    })),
  }));
  return { ...rest, status: { ...status, nodes } };
}

/** Applies the `clear_failcount` actions of a transition, which the simulation does not do. */
function applyClearedFailures(cluster: ClusterInformation, { synapses }: ActionGraph): ClusterInformation {
  let information = cluster;
  for (const { action } of synapses) {
    const { operation, resource, onNode } = action;
    if (operation !== 'clear_failcount' || !resource || onNode === undefined) continue;
    const [id = ''] = resource.id.split(':');
    information = simulateCleanup(information, { resources: [id], node: onNode });
  }
  return information;
}

function formatDecision({ verb, subject, fromNode, toNode, toRole, blocked }: Decision): string {
  const place = [fromNode, toNode].filter((node) => node !== undefined).join(' -> ');
  return [verb, subject, toRole, place, blocked ? '(blocked)' : ''].filter(Boolean).join(' ');
}

/** Records unfencing in the node attributes, as the leader of a live cluster does and the simulation does not. */
function withUnfenced(
  { status, ...rest }: ClusterInformation,
  { synapses }: ActionGraph,
): ClusterInformation {
  const unfenced = new Map<string | undefined, Readonly<Record<string, string>>>();
  for (const { action } of synapses) {
    const { operation, onNode, attributes } = action;
    if (operation !== 'stonith' || attributes.CRM_meta_stonith_action !== 'on') continue;
    const { CRM_meta_digests_all: all = '', CRM_meta_digests_secure: secure = '' } = attributes;
    unfenced.set(onNode, {
      '#node-unfenced': String(GENERATED_NOW),
      '#digests-all': all,
      '#digests-secure': secure,
    });
  }
  const nodes = status.nodes.map((node) => {
    const pairs = Object.entries(unfenced.get(node.name) ?? {}).map(([name, value]) => ({ name, value }));
    const id = `unfenced-${node.name}`;
    const others = node.transientAttributes.map((block) => ({
      ...block,
      pairs: block.pairs.filter(({ name }) => pairs.every((pair) => pair.name !== name)),
    }));
    return pairs.length === 0
      ? node
      : { ...node, transientAttributes: [{ id, rules: [], pairs }, ...others] };
  });
  return { ...rest, status: { ...status, nodes } };
}
