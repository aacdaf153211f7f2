import type { AttributeBlock } from './attributes.ts';
import type { Configuration } from './configuration.ts';
import type { Resource } from './resource.ts';
import { resourceBlocks, unconditionalBlocks } from './unconditional-blocks.ts';

/** Returns the value of a resource's attribute, or undefined if it is not set. */
export type ResourceValue = (resource: string, name: string) => string | undefined;

type Section = 'meta' | 'params' | 'utilization';

const READERS = new WeakMap<Configuration, Map<Section, ResourceValue>>();

/**
 * Returns a lookup of meta attributes for use outside the policy engine. Precedence: the resource, its template, its
 * parents, then the defaults. Blocks with rules are ignored. Cached per configuration.
 */
export function metaValues(configuration: Configuration): ResourceValue {
  return resourceValues(configuration, 'meta');
}

/** Like `metaValues`, for any section. Only meta attributes have defaults, and only primitives have utilization. */
export function resourceValues(configuration: Configuration, section: Section): ResourceValue {
  const readers = READERS.get(configuration) ?? new Map<Section, ResourceValue>();
  READERS.set(configuration, readers);
  const reader = readers.get(section) ?? readerOf(configuration, section);
  readers.set(section, reader);
  return reader;
}

function readerOf(configuration: Configuration, section: Section): ResourceValue {
  const { resources, templates, resourceDefaults } = configuration;
  const blockById = resourceBlocks(configuration);
  const ownersOf = new Map<string, readonly (readonly AttributeBlock[])[]>();
  const blocksOf = (owner: Partial<Record<Section, readonly AttributeBlock[]>>) => owner[section] ?? [];
  const defaults = section === 'meta' ? [resourceDefaults] : [];
  const visit = (resource: Resource, outer: readonly (readonly AttributeBlock[])[]): void => {
    const name = resource.kind === 'primitive' ? resource.template : undefined;
    const template = name === undefined ? undefined : templates.find(({ id }) => id === name);
    const owners = [blocksOf(resource), ...(template ? [blocksOf(template)] : []), ...outer];
    ownersOf.set(resource.id, [...owners, ...defaults]);
    for (const part of partsOf(resource)) visit(part, owners);
  };
  for (const resource of resources) visit(resource, []);
  return (resource, name) => {
    for (const blocks of ownersOf.get(resource) ?? []) {
      for (const { pairs } of unconditionalBlocks(blocks, { blockById })) {
        const pair = pairs.find((each) => each.name === name);
        if (pair?.value !== undefined) return pair.value;
      }
    }
    return undefined;
  };
}

function partsOf(resource: Resource): readonly Resource[] {
  if (resource.kind === 'primitive') return [];
  if (resource.kind === 'group') return resource.members;
  return resource.child === undefined ? [] : [resource.child];
}
