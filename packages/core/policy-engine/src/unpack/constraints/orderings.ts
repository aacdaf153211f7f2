import { integerOr, isTrue, type OrderConstraint, type ResourceSet, scoreOr } from '@holdfast/model';
import { ActionFlag, CLONE_MIN_TASK } from '../../state/action.ts';
import type { ClusterState } from '../../state/cluster-state.ts';
import { OrderFlag } from '../../state/ordering.ts';
import type { ResourceInstance } from '../../state/resource-instance.ts';
import { addOrdering, orderResources } from '../../steps/add-ordering.ts';
import { clusterPseudo } from '../../steps/create-action.ts';
import { type ConstraintResources, warnTruncated } from './constraint-resources.ts';
import { countPairs } from './count-pairs.ts';

type Kind = 'Mandatory' | 'Optional' | 'Serialize';
type Symmetry = 'asymmetric' | 'symmetric' | 'inverse';

const INVERSE: Readonly<Record<string, string>> = {
  start: 'stop',
  stop: 'start',
  promote: 'demote',
  demote: 'promote',
  promoted: 'demoted',
  demoted: 'promoted',
  running: 'stopped',
  stopped: 'running',
};

/**
 * Unpacks an ordering constraint between two resources or tags, or between resource sets. A constraint that names a
 * clone's child instead of the clone is ignored, unless it does so through a tag.
 */
export function unpackOrder(
  state: ClusterState,
  resources: ConstraintResources,
  constraint: OrderConstraint,
): void {
  const kind = readKind(state, constraint);
  if (constraint.sets.length > 0) {
    unpackSets(state, resources, constraint, kind);
    return;
  }
  const { first, then } = constraint;
  if (first === undefined || then === undefined) return;
  const firstList = resources.expandTagOrTemplate(first);
  const thenList = resources.expandTagOrTemplate(then);
  if (firstList !== undefined || thenList !== undefined) {
    unpackTags(state, resources, constraint, kind);
    return;
  }
  if (namesCloned(state, resources, constraint, [first, then])) return;
  const firstResource = resources.findById(first);
  const thenResource = resources.findById(then);
  if (firstResource === undefined || thenResource === undefined) {
    const missing = firstResource === undefined ? first : then;
    state.warnings.push(`Ignoring constraint '${constraint.id}' because '${missing}' does not exist`);
    return;
  }
  orderPair(state, constraint, kind, firstResource, thenResource);
}

/** Returns whether any of the ids, or a user of a template among them, is a clone's child, and warns if so. */
function namesCloned(
  state: ClusterState,
  resources: ConstraintResources,
  { id }: OrderConstraint,
  names: readonly string[],
): boolean {
  const cloned = resources.firstCloned(names);
  if (cloned === undefined) return false;
  state.warnings.push(
    `Ignoring constraint '${id}' because '${cloned}' is cloned: refer to the clone instead`,
  );
  return true;
}

function readKind(state: ClusterState, constraint: OrderConstraint): Kind {
  const text = constraint.orderKind;
  if (text === undefined) {
    // In the legacy syntax, a score of 0 means optional.
    if (constraint.score !== undefined && scoreOr(constraint.score, 0) === 0) return 'Optional';
    return 'Mandatory';
  }
  return parseKind(text) ?? reportKind(state, constraint);
}

function reportKind(state: ClusterState, constraint: OrderConstraint): Kind {
  state.warnings.push(
    `Resetting 'kind' for constraint ${constraint.id} to 'Mandatory' because '${constraint.orderKind}' is not valid`,
  );
  return 'Mandatory';
}

function parseKind(text: string): Kind | undefined {
  switch (text.toLowerCase()) {
    case 'mandatory':
      return 'Mandatory';
    case 'optional':
      return 'Optional';
    case 'serialize':
      return 'Serialize';
    default:
      return undefined;
  }
}

function readSymmetry(text: string | undefined, kind: Kind): Symmetry {
  if (kind === 'Serialize') return 'asymmetric';
  return text === undefined || isTrue(text) ? 'symmetric' : 'asymmetric';
}

/**
 * Returns the flags of an ordering. In the forward direction of a mandatory ordering, `first` implies `then`, and an
 * unrunnable start or promote blocks `then`. In the inverse direction, the dependent resource must stop or demote
 * first. An asymmetric ordering only blocks.
 */
