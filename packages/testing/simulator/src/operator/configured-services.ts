import { type AttributeBlock, type Configuration, isTrue, primitivesOf, resourceIdOf } from '@holdfast/model';
import { DATABASE, PROMOTED_DATABASE } from '../workload/extras.ts';
import { serviceOf } from '../world/service-name.ts';

// Looks up an attribute without the model's functions, so that checkers share no bugs with the code under test.

function attributeOf(blocks: readonly AttributeBlock[], name: string): string | undefined {
  return blocks.flatMap(({ pairs }) => pairs).find((pair) => pair.name === name)?.value;
}

/** Returns the ids of the primitives that are services, as opposed to fence devices. */
export function primitiveIds({ resources, templates }: Configuration): string[] {
  return resources.flatMap(primitivesOf).flatMap((primitive) => {
    const { type } = templates.find(({ id }) => id === primitive.template) ?? primitive;
    return type === 'Dummy' || type === 'Stateful' ? primitive.id : [];
  });
}

/** Returns the names under which the hosts run a primitive: its instances and its promoted role. */
export function servicesOfPrimitive(id: string): string[] {
  const service = serviceOf(id);
  if (service === DATABASE) return [DATABASE, PROMOTED_DATABASE];
  return service === 'worker' ? ['worker:0', 'worker:1'] : [service];
}

export function isClusterInMaintenance({ options }: Configuration): boolean {
  return isTrue(attributeOf(options, 'maintenance-mode'));
}

function isNodeInMaintenance({ nodes }: Configuration, host: string): boolean {
  return isTrue(attributeOf(nodes.find(({ name }) => name === host)?.attributes ?? [], 'maintenance'));
}

/** Returns true if a resource instance on a host is unmanaged or in maintenance. */
export function isUnmanaged(configuration: Configuration, instance: string, host: string): boolean {
  if (isClusterInMaintenance(configuration) || isNodeInMaintenance(configuration, host)) return true;
  const id = resourceIdOf(instance);
  return configuration.resources.some((resource) => {
    const primitive = primitivesOf(resource).find((each) => each.id === id);
    if (!primitive) return false;
    const meta = [...primitive.meta, ...resource.meta];
    return isTrue(attributeOf(meta, 'maintenance')) || attributeOf(meta, 'is-managed') === 'false';
  });
}
