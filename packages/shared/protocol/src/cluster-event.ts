import type { DrillReport } from './drills.ts';
import type { Incident, Outage } from './incident.ts';

/** An event as logged by the node on which it occurred. */
export interface ClusterEvent {
  readonly level: 'debug' | 'info' | 'warn' | 'error' | 'fatal';
  /** Stable name, e.g. `member-lost`. */
  readonly event: string;
  readonly message: string;
  readonly fields: Readonly<Record<string, unknown>>;
  /** Epoch milliseconds. */
  readonly atMs: number;
}

/** One action of a transition, as announced before the transition starts. */
export interface PlannedStep {
  readonly operation: string;
  readonly resource: string;
  readonly node: string;
}

/** The kind of event that calls for a transition. `request`: an operator's command that changes no configuration. */
export type CauseType =
  'configuration' | 'request' | 'attribute' | 'timer' | 'operation' | 'membership' | 'other';

/**
 * The fields of each cluster event, by event name. The history and alerts are built from these events, so code that
 * logs one must supply its fields. Each comment starts with the event's source: all nodes, the leader, or the local
 * node.
 */
export interface EventFields {
  /** All nodes: an audit record from the replicated log, such as a change or a fencing. See AuditRecord. */
  audit: {
    readonly index: number;
    /** The configuration version that the change produced. Present only in the history. */
    readonly version?: number;
    readonly who: string;
    readonly action: string;
    readonly reason: string;
    /** Time of the request in epoch milliseconds. A node that is catching up logs the event later. */
    readonly atMs: number;
    readonly host?: string;
    readonly difference?: readonly string[];
  };
  /** Leader: a node's transient attributes changed, excluding fail counts. Null means deleted. */
  attributes: {
    readonly node: string;
    readonly changes: Readonly<Record<string, string | null>>;
  };
  /** Leader: a non-empty transition has started. */
  transition: {
    /** `TERM.NUMBER` */
    readonly transition: string;
    readonly actions: number;
    /** The events that triggered the transition, oldest first. */
    readonly causes: readonly string[];
    /** The type of each of `causes`; absent before version 0.11.0. */
    readonly causeTypes?: readonly CauseType[];
    /** The first actions of the transition, excluding notifications and bookkeeping. */
    readonly steps: readonly PlannedStep[];
  };
  /** Leader: a transition finished. `phase` is `complete`, `stopped` (failed) or `superseded` (aborted). */
  'transition-ended': {
    readonly transition: string;
    readonly phase: string;
    readonly done: number;
    readonly failed: number;
    readonly tookMs: number;
    /** The first instances whose start has run, with or without success; absent before version 0.11.0. */
    readonly started?: readonly string[];
  };
  /** Local node: a resource operation finished. Recurring ones are logged only when their result changes. */
  'operation-ended': {
    readonly resource: string;
    readonly operation: string;
    readonly node: string;
    /** Null if the node ran the operation on its own initiative. */
    readonly transition: string | null;
    readonly intervalMs: number;
    readonly rcCode: number;
    /** The exit code that was expected. @default 0 */
    readonly targetRc?: number;
    readonly opStatus: number;
    readonly failed: boolean;
    readonly tookMs: number;
    /** The exit reason reported by the agent. */
    readonly reason: string | null;
    /** The tail of the agent's standard error; absent if it was empty. */
    readonly output?: string;
  };
  /** Local node: an operation failed in a way that counts as a resource failure. */
  'operation-failed': {
    readonly resource: string;
    readonly operation: string;
    readonly intervalMs: number;
    readonly rcCode: number;
    readonly opStatus: number;
    readonly reason: string | null;
  };
  /** Local node: a process of an unmonitored resource exited, for example during maintenance. */
  'process-ended': { readonly resource: string; readonly node: string };
  /** Local node: another program deleted a virtual IP, and the node has put it back. */
  'address-restored': { readonly resource: string; readonly node: string };
  /** Local node: a fence agent run finished. */
  'fence-run-ended': {
    readonly target: string;
    readonly device: string;
    readonly action: string;
    /** Set if the action `on` switches a host on, instead of unfencing it. */
    readonly isPowerOn?: true;
    readonly node: string;
    readonly ok: boolean;
    readonly tookMs: number;
    /** The agent's output, truncated to a limit. */
    readonly output: string;
  };
  /** Leader: a fence request has started. */
  fencing: {
    readonly target: string;
    readonly targetIncarnation: number;
    readonly action: string;
    readonly requestedBy: string;
    readonly reason: string;
  };
  /** Leader: fencing was confirmed. */
  fenced: {
    readonly target: string;
    readonly targetIncarnation: number;
    readonly device: string | null;
    readonly action: string;
  };
  'daemon-exited': { readonly node: string; readonly reason: string };
  /** Leader: a lost node has had the time to stop all its resources, or else its watchdog has reset it. */
  'watchdog-expired': { readonly target: string; readonly targetIncarnation: number };
  /** Local node: the daemon exits in a stop of the whole cluster. The `unconfirmed` nodes may still run resources. */
  'cluster-stopped': { readonly unconfirmed: readonly string[] };
  /** Local node: the daemon exits cleanly. */
  'node-stopped': { readonly node: string };
  /** Leader: a fence request failed. */
  'fencing-failed': {
    readonly target: string;
    readonly targetIncarnation: number;
    readonly action: string;
    readonly reason: string;
  };
  /** Leader: a node was declared lost. With `unsafe`, its resources are recovered without fencing. */
  'member-lost': {
    readonly node: string;
    readonly incarnation: number;
    readonly unsafe: boolean;
    /** How long the node had been silent; absent if this leader never had contact with it. */
    readonly silentMs?: number;
  };
  /** Leader: an incarnation of a node was admitted to the cluster. */
  'member-admitted': { readonly node: string; readonly incarnation: number };
  /** Leader: a node left cleanly. */
  'member-left': { readonly node: string; readonly incarnation: number };
  /** Leader: a node's store was found to have been rolled back. */
  'member-outdated': { readonly node: string; readonly problem: string };
  /** Local node: the leader changed. Every node logs this; `leader` is null if none is known. */
  'leader-changed': { readonly leader: string | null; readonly term: number };
  /** Local node: the leader that this node followed in `term` stopped responding, without handing over or leaving. */
  'leader-lost': { readonly leader: string; readonly term: number };
  /** Local node: this node had quorum, and now reaches no leader and too few voters. `missing` are the others. */
  'quorum-lost': { readonly node: string; readonly term: number; readonly missing: readonly string[] };
  /** Local node: this node has quorum, for the first time in its incarnation or after a loss. */
  'quorum-reached': {
    readonly node: string;
    readonly term: number;
    /** How long the node was without quorum; absent for the first quorum of an incarnation. */
    readonly lostForMs?: number;
  };
  /** Local node: a new incarnation has started. */
  booted: { readonly node: string; readonly incarnation: number };
  /** Local node: this node continues as the sole voter of a two-voter cluster. */
  'sole-voter': { readonly target: string; readonly device?: string | null };
  /** Local node: a tie between two voters could not be broken, so neither may continue alone. */
  'tie-unbroken': { readonly target: string; readonly method?: string | null };
  /** Local node: a resource is stopped or demoted because this node has lost quorum. */
  'quorum-loss-stop': { readonly resource: string };
  'quorum-loss-demote': { readonly resource: string };
  /** Leader: a resource that must run only once is active more than once. */
  'running-twice': { readonly resource: string; readonly node: string };
  /** Local node: it starts a service that prefers availability on its own initiative. */
  takeover: { readonly resource: string; readonly node: string };
  /** Local node: it does not take over a service, because another host answers for an address. */
  'takeover-withheld': { readonly resource: string };
  /** Local node: a service that prefers availability ran on several nodes, and this one gives way. */
  overlap: { readonly resource: string; readonly node: string; readonly nodes: readonly string[] };
  /** Local node: a drill that this node ran or refused has finished. */
  'drill-ended': { readonly [Name in keyof DrillReport]: DrillReport[Name] };
  /** Leader, or a node without quorum: an incident was opened. */
  'incident-opened': { readonly incident: Incident };
  /** Local node: an operator has acknowledged an incident. */
  'incident-acknowledged': { readonly incident: Incident };
  /** Leader, or the node on which an acknowledgement closed it: an incident is over. */
  'incident-resolved': { readonly incident: Incident };
  /** Leader: all nodes were down, and the cluster has recovered. `id` is that of the incident. */
  'cluster-outage': { readonly id: string };
  /** Leader: resources that were down run again, or are no longer expected to. */
  'outages-ended': { readonly outages: readonly Outage[] };
  /** Local node: this node has been fenced but is still running. */
  'fenced-alive': Readonly<Record<string, never>>;
}

