import { type OwnRecords, possiblyActiveOn } from '@holdfast/cluster-state';
import { ownershipSubject } from '@holdfast/model';
import { asAdmitted, assuming, ownView, partOf } from '@holdfast/planning';
import { readCluster } from '@holdfast/policy-engine';
import {
  type ResourceReport,
  type StatusReport,
  withBundlesJoined,
  withBundlesSplit,
} from '@holdfast/protocol';
import { withGuarantees } from './guarantees.ts';
import { reportResources } from './resource-reports.ts';
import { byResource } from './resource-state-cache.ts';
import type { StatusView } from './status-view.ts';

/**
 * Returns resource reports from this node's own histories, interpreted as a leader would. The location of resources
 * that are not active here is reported as unknown.
 */
export function ownResources(context: StatusView, operations: OwnRecords): ResourceReport[] {
  const { facts, state } = context.replica;
  // A node that has booted alone runs the resources that prefer availability without being admitted.
  const members = new Map([...state.members, ...(context.availability.isLocal ? asAdmitted(context) : [])]);
  const view = ownView(context, operations, assuming(state, { members }));
  const ids = new Set([...operations.slots.all()].map(({ id }) => ownershipSubject(id).resource));
  const readOptions = { definitions: view.configuration };
  const down = [...operations.slots.all()].filter(({ isDown }) => isDown);
  const instances = readCluster(partOf(view, ids), readOptions).instances.map((each) => {
    const isDown = down.some(({ id }) => id === each.id || id === ownershipSubject(each.id).resource);
    return isDown && each.node === context.options.name ? { ...each, failed: true } : each;
  });
  const reports = reportResources({
    primitives: facts.primitives,
    bundles: view.configuration.resources.filter(({ kind }) => kind === 'bundle').map(({ id }) => id),
    found: byResource(instances),
    held: new Set(),
    away: new Set(),
    unreported: new Map(
      operations.slots.possiblyActive().map((id) => [ownershipSubject(id).resource, [context.options.name]]),
    ),
    refused: new Map(),
    unusable: new Map(),
    waits: new Map(),
    nextRetry: () => undefined,
    reasons: {},
    postponed: new Map(
      down.flatMap(({ id, outage }) => (outage ? [[ownershipSubject(id).resource, outage]] : [])),
    ),
  });
  return withGuarantees(
    context,
    withBundlesJoined(
      reports.map(unknownUnlessActive),
      context.replica.state.configuration.configuration.resources,
    ),
  ).map(unknownUnlessActive);
}

function unknownUnlessActive(report: ResourceReport): ResourceReport {
  if (report.nodes.length > 0) return report;
  const reason =
    report.guarantee === 'availability'
      ? 'it is not active here, and other nodes may run it'
      : 'this node has no quorum';
  return { ...report, role: 'Unknown', reason };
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

/** Adds the nodes out of contact that may run a resource according to the log, which outlasts a restart. */
export function withAbsentOwners(
  resources: readonly ResourceReport[],
  { nodes }: StatusReport,
  { state, facts }: StatusView['replica'],
): ResourceReport[] {
  const owned = nodes
    .filter((node) => node.state === 'unclean' || node.state === 'unknown')
    .flatMap(({ name }) => possiblyActiveOn(state, facts, name).map((instance) => ({ name, instance })));
  const owners = Map.groupBy(owned, ({ instance }) => ownershipSubject(instance).resource);
  const extended = (each: ResourceReport): ResourceReport => {
    const parts = each.parts?.map(extended);
    const names = [
      ...(each.mayRunOn ?? []),
      ...(owners.get(each.id) ?? []).map(({ name }) => name),
      ...(parts ?? []).flatMap(({ mayRunOn = [] }) => mayRunOn),
    ];
    return names.length === 0 ? each : { ...each, mayRunOn: [...new Set(names)], ...(parts && { parts }) };
  };
  return resources.map(extended);
}