function flagsFor(kind: Kind, firstTask: string, symmetry: Symmetry): number {
  if (kind === 'Optional') return OrderFlag.ordered;
  if (kind === 'Serialize') return OrderFlag.serialize;
  switch (symmetry) {
    case 'asymmetric':
      return OrderFlag.ordered | OrderFlag.asymmetric;
    case 'inverse':
      return OrderFlag.ordered | OrderFlag.thenImpliesFirst;
    case 'symmetric': {
      const flags = OrderFlag.ordered | OrderFlag.firstImpliesThen;
      const blocks = firstTask === 'start' || firstTask === 'promote';
      return blocks ? flags | OrderFlag.unrunnableFirstBlocks : flags;
    }
  }
}

function orderPair(
  state: ClusterState,
  constraint: OrderConstraint,
  kind: Kind,
  first: ResourceInstance,
  then: ResourceInstance,
): void {
  const firstTask = constraint.firstAction ?? 'start';
  const thenTask = constraint.thenAction ?? firstTask;
  const symmetry = readSymmetry(constraint.symmetrical, kind);
  const flags = flagsFor(kind, firstTask, symmetry);
  const minimum = minimumInstances(first, constraint);
  if (minimum > 0)
    orderAfterMinimum(state, { id: constraint.id, first, firstTask, second: then, thenTask, flags, minimum });
  else orderResources(state, first, firstTask, then, thenTask, flags);
  if (symmetry !== 'symmetric') return;
  const inverseFirst = INVERSE[firstTask];
  const inverseThen = INVERSE[thenTask];
  if (inverseFirst === undefined || inverseThen === undefined) return;
  orderResources(state, then, inverseThen, first, inverseFirst, flagsFor(kind, inverseFirst, 'inverse'));
}

/** Returns how many clone instances must be runnable before `then` may run, or 0 for a normal ordering. */
function minimumInstances(first: ResourceInstance, constraint: OrderConstraint): number {
  if (!first.isClone) return 0;
  const cloneMin = integerOr(first.meta.get('clone-min'), 0);
  if (cloneMin > 0) return cloneMin;
  return constraint.requireAll !== undefined && !isTrue(constraint.requireAll) ? 1 : 0;
}

function orderAfterMinimum(
  state: ClusterState,
  init: {
    id: string;
    first: ResourceInstance;
    firstTask: string;
    second: ResourceInstance;
    thenTask: string;
    flags: number;
    minimum: number;
  },
): void {
  const { first, firstTask, second: then, thenTask } = init;
  const met = clusterPseudo(state, `${CLONE_MIN_TASK}${init.id}`);
  met.flags |= ActionFlag.minRunnable;
  met.requiredRunnableBefore = init.minimum;
  for (const instance of first.children) {
    addOrdering(
      state,
      { resource: instance, key: instance.key(firstTask) },
      { action: met },
      OrderFlag.minRunnable | OrderFlag.firstImpliesThenGraphed,
    );
  }
  addOrdering(
    state,
    { action: met },
    { resource: then, key: then.key(thenTask) },
    init.flags | OrderFlag.unrunnableFirstBlocks,
  );
}

interface OrderSet {
  readonly id: string;
  readonly resources: readonly ResourceInstance[];
  readonly task: string;
  readonly sequential: boolean;
  /** Whether only the set's ends are ordered with adjacent sets, which needs an explicit `sequential=true`. */
  readonly byEnds: boolean;
  readonly requireAll: boolean;
}

function readSet(resources: readonly ResourceInstance[], set: ResourceSet): OrderSet {
  const { action, sequential } = set.attributes;
  const requireAll = set.attributes['require-all'];
  return {
    id: set.id ?? '',
    resources,
    task: action ?? 'start',
    sequential: sequential === undefined || isTrue(sequential),
    byEnds: sequential !== undefined && isTrue(sequential),
    requireAll: requireAll === undefined || isTrue(requireAll),
  };
}

function unpackSets(
  state: ClusterState,
  resources: ConstraintResources,
  constraint: OrderConstraint,
  kind: Kind,
): void {
  const symmetry = readSymmetry(constraint.symmetrical, kind);
  const sets = constraint.sets.flatMap((set) => state.context.references.set(set) ?? []);
  let last: OrderSet | undefined;
  for (const { set: resolved, names } of resources.expandSets(sets)) {
    const { resources: members, missing } = resources.beforeMissing(names);
    if (missing !== undefined) {
      warnTruncated(state, constraint.id, missing);
      return;
    }
    const set = readSet(members, resolved);
    const ownKind = parseKind(resolved.attributes.kind ?? '') ?? kind;
    const ownSymmetry = readSymmetry(resolved.attributes.symmetrical ?? constraint.symmetrical, ownKind);
    orderWithinSet(state, set, ownKind, ownSymmetry);
    if (last !== undefined) {
      orderSets(state, last, set, kind, symmetry);
      if (symmetry === 'symmetric') orderSets(state, set, last, kind, 'inverse');
    }
    last = set;
  }
}

