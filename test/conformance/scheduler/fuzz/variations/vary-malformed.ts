import type { RandomChoices } from '../random.ts';
import { CLONE_META, CLUSTER_OPTIONS, RESOURCE_META } from './known-values.ts';
import { allPrimitives, allResources, type Cluster, setPair } from './mutable-cluster.ts';

type Variation = (random: RandomChoices, cluster: Cluster) => void;

/** Mutations that imitate configuration mistakes, each with its probability. */
const MALFORMED: readonly (readonly [Variation, number])[] = [
  [setMalformedValue, 0.06],
  [constrainCloneChild, 0.04],
  [addRecurringOperation, 0.03],
  [dropMembershipField, 0.02],
  [removeConfiguredNode, 0.02],
  [mixAgents, 0.02],
];

export function varyMalformed(random: RandomChoices, cluster: Cluster): void {
  for (const [vary, chance] of MALFORMED) if (random.chance(chance)) vary(random, cluster);
}

const TEXTS = ['', 'never', '2', '-1', '1.5', '10 s', 'INFINITY', 'TRUE', 'stopped', '#default', '1min'];

/** Sets an option or meta-attribute to a value that may be invalid for it. */
function setMalformedValue(random: RandomChoices, cluster: Cluster): void {
  const text = random.pick(TEXTS);
  if (random.chance(0.3)) {
    const name = random.pick(Object.keys(CLUSTER_OPTIONS));
    setPair(cluster.configuration.options, 'cib-bootstrap-options', name, text);
    return;
  }
  const resources = allResources(cluster);
  if (resources.length === 0) return;
  const resource = random.pick(resources);
  const known = resource.kind === 'clone' ? { ...CLONE_META, ...RESOURCE_META } : RESOURCE_META;
  setPair(resource.meta, `${resource.id}-meta`, random.pick(Object.keys(known)), text);
}

/** Adds a constraint whose resource set names the child of a clone instead of the clone. */
function constrainCloneChild(random: RandomChoices, { configuration }: Cluster): void {
  const { resources, constraints } = configuration;
  const cloned = resources.flatMap((each) => (each.kind === 'clone' ? [each.child.id] : []));
  const others = resources.filter(({ kind }) => kind !== 'clone').map(({ id }) => id);
  if (cloned.length === 0 || others.length < 2) return;
  const members = [...others];
  members.splice(random.integer(0, members.length), 0, random.pick(cloned));
  const id = `cloned${constraints.length}`;
  const sets = [{ id: `${id}-set`, members, attributes: {} }];
  constraints.push(
    random.pick([
      { kind: 'ticket', id, ticket: 'ticketA', sets },
      { kind: 'order', id, sets },
      { kind: 'colocation', id, score: random.pick(['INFINITY', '-INFINITY']), sets },
    ]),
  );
}

/** Adds a recurring operation that is not a monitor. */
function addRecurringOperation(random: RandomChoices, cluster: Cluster): void {
  const own = allPrimitives(cluster).filter(({ template }) => template === undefined);
  if (own.length === 0) return;
  const { id, operations } = random.pick(own);
  const name = random.pick(['reload', 'status', 'validate-all', 'promote']);
  operations.push({ id: `${id}-${name}-20s`, name, attributes: { interval: '20s' }, params: [], meta: [] });
}

function dropMembershipField(random: RandomChoices, { status }: Cluster): void {
  const members = status.nodes.filter(({ remoteNode }) => !remoteNode);
  if (members.length > 0) delete random.pick(members)[random.pick(['join', 'expected', 'crmd'] as const)];
}

/** Removes a node from the configuration but keeps its node state. */
function removeConfiguredNode(random: RandomChoices, { configuration }: Cluster): void {
  if (configuration.nodes.length > 1)
    configuration.nodes.splice(random.integer(0, configuration.nodes.length - 1), 1);
}

/** Makes one member of a cloned group an LSB resource, which cannot be promoted. */
function mixAgents(random: RandomChoices, cluster: Cluster): void {
  const groups = cluster.configuration.resources.flatMap((each) =>
    each.kind === 'clone' && each.child.kind === 'group' ? [each.child] : [],
  );
  if (groups.length === 0) return;
  const member = random.pick(random.pick(groups).members);
  member.class = 'lsb';
  delete member.provider;
}
