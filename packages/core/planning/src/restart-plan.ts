import type { OwnRecords, ReadOnlyNode } from '@holdfast/cluster-state';
import { type ActionGraph, type Constraint, type GraphAction, isMandatoryDependency } from '@holdfast/model';
import { computeTransition } from '@holdfast/policy-engine';
import { assuming } from './engine-input/cluster-view.ts';
import { asAdmitted, ownView } from './engine-input/own-view.ts';
import { ResourceFamilies } from './graph/independent-part.ts';

/** Nothing is placed, so each resource is simply allowed on the node. */
const ANYTHING = {
  kind: 'location',
  id: 'restart-in-place',
  pattern: '.*',
  score: '0',
  sets: [],
  rules: [],
} as const;

/**
 * Returns the stops and starts, in their order, with which the policy engine would restart a failed instance and its
 * dependents on this node (rule 15). Returns none if it would do anything else to them, as for `on-fail=block`,
 * or if something that they are ordered after does not run here.
 */
export function planRestart(context: ReadOnlyNode, records: OwnRecords, failed: string): GraphAction[] {
  const { replica, options } = context;
  const { state } = replica;
  const definitions = state.configuration.configuration;
  const orders = definitions.constraints.filter(
    (each) => each.kind === 'order' && isMandatoryDependency(each),
  );
  const families = new ResourceFamilies({ ...definitions, constraints: orders });
  const family = families.of(failed);
  const bans = definitions.constraints.filter(
    (each) =>
      each.kind === 'location' &&
      each.node === options.name &&
      /^-inf/i.test(each.score ?? '') &&
      families.of(each.resource ?? '') === family,
  );
  const constraints: Constraint[] = [
    ...orders.filter(({ id }) => families.ofConstraint(id) === family),
    ...bans,
    { ...ANYTHING, node: options.name },
  ];
  const configuration = {
    ...definitions,
    resources: definitions.resources.filter(({ id }) => families.of(id) === family),
    constraints,
    nodes: definitions.nodes.filter(({ name }) => name === options.name),
  };
  const alone = assuming(state, {
    configuration: { ...state.configuration, configuration },
    members: new Map(asAdmitted(context)),
  });
  // There is no other node to move to, so `migration-threshold` must not end the restarts.
  const attributes = Object.fromEntries(
    Object.entries(records.attributes.toRecord()).filter(
      ([name]) => !/^(fail-count|last-failure)-/.test(name),
    ),
  );
  const slots = [...records.slots.all()].filter(({ id }) => families.of(id) === family);
  const own: OwnRecords = {
    attributes: { get: (name) => attributes[name], toRecord: () => attributes },
    slots: { all: () => slots, possiblyActive: () => [] },
  };
  const input = ownView(context, own, alone, { fencing: false, drained: undefined });
  const ordered = inOrder(computeTransition(input, { scores: false, definitions }).graph);
  const following = new Set<number>();
  for (const { action, inputs } of ordered)
    if (isOf(action, 'start', failed) || inputs.some((id) => following.has(id))) following.add(action.id);
  const actions = ordered.map(({ action }) => action).filter(({ kind }) => kind === 'resource');
  const restarted = actions
    .filter(({ id, operation }) => following.has(id) && operation === 'start')
    .map(({ resource }) => resource?.id ?? '')
    .filter((id) => actions.some((each) => isOf(each, 'stop', id)));
  const steps = actions.filter(
    ({ operation, resource }) =>
      restarted.includes(resource?.id ?? '') && !/^(monitor|cancel)$/.test(operation),
  );
  const changesRole = actions.some(({ id, operation }) => following.has(id) && operation === 'promote');
  const isPlain =
    !changesRole && steps.every(({ operation }) => operation === 'stop' || operation === 'start');
  return isPlain && restarted.includes(failed) && !lacksDependency(ordered, steps) ? steps : [];
}

/** Returns true if one of the steps would have to wait for a start or a promotion that is not among them. */
function lacksDependency(ordered: ActionGraph['synapses'], steps: readonly GraphAction[]): boolean {
  const unmet = new Set<number>();
  for (const { action, inputs } of ordered) {
    const activates = action.kind === 'resource' && /^(start|promote)$/.test(action.operation);
    if ((activates && !steps.includes(action)) || inputs.some((id) => unmet.has(id))) unmet.add(action.id);
  }
  return steps.some(({ id }) => unmet.has(id));
}

function isOf({ kind, operation, resource }: GraphAction, wanted: string, id: string): boolean {
  return kind === 'resource' && operation === wanted && resource?.id === id;
}

/** Returns the synapses in an order in which they can be executed. */
function inOrder({ synapses }: ActionGraph): ActionGraph['synapses'][number][] {
  const done = new Map<number, ActionGraph['synapses'][number]>();
  for (let before = -1; before !== done.size; ) {
    before = done.size;
    for (const each of synapses) if (each.inputs.every((id) => done.has(id))) done.set(each.action.id, each);
  }
  return [...done.values()];
}
