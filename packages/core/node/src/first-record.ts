import type { NodeContact } from '@holdfast/protocol';

/** Key of the record that initializes a node's store. The daemon writes it once; the node never changes it. */
export const FIRST_RECORD_KEY = 'member';

/**
 * The record that the daemon writes before a node's first `start`, either in `cluster init` (`founder`) or after the
 * leader has accepted its join (`joiner`). A founder with an empty log makes itself the only voter; a joiner waits for
 * the log as a learner. Calling `start` without this record is an error.
 */
export interface FirstRecord {
  readonly origin: 'founder' | 'joiner';
  readonly clusterUuid: string;
  readonly clusterName: string;
  readonly name: string;
  readonly peerId: string;
  /** Nodes to connect to until the member list has been read from the log. Includes this node. */
  readonly members: readonly NodeContact[];
}
