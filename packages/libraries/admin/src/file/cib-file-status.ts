import { hostname } from 'node:os';
import { basename } from 'node:path';
import type { FailureReport, NodeReport, ResourceReport, StatusReport } from '@holdfast/client';
import { findInBlocks } from '@holdfast/formats';
import { bundleOfPart, type Configuration, primitivesOf, type Resource } from '@holdfast/model';
import {
  type ClusterState,
  computeTransition,
  describeBlockedStart,
  type InstanceState,
  type PolicyResult,
  summarizeResource,
} from '@holdfast/policy-engine';
import { reasonsByNode, withBundlesJoined } from '@holdfast/protocol';
import { withLocalTime } from '../simulation/with-local-time.ts';
import type { CibFile } from './cib-file.ts';

/** Builds a status report from a CIB file, in the format that a running cluster returns. */
export function reportFile(file: CibFile): StatusReport {
  const { configuration, header } = file.read().information;
  const result = compute(file);
  const { state } = result;
  const votes = state.nodes.length;
  const present = state.nodes.filter(({ online }) => online).length;
  return {
    cluster: {
      name: findInBlocks(configuration.options, 'cluster-name') ?? basename(file.path),
      uuid: `(read from ${file.path})`,
    },
    answeredBy: state.nodes.find(({ name }) => name === hostname())?.name ?? state.nodes[0]?.name ?? '',
    leader: state.nodes.find(({ isDc }) => isDc)?.name ?? null,
    term: 0,
    quorate: header['have-quorum'] === '1',
    votes: { total: votes, present, needed: Math.floor(votes / 2) + 1 },
    appliedIndex: 0,
    ageMs: 0,
    nodes: nodeReports(state),
    resources: resourceReports(configuration, result),
    fencing: { configured: state.options.fencingEnabled, unsafe: false, pending: [], history: [] },
    failures: state.failedOperations.map(failureReport),
    transition: null,
    warnings: [],
  };
}

/** Returns the policy engine's explanation for one resource in a CIB file, or for all. */
export function explainFile(file: CibFile, resource: string | undefined): unknown {
  const { explanation } = compute(file);
  const wanted = explanation.filter(
    (each) =>
      resource === undefined || each.resource === resource || each.resource.startsWith(`${resource}:`),
  );
  return { transition: '', summary: [], reasons: {}, explanation: wanted };
}

function compute(file: CibFile): PolicyResult {
  const nowSeconds = Math.floor(Date.now() / 1000);
  return computeTransition(withLocalTime(file.read().information), { nowSeconds });
}

function nodeReports({ nodes }: ClusterState): NodeReport[] {
  return nodes.map(({ name, online, unclean, pending, standby, standbyOnFail, maintenance }) => ({
    name,
    peerId: '',
    voter: true,
    witness: false,
    incarnation: 0,
    state: unclean ? 'unclean' : pending ? 'pending' : online ? 'online' : 'offline',
    standby,
    ...(standbyOnFail ? { standbyOnFail } : {}),
    maintenance,
    links: [],
  }));
}

function failureReport({ resource, node, record }: ClusterState['failedOperations'][number]): FailureReport {
  return {
    resource: resource.id,
    node: node.name,
    operation: record.operation,
    rcCode: record.rcCode,
    exitReason: record.exitReason ?? null,
    failCount: 1,
    atMs: (record.lastRcChange ?? 0) * 1000,
  };
}

function resourceReports(
  { resources }: Configuration,
  { instances, explanation }: PolicyResult,
): ResourceReport[] {
  const found = Map.groupBy(instances, ({ resource }) => resource);
  const reasons = new Map(explanation.map((each) => [each.resource, whyStopped(each)]));
  const report = (id: string, parents: readonly string[], of: readonly InstanceState[]): ResourceReport => {
    const summary = summarizeResource(id, parents, of);
    return { ...summary, reason: null, ...(summary.role === 'Stopped' ? reasons.get(id) : {}) };
  };
  const configured = resources.flatMap((resource) =>
    [...withParents(resource)].map(([id, parents]) => report(id, parents, found.get(id) ?? [])),
  );
  const known = new Set(configured.map(({ id }) => id));
  const others = [...found].flatMap(([id, of]) => {
    if (known.has(id)) return [];
    const bundle = resources.find((each) => each.kind === 'bundle' && each.id === bundleOfPart(id));
    const isShown = of.some(({ node, removed }) => node !== null || (bundle !== undefined && !removed));
    return isShown ? [report(id, bundle ? [bundle.id] : [], of)] : [];
  });
  return withBundlesJoined([...configured, ...others], resources);
}

function whyStopped(
  explanation: PolicyResult['explanation'][number],
): Pick<ResourceReport, 'reason' | 'reasonParts'> {
  const held = describeBlockedStart(explanation);
  if (held !== undefined) return { reason: held };
  const { nodes } = explanation;
  const chosen = nodes.find((each) => each.chosen);
  if (chosen) return { reason: `a cluster would start it on ${chosen.node} next` };
  if (nodes.length === 0) return { reason: 'no nodes are available' };
  const reason = nodes.map(({ node, whyNot }) => `${node}: ${whyNot ?? 'not allowed'}`).join('; ');
  return { reason, reasonParts: { byNode: reasonsByNode(nodes) } };
}

/** Maps each primitive in a resource to its ancestors, outermost first. */
function withParents(resource: Resource): Map<string, string[]> {
  const inner = resource.kind === 'clone' && resource.child.kind === 'group' ? [resource.child.id] : [];
  return new Map(
    primitivesOf(resource).map(({ id }) => [id, id === resource.id ? [] : [resource.id, ...inner]]),
  );
}
