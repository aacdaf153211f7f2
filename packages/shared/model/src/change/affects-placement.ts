import type { Configuration } from '../configuration/configuration.ts';
import type { Resource } from '../configuration/resource.ts';
import type { ConfigurationChange } from './configuration-change.ts';

/** Returns true if a change may affect placement. Changes to parameters and operations alone do not. */
export function affectsPlacement({ operations }: ConfigurationChange, before: Configuration): boolean {
  const known = new Map(before.resources.map((each) => [each.id, each]));
  return operations.some((each) => {
    if (each.kind === 'delete') return each.entityKind !== 'resource';
    const { entity } = each;
    if (entity.kind !== 'resource') return true;
    const old = known.get(entity.value.id);
    return old !== undefined && placementKey(old) !== placementKey(entity.value);
  });
}

function placementKey(resource: Resource): string {
  return JSON.stringify(resource, (key, value: unknown) =>
    key === 'params' || key === 'operations' ? undefined : value,
  );
}
