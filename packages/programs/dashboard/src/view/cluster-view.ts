import type { LinkRow } from '@holdfast/admin';
import type { ProblemLevel } from '@holdfast/client';
import type { OperatorAction } from '../actions/operator-action.ts';

/** The cluster state that the dashboard displays, as one node sees it. */
export interface ClusterView {
  readonly cluster: string;
  /** The node that provided this view. */
  readonly answeredBy: string;
  readonly leader: string | null;
  readonly quorate: boolean;
  /** The log index of the status. It grows also with a change that moves nothing, which the panels must follow. */
  readonly appliedIndex: number;
  /** Milliseconds since `answeredBy` last had contact with the leader; null if it never has. */
  readonly ageMs: number | null;
  readonly level: ProblemLevel | 'well';
  /** A one-sentence summary of the cluster's health and redundancy. */
  readonly sentence: string;
  readonly problems: readonly ProblemView[];
  /** The open incidents, most severe first. */
  readonly incidents: readonly IncidentView[];
  readonly members: readonly NodeView[];
  readonly resources: readonly ResourceView[];
  readonly fencing: FencingView;
  readonly links: readonly LinkRow[];
  /** This site's tickets; absent if it has none. */
  readonly tickets?: readonly TicketView[];
  /** Progress of the current transition; absent if there is none. */
  readonly underWay?: string;
}

export interface TicketView {
  readonly id: string;
  /** The ticket's state for display, such as `revoked`. */
  readonly state: string;
  readonly isLapsed: boolean;
}

export interface ProblemView {
  readonly level: ProblemLevel;
  readonly text: string;
  /** When the problem began, in epoch milliseconds. */
  readonly sinceMs?: number | undefined;
  readonly atMs?: number | undefined;
  readonly cause?: string | undefined;
  /** What to do or to check before `help` is run. It must be shown with that command. */
  readonly condition?: string;
  /** A suggested command that addresses the problem. */
  readonly help?: string;
  /** The dashboard action equivalent to `help`, if there is one. */
  readonly action?: OperatorAction;
  /** The URL of the runbook on this server; absent if there is none. */
  readonly runbook?: string;
  /** Set if an incident or `FencingView.failures` already reports this problem. */
  readonly reportedBy?: 'incident' | 'fencing';
}

export interface IncidentView extends ProblemView {
  /** The id to pass to `holdfast history incident`. */
  readonly id: string;
  readonly acknowledged?: { readonly by: string; readonly atMs: number };
}

export interface NodeView {
  readonly name: string;
  readonly level: ProblemLevel | 'well';
  /** The node's state for display, such as `online`. */
  readonly state: string;
  /** Labels such as `leads`, `witness` and `standby`. */
  readonly marks: readonly string[];
  readonly standby: boolean;
  readonly maintenance: boolean;
  /** The `host:port` of each link; absent if the leader is too old to report them. */
  readonly addresses?: readonly string[];
  /** The number of services with an instance on this node. */
  readonly runs: number;
  /** Set if the cluster or the responding node cannot tell what runs on this node. */
  readonly unknown?: true;
  /** Set if `holdfast status` suggests `node confirm` for this node. */
  readonly awaitsConfirmation?: true;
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
  /** Set if the resource has `guarantee=availability`. */
  readonly prefersAvailability?: true;
  readonly level: ProblemLevel | 'well';
  /** The resource's state for display, such as `runs` or `failed`. */
  readonly state: string;
  readonly reason?: string;
  /** What is wrong with the resource; absent if nothing is. */
  readonly failure?: FailureView;
  /** The state of the instance on each node, by node name. It is sent to the browser under this name. */
  readonly copies: Readonly<Record<string, InstanceMark>>;
  /** The nodes on which the resource was last seen, and whose present state is unknown. */
  readonly lastSeen?: readonly string[];
  /** The nodes on which the resource has a failure that has not been cleaned up. */
  readonly failedOn?: readonly string[];
  readonly disabled: boolean;
  readonly maintenance: boolean;
}

export interface FailureView {
  readonly cause: string;
  /** When the cluster tries again, or why it does not. */
  readonly retry?: string;
  /** The command to run next; absent while the cluster is recovering the resource. */
  readonly help?: string;
}

export interface FencingView {
  readonly level: ProblemLevel | 'well';
  /** A one-sentence description of the fencing setup. */
  readonly text: string;
  /** Failed fencing operations and failed or unreachable devices. An incident among them has its `id`. */
  readonly failures: readonly (ProblemView | IncidentView)[];
  /** The most recent fencing operations, newest first. */
  readonly last: readonly { readonly text: string; readonly atMs: number; readonly isBad: boolean }[];
}

/** The latest entries of the history. */
export interface HistoryView {
  /** Null if the history has never been read. */
  readonly stories: readonly StoryView[] | null;
  /** Set if the latest read has failed: the time of the last one that succeeded, in epoch milliseconds. */
  readonly asOfMs?: number;
}

/** An entry of the cluster's history, with its causes and effects. */
export interface StoryView {
  /** The id to pass to `holdfast history show`. */
  readonly id: string;
  readonly atMs: number;
  readonly level: 'fault' | 'change' | 'note';
  readonly causes: readonly string[];
  readonly effects: readonly string[];
  /** How many times the entry occurred; absent if once. */
  readonly repeats?: number;
}

/** The incidents and outages of the last hour, day and week. */
export interface TimelineView {
  /** A period that just fits the current outage; absent if there is none. */
  readonly outage?: PeriodView;
  readonly hour: PeriodView;
  readonly day: PeriodView;
  readonly week: PeriodView;
  /** `partial`: some events are missing. `unavailable`: the history cannot be read, so nothing is known. */
  readonly coverage: 'complete' | 'partial' | 'unavailable';
}

/** A time range in epoch milliseconds. */
export interface Span {
  readonly sinceMs: number;
  readonly untilMs: number;
}

export interface PeriodView extends Span {
  /** Oldest first. */
  readonly incidents: readonly (Span &
    Pick<IncidentView, 'id' | 'level' | 'text' | 'acknowledged' | 'runbook'> & { readonly open: boolean })[];
  /** The resources that are down now come first, and deleted ones last. Otherwise the longest is first. */
  readonly downtime: readonly {
    readonly resource: string;
    readonly totalMs: number;
    readonly outages: readonly Span[];
  }[];
}
