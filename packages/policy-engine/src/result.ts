import type { ActionGraph, Configuration } from '@holdfast/model';
import type { InstanceState } from './explain/instance-state.ts';
import type { NodeStanding } from './explain/node-standing.ts';
import type { ClusterState, ScoreLine, UtilizationLine } from './state/cluster-state.ts';
import type { ScoreChange } from './state/score-journal.ts';

/** Options of `computeTransition` besides the cluster's own information. */
export interface ComputeOptions {
  /** Epoch seconds that count as now. @default `execution-date` of the header, else 0 */
  readonly nowSeconds?: number;
  /**
   * Note what makes up each score while it is computed. Without it reading `explanation` computes everything again.
   * @default false
   */
  readonly explain?: boolean;
  /** The configuration in which references by id are looked up, when the input has a part of it. @default the input's */
  readonly definitions?: Configuration;
  /** Keep the scores of every step for output. @default true */
  readonly scores?: boolean;
  /**
   * Decide exactly as Pacemaker does, including the cases in which Holdfast deliberately differs (listed in README.md).
   * Only `crm_simulate` and comparisons with Pacemaker set this. @default false
   */
  readonly pacemakerCompatible?: boolean;
}

/** Decisions, in the words of the reference's transition summary. */
export type DecisionVerb =
  | 'Start'
  | 'Stop'
  | 'Move'
  | 'Recover'
  | 'Restart'
  | 'Migrate'
  | 'Reload'
  | 'Promote'
  | 'Demote'
  | 'Re-promote'
  | 'Fence (reboot)'
  | 'Fence (off)'
  | 'Fence (on)'
  | 'Fence (poweroff)';

/** One line of the transition summary: what is decided for one resource or node. */
export interface Decision {
  readonly verb: DecisionVerb | string;
  /** Resource instance, or node for fencing. */
  readonly subject: string;
  readonly fromRole?: string;
  readonly toRole?: string;
  readonly fromNode?: string;
  readonly toNode?: string;
  /** Text after `due to`, or the quoted reason of fencing. */
  readonly reason?: string;
  /** Wanted, but impossible now. */
  readonly blocked: boolean;
}

/** Why a resource was placed on one node, or not. */
export interface NodeExplanation {
  readonly node: string;
  readonly score: number;
  /** Changes that made up the score: they add up to it. */
  readonly contributions: readonly ScoreChange[];
  readonly chosen: boolean;
  /** Why the resource is not here. Absent on the chosen node. */
  readonly whyNot?: string;
}

/** Why one action is wanted, and what keeps it from running. */
export interface ActionExplanation {
  readonly key: string;
  readonly node?: string;
  /** Why it is wanted or impossible. */
  readonly reason?: string;
  readonly runnable: boolean;
  /** Keys of unrunnable actions it waits for. */
  readonly blockedBy: readonly string[];
}

/** Placement and actions of one resource, explained. */
export interface ResourceExplanation {
  readonly resource: string;
  /** The lines of the transition summary about it. */
  readonly decisions: readonly Decision[];
  readonly nodes: readonly NodeExplanation[];
  readonly actions: readonly ActionExplanation[];
}

/** Everything one computation decides. */
export interface PolicyResult {
  readonly graph: ActionGraph;
  /** Unsorted, as recorded while placing. */
  readonly scores: readonly ScoreLine[];
  /** The same with what resources take of the capacities of their nodes, in the order of the placement. */
  readonly placement: readonly (ScoreLine | UtilizationLine)[];
  readonly decisions: readonly Decision[];
  /** State of every copy of every primitive, before anything was decided. */
  readonly instances: readonly InstanceState[];
  /** The same of the nodes. */
  readonly nodes: readonly NodeStanding[];
  /** State after the computation; see state/role.ts for the conventions. */
  readonly state: ClusterState;
  readonly explanation: readonly ResourceExplanation[];
  readonly warnings: readonly string[];
}
