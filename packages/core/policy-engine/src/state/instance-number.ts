import { instanceSuffixOf } from '@holdfast/model';
import type { ResourceInstance } from './resource-instance.ts';

/** Returns the number in an instance's id, or 0 if it has none. */
export function instanceNumber(instance: ResourceInstance): number {
  return instance.replica?.offset ?? Number(instanceSuffixOf(instance.id) ?? 0);
}