/** The name of a cluster event. */
export type EventName = keyof EventFields;

/** A cluster event with typed fields, discriminated by `event`. */
export type TypedEvent = {
  readonly [Name in EventName]: Omit<ClusterEvent, 'event' | 'fields'> & {
    readonly event: Name;
    readonly fields: EventFields[Name];
  };
}[EventName];

/** Fields that an event of this name must have. */
export type FieldsOf<Name extends string> = Name extends EventName
  ? EventFields[Name]
  : Readonly<Record<string, unknown>>;

/** The event names at run time. The type makes the compiler check that none is missing. */
const NAMES: Readonly<Record<EventName, true>> = {
  audit: true,
  attributes: true,
  transition: true,
  'transition-ended': true,
  'operation-ended': true,
  'operation-failed': true,
  'process-ended': true,
  'address-restored': true,
  'fence-run-ended': true,
  fencing: true,
  fenced: true,
  'daemon-exited': true,
  'watchdog-expired': true,
  'cluster-stopped': true,
  'node-stopped': true,
  'fencing-failed': true,
  'member-lost': true,
  'member-admitted': true,
  'member-left': true,
  'member-outdated': true,
  'leader-changed': true,
  'leader-lost': true,
  'quorum-lost': true,
  'quorum-reached': true,
  booted: true,
  'sole-voter': true,
  'tie-unbroken': true,
  'quorum-loss-stop': true,
  'quorum-loss-demote': true,
  'running-twice': true,
  takeover: true,
  'takeover-withheld': true,
  overlap: true,
  'drill-ended': true,
  'incident-opened': true,
  'incident-acknowledged': true,
  'incident-resolved': true,
  'cluster-outage': true,
  'outages-ended': true,
  'fenced-alive': true,
};

/** Returns whether an event is one of those listed in `EventFields`. */
export function isTypedEvent(event: ClusterEvent): event is TypedEvent {
  return Object.hasOwn(NAMES, event.event);
}
