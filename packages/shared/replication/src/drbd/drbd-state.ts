import { privateAttribute } from '@holdfast/model';

const FLAGS = [
  /** I/O is suspended until the peer is fenced. */
  'suspended-for-fencing',
  /** I/O is suspended by an operator, or for lack of data or of DRBD's own quorum. */
  'suspended',
  /** A primary has lost DRBD's own quorum, and fails I/O instead of suspending it. */
  'no-quorum',
  /** DRBD does not try to connect to a peer. */
  'standalone',
  'disconnected',
  'resyncing',
  'diskless',
  'inconsistent',
  /** The data is consistent, but is or may be older than a peer's. */
  'outdated',
  /** The local data is up to date, and a connected primary replicates to it. */
  'current',
  /** A connected peer has up-to-date data. */
  'peer-current',
  /** The node's settings of DRBD have no fencing, so the cluster does not promote there. */
  'unfenced',
] as const;

/** A fact about a DRBD resource on one node. */
export type DrbdFlag = (typeof FLAGS)[number];
/** The state of a DRBD resource on one node, over all its volumes and peers. */
export type DrbdState = readonly DrbdFlag[];

const PREFIX = privateAttribute('drbd-state-');

/** Returns the node attribute with a primitive's DRBD state. The attribute is unset while the state is unknown. */
export function drbdStateAttribute(primitive: string): string {
  return `${PREFIX}${primitive}`;
}

export function isDrbdState(attribute: string): boolean {
  return attribute.startsWith(PREFIX);
}

/** Encodes a state as the value of the attribute. */
export function drbdStateToText(state: DrbdState): string {
  return state.join(',') || 'none';
}

/** Decodes the value of the attribute. Flags of a newer version are ignored. */
export function drbdStateFromText(text: string | undefined): DrbdState | undefined {
  const words = text?.split(',');
  return words && FLAGS.filter((flag) => words.includes(flag));
}

/**
 * Returns the nodes that could take over from a primary with all its data. The primary and the successor must both
 * report that, because either may be the first to notice a broken connection. An unknown state qualifies no node.
 */
export function drbdSuccessors(
  primary: string,
  nodes: readonly string[],
  stateOf: (node: string) => DrbdState | undefined,
): string[] {
  if (!stateOf(primary)?.includes('peer-current')) return [];
  return nodes.filter((node) => node !== primary && stateOf(node)?.includes('current'));
}
