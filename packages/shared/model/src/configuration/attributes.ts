import type { Rule } from './rule.ts';

/** A name-value pair (`nvpair`). The value is kept as the operator wrote it; the policy engine interprets it. */
export interface NameValue {
  readonly id?: string;
  /** May be absent only if `idRef` is set. */
  readonly name?: string;
  /** If absent, the name is set without a value, which removes an inherited value. */
  readonly value?: string;
  /** Reference to another name-value pair by id. */
  readonly idRef?: string;
}

/** A block of attributes (`instance_attributes`, `meta_attributes`, `utilization`, `cluster_property_set`). */
export interface AttributeBlock extends Pick<Annotated, 'comments'> {
  readonly id?: string;
  /** Id of another block to use. If set, all other fields are absent or empty. */
  readonly idRef?: string;
  /** Evaluation priority as a string; the highest is evaluated first. Default 0. */
  readonly score?: string;
  /** At most one top-level rule in current configurations; older ones may hold several. */
  readonly rules: readonly Rule[];
  readonly pairs: readonly NameValue[];
}

/** A section of an element. Section order has no effect, but is preserved for display. */
export type Section = 'params' | 'meta' | 'utilization' | 'operations';

/** How the operator laid out an object. Used only to display it the same way; it affects no decision. */
export interface Annotated {
  /**
   * The section of each block, in written order (`params` is `instance_attributes`). The default order is params, meta,
   * utilization, operations; blocks that are not listed follow in that order.
   */
  readonly sectionOrder?: readonly Section[];
  /** Comments before or inside the object, without their comment markers. */
  readonly comments?: readonly string[];
}
