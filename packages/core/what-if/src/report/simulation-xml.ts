import { formatXml, type XmlOutput, xml } from '@holdfast/formats';
import { formatScore } from '@holdfast/model';
import {
  type ClusterState,
  type Decision,
  FENCING_OPERATIONS,
  type NodeInstance,
  type PolicyResult,
} from '@holdfast/policy-engine';
import type { Modification } from '../events/modification.ts';
import { statusXml } from '../output/index.ts';
import type { ExecutedAction } from '../playback/execute-action.ts';
import type { Simulation } from '../simulation.ts';
import { INVALID_TRANSITION, type ReportOptions } from './simulation-report.ts';

/** The version of Pacemaker's XML output schema that the report follows. */
const API_VERSION = '2.25';

/** Formats a simulation as XML in Pacemaker's schema. `request` is the command line that produced it. */
export function formatReportXml(simulation: Simulation, report: ReportOptions, request: string): string {
  const { current, revised, result, playback } = simulation;
  const { attributes = false, failCounts: failures = false } = report;
  const history = failures ? 'failcounts' : undefined;
  const status = (state: ClusterState) =>
    statusXml({ state, pending: true }, { nodes: true, resources: true, attributes, history, failures });
  const children = [xml('cluster_status', {}, status(current))];
  if (report.modifications.length > 0) children.push(modificationsXml(report.modifications));
  if (report.scores || report.utilization) children.push(placementXml(result, report));
  if (report.run || report.simulate) children.push(xml('actions', {}, result.decisions.map(decisionXml)));
  if (report.simulate) {
    children.push(xml('transition', {}, playback.executed.flatMap(executedXml)));
    children.push(xml('revised_cluster_status', {}, status(revised)));
  }
  const failed = report.simulate && playback.outcome === 'incomplete';
  children.push(failed ? errorXml() : xml('status', { code: 0, message: 'OK' }));
  return `${formatXml(xml('pacemaker-result', { 'api-version': API_VERSION, request }, children))}`;
}

function errorXml(): XmlOutput {
  const errors = INVALID_TRANSITION.map((text): XmlOutput => ({ ...xml('error'), text }));
  return xml('status', { code: 1, message: 'Error occurred' }, [xml('errors', {}, errors)]);
}

function modificationsXml(modifications: readonly Modification[]): XmlOutput {
  const values = modifications.flatMap((each) =>
    each.kind === 'quorum' || each.kind === 'watchdog' ? [[each.kind, each.value] as const] : [],
  );
  return xml('modifications', Object.fromEntries(values), modifications.flatMap(modificationXml));
}

function modificationXml(change: Modification): XmlOutput[] {
  switch (change.kind) {
    case 'node':
      return [xml('modify_node', { action: change.action, node: change.node })];
    case 'ticket':
      return [xml('modify_ticket', { action: change.action, ticket: change.ticket })];
    case 'operation':
      return [xml('inject_spec', { spec: change.spec })];
    case 'attribute': {
      const { name, value, nodeId } = change;
      return [xml('inject_attr', { name, value, node_path: '/node_state', cib_node: nodeId })];
    }
    case 'quorum':
    case 'watchdog':
      return [];
  }
}

function placementXml(result: PolicyResult, report: ReportOptions): XmlOutput {
  const utilization = report.utilization ?? false;
  const { nodes } = result.state;
  const lines = result.placement.flatMap((line): XmlOutput[] => {
    if ('score' in line) {
      if (!report.scores) return [];
      const score = formatScore(line.score);
      if (line.phase === 'promotion')
        return [xml('promotion_score', { id: line.resource, score, node: line.node })];
      return [xml('node_weight', { function: line.phase, node: line.node, score, id: line.resource })];
    }
    if (!utilization) return [];
    const { resource, node, amounts } = line;
    const attributes = { resource, node, function: 'pcmk__finalize_assignment' };
    return [xml('utilization', attributes, amountsXml(amounts))];
  });
  const before = utilization ? nodes.map((node) => capacityXml('Original', node, node.utilization)) : [];
  const after = utilization ? nodes.map((node) => capacityXml('Remaining', node, node.capacityLeft)) : [];
  return xml('allocations_utilizations', {}, [...before, ...lines, ...after]);
}

function capacityXml(comment: string, node: NodeInstance, capacity: ReadonlyMap<string, number>): XmlOutput {
  return xml('capacity', { node: node.name, comment }, amountsXml(capacity));
}

function amountsXml(amounts: ReadonlyMap<string, number>): XmlOutput[] {
  return [...amounts].map(([name, value]): XmlOutput => ({ ...xml(name), text: String(value) }));
}

function decisionXml(decision: Decision): XmlOutput {
  const { verb, subject, fromRole, toRole, fromNode, toNode, reason } = decision;
  if (FENCING_OPERATIONS.has(verb)) return xml('node_action', { task: verb, node: subject, reason });
  const moved = fromNode !== undefined && toNode !== undefined && fromNode !== toNode;
  const roles = fromRole === toRole ? { role: fromRole } : { role: fromRole, 'next-role': toRole };
  const single = verb === 'Start' || verb === 'Stop' || toNode === undefined;
  const places = single
    ? { node: toNode ?? fromNode }
    : moved
      ? { source: fromNode, dest: toNode }
      : fromNode === undefined
        ? { dest: toNode }
        : { source: fromNode };
  return xml('rsc_action', {
    action: verb.toLowerCase(),
    resource: subject,
    ...(single ? { role: verb === 'Start' ? undefined : fromRole } : roles),
    ...places,
    reason,
    blocked: decision.blocked ? 'true' : undefined,
  });
}

function executedXml(action: ExecutedAction): XmlOutput[] {
  const { kind, task, node, resource, intervalMs = 0, pretended } = action;
  switch (kind) {
    case 'pseudo':
      return [xml('pseudo_action', { task, node })];
    case 'fencing':
      return [xml('fencing_action', { target: node, op: task })];
    case 'cluster':
      return [xml('cluster_action', { task, node, id: resource })];
    case 'resource': {
      const interval = intervalMs > 0 ? intervalMs : undefined;
      const done = xml('rsc_action', { resource, op: task, node, interval });
      return [done, ...(pretended?.modifications ?? []).flatMap(modificationXml)];
    }
  }
}
