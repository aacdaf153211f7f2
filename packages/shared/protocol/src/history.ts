import { BUNDLE_PART_SUFFIX } from '@holdfast/model';
import type { ClusterEvent } from './cluster-event.ts';

/**
 * The request protocol over which nodes replicate and query history: HistoryMessage. Responses are strings: raw journal
 * lines for `events`, base64 for `input`, the JSON of a base and its changes for `version`, and the JSON of MemberFacts
 * for `support`. The response is empty if the node does not have the data.
 */
export const HISTORY_PROTOCOL = '/holdfast/history/1';

/** An event as stored in the history. */
export interface HistoryEvent extends ClusterEvent {
  /** The event's id, which is the same on every node. */
  readonly id: string;
  /** The node that logged the event. */
  readonly from: string;
}

/** A filter for history events. */
export interface HistoryQuery {
  /** Start of the time range in epoch milliseconds; both ends are inclusive. */
  readonly sinceMs: number;
  readonly untilMs: number;
  /** Selects only the events that contain one of these strings. @default all events */
  readonly words?: readonly string[];
  /** Selects only the events that have one of these resources or nodes as a whole name. @default all events */
  readonly names?: readonly string[];
}

/** Returns the pattern of a whole name: `web` matches in `web:1` and `web-podman-1`, but not in `web-backup`. */
export function wholeName(name: string): RegExp {
  const escaped = RegExp.escape(name);
  return new RegExp(`(^|[^\\w.-])${escaped}(${BUNDLE_PART_SUFFIX})?($|[^\\w.-]|\\.($|[^\\w]))`);
}

/** Response of POST /v1/history. */
export interface HistoryReport {
  /** Oldest first. */
  readonly events: readonly HistoryEvent[];
  /** The nodes that responded. */
  readonly heard: readonly string[];
  /** The nodes that did not respond, or were not queried because they are offline or gone. */
  readonly unheard: readonly string[];
  /** The `unheard` nodes whose events are replicated on other nodes. */
  readonly copied?: readonly string[];
  /** Whether older events were omitted because the response reached its size limit. */
  readonly isCut: boolean;
}

/** Body of POST /v1/history/version: the configuration version to reconstruct. */
export interface VersionRequest {
  readonly version: number;
}

/** Response of POST /v1/history/version. */
export interface VersionReport {
  /** JSON of a RevisionedConfiguration. */
  readonly base: unknown;
  /** ConfigurationChanges as JSON, to be applied to `base` in order. */
  readonly changes: readonly unknown[];
}

/** A history request between nodes. */
export type HistoryMessage =
  /** Replicates journal lines to the receiver, so that they survive the loss of the sender. */
  | { readonly kind: 'keep'; readonly lines: string }
  /** Replicates the input of a transition, compressed and base64-encoded. */
  | { readonly kind: 'keepInput'; readonly transition: string; readonly packed: string }
  | ({ readonly kind: 'events' } & HistoryQuery)
  | { readonly kind: 'input'; readonly transition: string }
  | { readonly kind: 'version'; readonly version: number }
  /** Requests a node's diagnostics and log for a support bundle: MemberFacts. */
  | {
      readonly kind: 'support';
      readonly sinceMs: number;
      readonly untilMs: number;
      /** Maximum number of log characters to return. @default 4 Mi, which is also the upper limit */
      readonly logChars?: number;
    };

/** One node's diagnostics, as shown by `holdfast report`. */
export interface MemberFacts {
  readonly name: string;
  /** The Holdfast version. */
  readonly version: string;
  /** Host details: Node.js and operating system versions, memory, load and similar. */
  readonly machine: Readonly<Record<string, string | number>>;
  /** The daemon's log for the requested period, with secrets redacted; only the tail if it is too long. */
  readonly log: string;
  /** The reason that the log is missing or incomplete; null if it is complete. */
  readonly logProblem: string | null;
}

/** Body of POST /v1/support: the period for which logs are collected. */
export interface SupportRequest {
  readonly sinceMs: number;
  readonly untilMs: number;
}

/** Response of POST /v1/support, by node; null for a node that did not respond. */
export interface SupportReport {
  readonly members: Readonly<Record<string, MemberFacts | null>>;
}
