import {
  ALL_OWNERS_LEVEL,
  isLimited,
  type ReplicatedState,
  type ReportRegistry,
} from '@holdfast/cluster-state';
import {
  type ActionGraph,
  type ClusterInformation,
  type ConfigurationFacts,
  type Constraint,
  fencesOnFailure,
  type GraphAction,
  operationsThatFence,
  ownershipSubject,
  type Synapse,
} from '@holdfast/model';
import { FencingWaits } from '@holdfast/policy-engine';
import type { PolicyAnswer } from '../answer/policy-answer.ts';
import { blockedByFormerNames } from '../engine-input/unattended-instances.ts';
import { ResourceFamilies } from './independent-part.ts';

interface Sources {
  readonly state: ReplicatedState;
  readonly reports: ReportRegistry;
  readonly facts: ConfigurationFacts;
  readonly input: ClusterInformation;
  readonly postponed: PolicyAnswer['postponed'];
  readonly hasFailedToFence: (node: string) => boolean;
}

/** The key of an action that activates a resource, or of the pseudo-action that begins that for a group or clone. */
const ACTIVATION = /^(.+)_(?:start|promote)_0$/;
const ENDING: ReadonlySet<string> = new Set(['stop', 'demote', 'notify']);

/**
 * Lets a start or promotion go ahead without the fencing of a lost node, if that fencing has failed and the node cannot
 * hold the resource. The policy engine orders every start after every fencing, because Pacemaker does not know what a
 * lost node ran. The ownership records do, and the start gate checks each start against them again (S2).
 *
 * The first attempt can take minutes. Meanwhile, only the resources that have failed on another node go ahead.
 */
export function withoutWaitsForFailedFencing(graph: ActionGraph, sources: Sources): ActionGraph {
  const { state, input, hasFailedToFence } = sources;
  const fencings = graph.synapses
    .map(({ action }) => action)
    .filter(
      ({ operation, onNode = '' }) => operation === 'stonith' && state.members.get(onNode)?.status === 'lost',
    );
  if (fencings.length === 0 || state.featureLevel < ALL_OWNERS_LEVEL) return graph;
  const { configuration } = input;
  const constraints = configuration.constraints.filter(waitsForStop);
  const families = new ResourceFamilies({ ...configuration, constraints });
  const recovering = new Set(failedResources(sources).map((each) => families.of(each)));
  const failed = new Set(fencings.filter(({ onNode = '' }) => hasFailedToFence(onNode)).map(({ id }) => id));
  if (failed.size === 0 && recovering.size === 0) return graph;
  const blockedBy = new Map(
    fencings.map(({ id, onNode = '' }) => [
      id,
      new Set(mayHold(sources, onNode).map((each) => families.of(each))),
    ]),
  );
  const synapses = graph.synapses.map((synapse) => {
    const family = familyOf(synapse.action, families);
    const waitsFor = (id: number) =>
      family === undefined ||
      !(failed.has(id) || recovering.has(family)) ||
      (blockedBy.get(id)?.has(family) ?? true);
    return { ...synapse, inputs: synapse.inputs.filter(waitsFor) };
  });
  return { ...graph, synapses: withDeferredStopsReleased(synapses, failed, sources) };
}

/** Returns the resources that have a fail count on an admitted node. */
function failedResources({ state, reports }: Sources): string[] {
  return [...state.members.values()]
    .filter(({ status }) => status === 'admitted')
    .flatMap(({ name }) => Object.keys(reports.get(name)?.attributes ?? {}))
    .flatMap((attribute) => /^fail-count-(.+)#/.exec(attribute)?.[1] ?? []);
}

/**
 * The policy engine defers the stop of a healthy instance while its start waits. Undoes that where none does now,
 * unless the move only balances the load: that would interrupt a service because of another node's fault (L3).
 */
function withDeferredStopsReleased(
  synapses: readonly Synapse[],
  fencings: ReadonlySet<number>,
  { postponed }: Sources,
): Synapse[] {
  const isDeferred = ({ action: { kind, operation, resource }, inputs }: Synapse) =>
    kind === 'resource' &&
    ENDING.has(operation) &&
    !postponed?.[resource?.id ?? '']?.isBalancing &&
    inputs.some((id) => fencings.has(id));
  for (let released = new Set(synapses.filter(isDeferred)); ; ) {
    const changed = synapses.map((each) =>
      released.has(each) ? { ...each, inputs: each.inputs.filter((id) => !fencings.has(id)) } : each,
    );
    const futile = new FencingWaits(changed).leadingToWaits();
    const useful = [...released].filter(({ action }) => !futile.has(action.id));
    if (useful.length === released.size) return changed;
    released = new Set(useful);
  }
}

/** Returns the resources whose start elsewhere an instance on a lost node could make unsafe. */
function mayHold(sources: Sources, node: string): string[] {
  const { state, facts } = sources;
  // Rule 26: a cluster filesystem cannot be mounted anywhere until the locks of the lost node are released.
  const holdsLocks = state.dlm.lockspacesOf(node).length > 0;
  const held = [...state.ownershipRecords.heldAt(node)]
    .filter((each) => holdsLocks || isLimited(state, facts, each))
    .map((each) => ownershipSubject(each).resource);
  return [...held, ...blockedByFormerNames(state, facts, ['lost']).keys(), ...fencedAfterFailure(sources)];
}

/** Returns the resources with `on-fail=fence`. A monitor that finds one stopped releases it, yet demands the fencing. */
function fencedAfterFailure({ facts, input }: Sources): string[] {
  const { context } = facts.resolved;
  const isDefault = fencesOnFailure(input.configuration.operationDefaults, context);
  return [...facts.primitives].flatMap(([id, { primitive }]) =>
    isDefault || operationsThatFence(primitive, context).some(({ name }) => name !== 'stop') ? id : [],
  );
}

function familyOf({ operationKey }: GraphAction, families: ResourceFamilies): string | undefined {
  const [, id] = ACTIVATION.exec(operationKey) ?? [];
  return id === undefined ? undefined : families.of(id);
}

/** Returns whether a constraint may make a start wait for the end of another resource, perhaps on the lost node. */
function waitsForStop(constraint: Constraint): boolean {
  if (constraint.kind !== 'order') return false;
  const actions = [constraint.firstAction, ...constraint.sets.map(({ attributes }) => attributes.action)];
  return actions.some((action) => action === 'stop' || action === 'demote');
}
