import type { ResourceHistory } from '@holdfast/model';
import type { OperationDigests } from './operation-digests.ts';
import type { StartedInstance } from './started-instance.ts';

/**
 * The persisted state of a resource for a later incarnation: what it was started with. It never includes whether the
 * resource runs or what failed last, because a probe determines that and is newer than any record.
 */
export interface PersistedResource extends Pick<ResourceHistory, 'id' | 'class' | 'provider' | 'type'> {
  readonly started: OperationDigests;
  /** Absent in stores of format 1. */
  readonly copy?: StartedInstance;
}
