import type { ActionGraph, Configuration } from '@holdfast/model';
import type { InstanceState } from './explain/instance-state.ts';
import type { NodeModes } from './explain/node-modes.ts';
import type { ClusterState, ScoreLine, UtilizationLine } from './state/cluster-state.ts';
import type { ScoreChange } from './state/score-journal.ts';

export interface ComputeOptions {
  /** The current time in epoch seconds. @default `execution-date` of the header, else 0 */
  readonly nowSeconds?: number;
  /** Record score contributions. Without this, reading `explanation` computes everything again. @default false */
  readonly explain?: boolean;
  /** The configuration that resolves `id-ref` when the input holds only part of it. @default the input's */
  readonly definitions?: Configuration;
  /** Start nothing on an unready node, as a forecast assumes. @default false */
  readonly needsReadyNodes?: boolean;
  /** Keep the scores of every step for output. @default true */
  readonly scores?: boolean;
  /**
   * Decide exactly as Pacemaker does, including the cases in which Holdfast deliberately differs (listed in README.md).
   * Only `crm_simulate` and comparisons with Pacemaker set this. @default false
   */
  readonly pacemakerCompatible?: boolean;
}

/** The verbs of Pacemaker's transition summary. */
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

/** The fencing operation of each verb that denotes fencing. */
export const FENCING_OPERATIONS: ReadonlyMap<string, string> = new Map(
  ['reboot', 'off', 'on', 'poweroff'].map((operation) => [`Fence (${operation})`, operation]),
);

/** One line of the transition summary: the decision for one resource or node. */
export interface Decision {
  readonly verb: DecisionVerb | string;
  /** The resource instance, or the node for fencing. */
  readonly subject: string;
  readonly fromRole?: string;
  readonly toRole?: string;
  readonly fromNode?: string;
  readonly toNode?: string;
  /** Text after `due to`, or the quoted reason of fencing. */
  readonly reason?: string;
  /** Whether the action is required but currently unrunnable. */
  readonly blocked: boolean;
}

/** Why a node was or was not chosen for a resource. */
export interface NodeExplanation {
  readonly node: string;
  readonly score: number;
  /** The changes that add up to the score. */
  readonly contributions: readonly ScoreChange[];
  readonly chosen: boolean;
  /** Why the node was not chosen. Absent for the chosen node. */
  readonly whyNot?: string;
}

/** Why an action is required, and which actions block it. */
export interface ActionExplanation {
  readonly key: string;
  readonly node?: string;
  /** Why the action is required or unrunnable. */
  readonly reason?: string;
  readonly runnable: boolean;
  /** The unrunnable action that `reason` names. A pseudo-action of the cluster has no resource. */
  readonly blocker?: { readonly resource: string | undefined; readonly task: string };
  /** Keys of the unrunnable actions that it waits for. */
  readonly blockedBy: readonly string[];
}

/** The explanation of one resource's placement and actions. */
export interface ResourceExplanation {
  readonly resource: string;
  /** The resource's lines in the transition summary. */
  readonly decisions: readonly Decision[];
  readonly nodes: readonly NodeExplanation[];
  readonly actions: readonly ActionExplanation[];
  /** Why the instance may not start on any node. */
  readonly hold?: string;
}

/** The result of one scheduler run. */
export interface PolicyResult {
  readonly graph: ActionGraph;
  /** Node scores, unsorted, as recorded during assignment. */
  readonly scores: readonly ScoreLine[];
  /** Node scores together with utilization lines, in order of assignment. */
  readonly placement: readonly (ScoreLine | UtilizationLine)[];
  readonly decisions: readonly Decision[];
  /** The state of every primitive instance before scheduling. */
  readonly instances: readonly InstanceState[];
  /** The standby and maintenance modes of every node before scheduling. */
  readonly nodes: readonly NodeModes[];
  /** The working state after scheduling. See `role.ts` for its conventions. */
  readonly state: ClusterState;
  readonly explanation: readonly ResourceExplanation[];
  readonly warnings: readonly string[];
}
