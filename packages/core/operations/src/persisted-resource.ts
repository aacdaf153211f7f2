import type { GraphAction, ResourceHistory } from '@holdfast/model';
import type { OperationDigests } from './operation-digests.ts';
import type { StartedInstance } from './started-instance.ts';

/**
 * The persisted state of a resource for a later incarnation: what it was started with. It never includes whether the
 * resource runs or what failed last, because a probe determines that and is newer than any record.
 */
export interface PersistedResource extends Pick<ResourceHistory, 'id' | 'class' | 'provider' | 'type'> {
  readonly started: OperationDigests;
  // The stored name for the instance.
  /** Absent in stores of format 1. */
  readonly copy?: StartedInstance;
  /** The position of the instance in the order of starts on this node. Absent before version 0.11.0. */
  readonly activeSince?: number;
}

/** Returns a probe of a persisted instance, with the parameters and options that it was started with. */
export function probeOf({ id, copy, class: standard, provider, type }: PersistedResource): GraphAction {
  return {
    id: 0,
    kind: 'resource',
    operation: 'monitor',
    operationKey: `${id}_monitor_0`,
    resource: { id, class: standard, ...(provider === undefined ? {} : { provider }), type },
    attributes: copy?.parameters ?? {},
    ...(copy?.options === undefined ? {} : { copyOptions: copy.options }),
    downed: [],
  };
}
