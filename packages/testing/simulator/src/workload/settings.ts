import type { AttributeBlock, OperationDefinition, Primitive, Resource } from '@holdfast/model';
import { SeededRandom } from '../world/random.ts';
import type { World } from '../world/world.ts';
import { block, type ClusterDesign } from './cluster-design.ts';

const STREAM = 0x73657474;
const BLOCK = 'settings';
/** The operator repeats a change this often, because the first requests after the faults may find no leader. */
const ATTEMPTS = 5;
const ATTEMPT_MS = 5000;

/**
 * Returns the design with delayed operations, notifications, shutdown locks, and deleted resources that keep running.
 * They are drawn from a separate random stream, so that the rest of the seed is unaffected.
 */
export function withSettings(design: ClusterDesign, seed: number): ClusterDesign {
  const random = new SeededRandom(seed ^ STREAM);
  const delayed = (operation: OperationDefinition): OperationDefinition => {
    if (!random.chance(0.4)) return operation;
    const delay =
      operation.name === 'monitor' && random.chance(0.3)
        ? { 'interval-origin': '2020-01-01 00:00:03Z' }
        : { 'start-delay': random.pick(['500ms', '2s', '5s']) };
    return { ...operation, attributes: { ...operation.attributes, ...delay } };
  };
  const ofPrimitive = (each: Primitive): Primitive => ({ ...each, operations: each.operations.map(delayed) });
  const ofResource = (each: Resource): Resource => {
    if (each.kind === 'group') return { ...each, members: each.members.map(ofPrimitive) };
    if (each.kind === 'clone') {
      const meta = [...each.meta, block(`${each.id}-${BLOCK}`, { notify: String(seed % 2 === 0) })];
      return { ...each, meta, child: ofResource(each.child) as typeof each.child };
    }
    return each.kind === 'primitive' ? ofPrimitive(each) : each;
  };
  const options = block(BLOCK, {
    'shutdown-lock': String(random.chance(0.7)),
    'shutdown-lock-limit': random.pick(['0', '5s', '60s']),
    'stop-removed-resources': String(random.chance(0.5)),
  });
  const moreOptions = [...(design.moreOptions ?? []), options];
  return { ...design, resources: design.resources.map(ofResource), moreOptions };
}

/** Makes the cluster stop the deleted resources, which the final checks expect to be gone. */
export function stopRemovedResources(world: World): void {
  const drawn = world.design.moreOptions?.find(({ id }) => id === BLOCK) as AttributeBlock;
  const value = { ...drawn, pairs: drawn.pairs.filter(({ name }) => name !== 'stop-removed-resources') };
  const change = { operations: [{ kind: 'put', entity: { kind: 'options', value } }] };
  const { hostNames } = world.design;
  for (let attempt = 0; attempt < ATTEMPTS; attempt++)
    world.queue.after((attempt + 1) * ATTEMPT_MS, () => {
      const host = hostNames[attempt % hostNames.length] as string;
      world.request(host, { kind: 'change', change, origin: BLOCK }, () => undefined);
    });
}
