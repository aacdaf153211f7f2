import type { ProblemLevel } from '@holdfast/client';
import type { OperatorAction } from '../actions/operator-action.ts';

/** The cluster state that the dashboard displays, as one node sees it. */
export interface ClusterView {
  readonly cluster: string;
  /** The node that provided this view. */
  readonly answeredBy: string;
  readonly leader: string | null;
  readonly quorate: boolean;
  /** Milliseconds since `answeredBy` last had contact with the leader; null if it never has. */
  readonly ageMs: number | null;
  readonly level: ProblemLevel | 'well';
  /** A one-sentence summary of the cluster's health and redundancy. */
  readonly sentence: string;
  readonly problems: readonly ProblemView[];
  readonly members: readonly MemberView[];
  readonly resources: readonly ResourceView[];
  readonly fencing: FencingView;
  /** Progress of the current transition; absent if there is none. */
  readonly underWay?: string;
}

export interface ProblemView {
  readonly level: ProblemLevel;
  readonly text: string;
  /** When the problem began, in epoch milliseconds. */
  readonly sinceMs?: number;
  readonly atMs?: number;
  readonly cause?: string;
  /** A suggested command that addresses the problem. */
  readonly help?: string;
  /** The dashboard action equivalent to `help`, if there is one. */
  readonly deed?: OperatorAction;
}

export interface MemberView {
  readonly name: string;
  readonly level: ProblemLevel | 'well';
  /** The node's state for display, such as `online`. */
  readonly state: string;
  /** Labels such as `leads`, `witness` and `standby`. */
  readonly marks: readonly string[];
  readonly standby: boolean;
  readonly maintenance: boolean;
  /** The number of services with an instance on this node. */
  readonly runs: number;
  /** The forecast consequences of losing this node; absent if there is no forecast for it. */
  readonly loss?: string;
}

/** The state of an instance: `P` promoted, `U` unpromoted, `S` started, `!` failed, `~` in transition. */
export type InstanceMark = 'P' | 'U' | 'S' | '!' | '~';

export interface ResourceView {
  readonly id: string;
  /** The enclosing groups and clones, outermost first. */
  readonly parents: readonly string[];
  readonly agent: string;
  readonly level: ProblemLevel | 'well';
  /** The resource's state for display, such as `runs` or `failed`. */
  readonly state: string;
  readonly reason?: string;
  /** The state of the instance on each node, by node name. */
  readonly copies: Readonly<Record<string, InstanceMark>>;
  readonly disabled: boolean;
  readonly maintenance: boolean;
}

export interface FencingView {
  readonly level: ProblemLevel | 'well';
  /** A one-sentence description of the fencing setup. */
  readonly text: string;
  /** The most recent fencing operations, newest first. */
  readonly last: readonly { readonly text: string; readonly atMs: number; readonly isBad: boolean }[];
}

/** An incident in the cluster's history, with its causes and effects. */
export interface StoryView {
  /** The id to pass to `holdfast history show`. */
  readonly id: string;
  readonly atMs: number;
  readonly level: 'fault' | 'change' | 'note';
  readonly causes: readonly string[];
  readonly effects: readonly string[];
}
