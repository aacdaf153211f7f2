import type { ClusterInformation } from '@holdfast/model';
import type { LevelDifference } from '../levels.ts';
import { withoutRenumbering } from './interchangeable-instances.ts';
import { promotedByAttribute, withoutPromotedByAttribute } from './promoted-by-attribute.ts';

/**
 * An accepted difference from Pacemaker 3.0.0. Either the recorded conformance results of 2026 are newer and take
 * precedence, or Holdfast differs intentionally.
 */
export interface AcceptedDifference {
  readonly name: string;
  /** Returns whether the cluster has the feature that causes this difference. */
  applies(cluster: ClusterInformation): boolean;
  /** Removes the explained facts from a difference at any level, given the difference in the decisions. */
  without(
    cluster: ClusterInformation,
    decisions: LevelDifference,
    difference: LevelDifference,
  ): LevelDifference;
}

export const ACCEPTED_DIFFERENCES: readonly AcceptedDifference[] = [
  {
    // This is intentional: anonymous instances are indistinguishable. Pacemaker 3.0.0 also considers node order.
    name: 'anonymous instances are interchangeable: the same is done on each node, to other numbers',
    applies: ({ configuration }) => configuration.resources.some(({ kind }) => kind === 'clone'),
    without: withoutRenumbering,
  },
  {
    // See the recorded case `promotable-colocation-with-node-attribute`.
    name: 'promoted instances are with a role of others by an attribute of nodes (3.0.0: on the same node only)',
    applies: (cluster) => promotedByAttribute(cluster).size > 0,
    without: withoutPromotedByAttribute,
  },
];