function orderWithinSet(state: ClusterState, set: OrderSet, kind: Kind, symmetry: Symmetry): void {
  const { resources, task } = set;
  const flags = flagsFor(kind, task, symmetry);
  resources.forEach((resource, position) => {
    if (kind === 'Serialize') {
      countPairs(state, set.id, resources.length - position - 1);
      for (const later of resources.slice(position + 1)) {
        orderResources(state, resource, task, later, task, flags);
      }
      return;
    }
    const previous = resources[position - 1];
    if (set.sequential && previous) orderResources(state, previous, task, resource, task, flags);
  });
  const inverse = INVERSE[task];
  if (symmetry === 'asymmetric' || inverse === undefined || !set.sequential) return;
  const inverseFlags = flagsFor(kind, inverse, 'inverse');
  resources.forEach((resource, position) => {
    const previous = resources[position - 1];
    if (previous) orderResources(state, resource, inverse, previous, inverse, inverseFlags);
  });
}

function orderSets(
  state: ClusterState,
  first: OrderSet,
  then: OrderSet,
  kind: Kind,
  symmetry: Symmetry,
): void {
  const invert = symmetry === 'inverse';
  const firstTask = invert ? (INVERSE[first.task] ?? first.task) : first.task;
  const thenTask = invert ? (INVERSE[then.task] ?? then.task) : then.task;
  // `require-all=false` applies only to starts and promotions. Stops and demotes wait for all members.
  const requireAll = first.requireAll || firstTask === 'stop' || firstTask === 'demote';
  const flags = flagsFor(kind, firstTask, symmetry);
  if (!requireAll) {
    orderAfterAny(state, first, firstTask, then, thenTask, flags);
    return;
  }
  const firsts = first.byEnds ? ends(first.resources, !invert) : first.resources;
  const thens = then.byEnds ? ends(then.resources, invert) : then.resources;
  countPairs(state, then.id, firsts.length * thens.length);
  for (const one of firsts) {
    for (const other of thens) orderResources(state, one, firstTask, other, thenTask, flags);
  }
}

function ends(resources: readonly ResourceInstance[], last: boolean): readonly ResourceInstance[] {
  return last ? resources.slice(-1) : resources.slice(0, 1);
}

function orderAfterAny(
  state: ClusterState,
  first: OrderSet,
  firstTask: string,
  then: OrderSet,
  thenTask: string,
  flags: number,
): void {
  const any = clusterPseudo(state, `one-or-more:${first.id}`);
  any.flags |= ActionFlag.minRunnable;
  for (const resource of first.resources) {
    addOrdering(
      state,
      { resource, key: resource.key(firstTask) },
      { action: any },
      OrderFlag.minRunnable | OrderFlag.firstImpliesThenGraphed,
    );
  }
  for (const resource of then.resources) {
    addOrdering(
      state,
      { action: any },
      { resource, key: resource.key(thenTask) },
      flags | OrderFlag.unrunnableFirstBlocks,
    );
  }
}

/**
 * Unpacks an ordering that names a tag. Each side acts as a non-sequential set, whose members change one at a time if
 * the kind is `Serialize`. As with sets, the `then` action defaults to start.
 */
function unpackTags(
  state: ClusterState,
  resources: ConstraintResources,
  constraint: OrderConstraint,
  kind: Kind,
): void {
  const side = (id: string, task: string): OrderSet => ({
    id: `${constraint.id}-${id}`,
    resources: resources.expandSets([{ members: [id] }]).flatMap(({ names }) => resources.known(names)),
    task,
    sequential: false,
    byEnds: false,
    requireAll: true,
  });
  const first = side(constraint.first ?? '', constraint.firstAction ?? 'start');
  const then = side(constraint.then ?? '', constraint.thenAction ?? 'start');
  const symmetry = readSymmetry(constraint.symmetrical, kind);
  for (const set of [first, then]) orderWithinSet(state, set, kind, symmetry);
  orderSets(state, first, then, kind, symmetry);
  if (symmetry === 'symmetric') orderSets(state, then, first, kind, 'inverse');
}
