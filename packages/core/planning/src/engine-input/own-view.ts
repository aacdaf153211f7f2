import {
  type NodeRecord,
  type OwnRecords,
  type ReadOnlyNode,
  ReportRegistry,
  utcOffsetOf,
} from '@holdfast/cluster-state';
import { bundleOfPart, type ClusterInformation, ownershipSubject, primitivesOf } from '@holdfast/model';
import { computeTransition } from '@holdfast/policy-engine';
import { type FenceBans, fenceBans } from '../answer/fence-bans.ts';
import { engineInput } from '../pipeline.ts';
import type { ClusterViewOptions, ViewedState } from './cluster-view.ts';

/**
 * Returns the policy engine input that a leader would build if only this node had reported.
 * @param state the replicated state to assume
 * @param assumed what else to assume
 */
export function ownView(
  context: ReadOnlyNode,
  operations: OwnRecords,
  state: ViewedState = context.replica.state,
  assumed: Partial<Pick<ClusterViewOptions, 'fencing' | 'drained' | 'delaysRestarts'>> = {},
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
  return engineInput({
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
    ...assumed,
  });
}

/** Returns this node's record as if a leader had admitted this incarnation, which the log may not show. */
export function asAdmitted({ replica, options, incarnation }: ReadOnlyNode): [string, NodeRecord][] {
  const record = replica.state.members.get(options.name);
  return record ? [[record.name, { ...record, status: 'admitted', incarnation }]] : [];
}

/** Returns the nodes from which location constraints ban each fence device, as a leader would compute them. */
export function ownFenceBans(context: ReadOnlyNode, operations: OwnRecords): FenceBans {
  const view = ownView(context, operations);
  const part = partOf(view, new Set(context.fenceSetup.devices.map(({ id }) => id)));
  const constraints = view.configuration.constraints.filter(({ kind }) => kind === 'location');
  const input = { ...part, configuration: { ...part.configuration, constraints } };
  return fenceBans(computeTransition(input, { scores: false, definitions: view.configuration }).state);
}

/** Returns the view restricted to these primitives and the resources that contain them. */
export function partOf(view: ClusterInformation, ids: ReadonlySet<string>): ClusterInformation {
  const { configuration, status } = view;
  const bundles = new Set([...ids].map(bundleOfPart));
  const resources = configuration.resources.filter(
    (each) =>
      (each.kind === 'bundle' && bundles.has(each.id)) || primitivesOf(each).some(({ id }) => ids.has(id)),
  );
  const inside = new Set([...ids, ...resources.flatMap(primitivesOf).map(({ id }) => id)]);
  const nodes = status.nodes.map((node) => ({
    ...node,
    resources: node.resources.filter(({ id }) => inside.has(id) || inside.has(ownershipSubject(id).resource)),
  }));
  return {
    ...view,
    configuration: { ...configuration, resources },
    status: { ...status, nodes },
  };
}
