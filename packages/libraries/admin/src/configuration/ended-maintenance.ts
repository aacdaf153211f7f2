import { findInBlocks } from '@holdfast/formats';
import {
  type AttributeBlock,
  type Configuration,
  isTrue,
  parseBoolean,
  type Resource,
} from '@holdfast/model';

/** Returns a sentence for each maintenance, standby and unmanaged state that a change ends. */
export function endedMaintenance(before: Configuration, after: Configuration): string[] {
  const remaining = new Set(maintenanceIn(after));
  return maintenanceIn(before).flatMap((each) => (remaining.has(each) ? [] : `the change ends ${each}`));
}

function maintenanceIn({ options, nodes, resources, resourceDefaults }: Configuration): string[] {
  return [
    ...ifOn(options, 'maintenance-mode', 'the maintenance of the cluster'),
    ...nodes.flatMap(({ name, attributes }) => [
      ...ifOn(attributes, 'maintenance', `the maintenance of node ${name}`),
      ...ifOn(attributes, 'standby', `the standby of node ${name}`),
    ]),
    ...inMeta(resourceDefaults, 'all resources'),
    ...resources.flatMap(inResource),
  ];
}

function inResource(resource: Resource): string[] {
  const own = inMeta(resource.meta, `resource ${resource.id}`);
  if (resource.kind === 'primitive') return own;
  if (resource.kind === 'group') return [...own, ...resource.members.flatMap(inResource)];
  return resource.child ? [...own, ...inResource(resource.child)] : own;
}

function inMeta(meta: readonly AttributeBlock[], subject: string): string[] {
  const isUnmanaged = parseBoolean(findInBlocks(meta, 'is-managed') ?? '') === false;
  return [
    ...ifOn(meta, 'maintenance', `the maintenance of ${subject}`),
    ...(isUnmanaged ? [`the unmanaged state of ${subject}`] : []),
  ];
}

function ifOn(blocks: readonly AttributeBlock[], name: string, text: string): string[] {
  return isTrue(findInBlocks(blocks, name)) ? [text] : [];
}
