import { type ClusterInformation, holdingSubject } from '@holdfast/model';
import { computeTransition, readCluster } from '@holdfast/policy-engine';
import { type ResourceReport, type StatusReport, withBundlesSplit } from '@holdfast/protocol';
import { fenceBans } from '../fence-bans.ts';
import { clusterView, type ViewedState } from '../leader/engine-input/cluster-view.ts';
import type { FenceBans } from '../leader/fencing/fence-hosts.ts';
import { ReportRegistry } from '../leader/members/report-registry.ts';
import { utcOffsetOf } from '../local-time.ts';
import type { OperationExecutor } from '../member/operation-executor.ts';
import { joinBundles } from './joined-bundles.ts';
import { reportResources } from './resource-reports.ts';
import { byResource, partOf } from './resource-state-cache.ts';
import type { StatusView } from './status-view.ts';

/** The operation histories and transient attributes of this node. */
export type OwnRecords = Pick<OperationExecutor, 'slots' | 'attributes'>;

/**
 * Returns resource reports from this node's own histories, interpreted as a leader would. The location of resources
 * that are not active here is reported as unknown.
 */
export function ownResources(context: StatusView, operations: OwnRecords): ResourceReport[] {
  const { facts } = context.replica;
  const view = ownView(context, operations);
  const ids = new Set([...operations.slots.all()].map(({ id }) => holdingSubject(id).resource));
  const readOptions = { definitions: view.configuration };
  const reports = reportResources({
    primitives: facts.primitives,
    bundles: view.configuration.resources.filter(({ kind }) => kind === 'bundle').map(({ id }) => id),
    found: byResource(readCluster(partOf(view, ids), readOptions).instances),
    held: new Set(),
    away: new Set(),
    unreported: new Map(
      operations.slots.possiblyActive().map((id) => [holdingSubject(id).resource, [context.options.name]]),
    ),
    refused: new Map(),
    unusable: new Map(),
    waits: new Map(),
    nextRetry: () => undefined,
    reasons: {},
    postponed: new Map(),
  });
  return joinBundles(context, reports.map(unknownUnlessActive)).map(unknownUnlessActive);
}

function unknownUnlessActive(report: ResourceReport): ResourceReport {
  return report.nodes.length > 0 ? report : { ...report, role: 'Unknown', reason: 'this node has no quorum' };
}

/** Adds the instances of the last leader report that are on other nodes, unless those nodes are known to be down. */
export function withLastSeen(
  resources: readonly ResourceReport[],
  { nodes, answeredBy }: StatusReport,
  received: StatusReport | undefined,
): ResourceReport[] {
  const others = new Set(
    nodes.flatMap(({ name, state }) =>
      name === answeredBy || state === 'fenced' || state === 'offline' ? [] : [name],
    ),
  );
  const earlier = received?.resources ?? [];
  const reported = new Map([...earlier, ...withBundlesSplit(earlier)].map(({ id, copies }) => [id, copies]));
  const extended = (each: ResourceReport): ResourceReport => {
    const lastSeen = reported.get(each.id)?.filter(({ node }) => others.has(node)) ?? [];
    if (lastSeen.length === 0) return each;
    return { ...each, lastSeen, ...(each.parts && { parts: each.parts.map(extended) }) };
  };
  return resources.map(extended);
}

/** Returns the nodes from which location constraints ban each fence device, as a leader would compute them. */
export function ownFenceBans(context: StatusView, operations: OwnRecords): FenceBans {
  const view = ownView(context, operations);
  const part = partOf(view, new Set(context.fenceSetup.devices.map(({ id }) => id)));
  const constraints = view.configuration.constraints.filter(({ kind }) => kind === 'location');
  const input = { ...part, configuration: { ...part.configuration, constraints } };
  return fenceBans(computeTransition(input, { scores: false, definitions: view.configuration }).state);
}

/**
 * Returns the policy engine input that a leader would build if only this node had reported.
 * @param state the replicated state to assume
 */
export function ownView(
  context: StatusView,
  operations: OwnRecords,
  state: ViewedState = context.replica.state,
): ClusterInformation {
  const { replica, options, incarnation, wallMs } = context;
  const histories = [...operations.slots.all()].map((slot) => slot.toReport());
  const registry = new ReportRegistry();
  registry.ingest(options.name, {
    kind: 'report',
    term: replica.consensus.term,
    incarnation,
    sequence: 1,
    full: true,
    unsolicited: false,
    obeyed: { term: 0, transition: 0 },
    histories,
    removed: [],
    attributes: operations.attributes.toRecord(),
    results: [],
    inFlight: [],
    appliedIndex: replica.appliedIndex,
    stateHash: '',
  });
  return clusterView({
    state,
    facts: replica.facts,
    reports: registry,
    leader: options.name,
    wallMs,
    // Assuming fencing is harmless: its devices are not resources that run here, and this view fences no node.
    fencing: true,
    haveWatchdog: false,
    liveMigration: true,
    unfences: () => false,
    utcOffsetSeconds: utcOffsetOf(context),
  });
}
