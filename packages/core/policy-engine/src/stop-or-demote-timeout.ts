import {
  type ClusterInformation,
  type Configuration,
  type EndingTimeout,
  primitivesOf,
  TIMEOUT_LIMIT,
} from '@holdfast/model';
import { findOperation, operationMeta } from './steps/operation-meta.ts';
import { unpackCluster } from './unpack/cluster.ts';

const DEFAULT: EndingTimeout = { ms: 20_000, isLimit: false };

/** Identifies a stop or demote that is executed outside a transition. */
export interface StopTimeoutQuery {
  /** Configured id of a primitive, without an instance number. */
  readonly resource: string;
  readonly task: 'stop' | 'demote';
  /** The current time in epoch seconds, for date rules in the operation defaults. */
  readonly nowSeconds: number;
  /** UTC offset of the calling host. @default 0 */
  readonly utcOffsetSeconds?: number;
}

/** Returns the timeout that a transition would give a stop or demote (20 s by default). */
export function endingTimeout(configuration: Configuration, query: StopTimeoutQuery): EndingTimeout {
  const { resource, task, nowSeconds, utcOffsetSeconds = 0 } = query;
  // Only this primitive is unpacked, because its operations do not depend on its parents or on other resources.
  const primitive = configuration.resources.flatMap(primitivesOf).find(({ id }) => id === resource);
  if (primitive === undefined) return DEFAULT;
  const alone: ClusterInformation = {
    header: {},
    utcOffsetSeconds,
    configuration: { ...configuration, resources: [primitive], constraints: [], nodes: [], tags: [] },
    status: { nodes: [], tickets: [] },
  };
  const state = unpackCluster(alone, { definitions: configuration, nowSeconds });
  const instance = state.allResources.find(({ isPrimitive }) => isPrimitive);
  if (instance === undefined) return DEFAULT;
  const config = findOperation(instance, task, 0, true);
  const meta = operationMeta(state, instance, { node: undefined, task, intervalMs: 0, config });
  return { ms: Number(meta.get('timeout') ?? DEFAULT.ms), isLimit: meta.has(TIMEOUT_LIMIT) };
}
