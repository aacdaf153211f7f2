import type { NodeInstance } from './node-instance.ts';
import type { Discovery } from './node-table.ts';
import type { ResourceInstance } from './resource-instance.ts';
import type { Role } from './role.ts';

/** A resolved location constraint, with a score for each node that it applies to. */
export interface Location {
  readonly id: string;
  /** The id of the rule that gives the scores, if any. */
  readonly ruleId: string | undefined;
  readonly resource: ResourceInstance;
  /** The role that the constraint applies to. `Role.unknown` means any. */
  readonly role: Role;
  readonly discovery: Discovery;
  /** Whether the scores come from `#health` node attributes, by `node-health-strategy` or by a rule. */
  readonly isHealth: boolean;
  /** Node indexes and scores, in node order. Scores suspended by `move-back-after` are 0. */
  nodes: readonly { readonly index: number; readonly score: number }[];
}

/** A node preference that `move-back-after` currently suspends. */
export interface DelayedFailback {
  readonly resource: ResourceInstance;
  readonly node: NodeInstance;
  readonly score: number;
  /** Epoch second at which the preference takes effect. */
  readonly atSeconds: number;
  /** The delay as written in the configuration. */
  readonly after: string;
}

/** A colocation that places `dependent` with (score > 0) or away from (score < 0) `primary`. */
export interface Colocation {
  readonly id: string;
  readonly dependent: ResourceInstance;
  readonly primary: ResourceInstance;
  readonly dependentRole: Role;
  readonly primaryRole: Role;
  readonly score: number;
  /** The attribute whose value must match between nodes. If undefined, the nodes must be identical. */
  readonly nodeAttribute: string | undefined;
  /** Whether the dependent's preferences may move an active primary. */
  readonly influence: boolean;
  /** Whether the colocation is implicit (group members, bundles) instead of configured. */
  readonly internal: boolean;
}

export type LossPolicy = 'stop' | 'demote' | 'fence' | 'freeze';

export interface TicketDependency {
  readonly id: string;
  readonly resource: ResourceInstance;
  readonly ticket: Ticket;
  readonly role: Role;
  readonly lossPolicy: LossPolicy;
}

export interface Ticket {
  readonly id: string;
  /** Whether the ticket appears in the status, because it has been granted or revoked before. */
  known: boolean;
  granted: boolean;
  standby: boolean;
  lastGranted: string | undefined;
  readonly attributes: Map<string, string>;
}
