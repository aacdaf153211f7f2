import type { Incident } from '@holdfast/protocol';
import type { IncidentPhase } from '../alert-event.ts';

/** Input of the built-in alert program: JSON on standard input. */
export interface AlertMessage {
  /** The path of the alert. */
  readonly by: 'webhook' | 'mail' | 'slack' | 'alertmanager' | 'pagerduty';
  readonly recipient: string;
  /** The addresses of a mail's recipient that still lack the events. @default all */
  readonly addresses?: readonly string[];
  readonly attributes: Readonly<Record<string, string>>;
  readonly cluster: string;
  /** Distinguishes the incidents of clusters that have the same name. */
  readonly clusterUuid?: string;
  /** Name of the sending node. */
  readonly member: string;
  readonly events: readonly {
    readonly id: string;
    readonly kind: string;
    readonly atMs: number;
    readonly node: string;
    readonly text: string;
    readonly fields: Readonly<Record<string, string>>;
    /** For the kind `incident`. Such an event is the only one in its message. */
    readonly incident?: Incident;
    readonly phase?: IncidentPhase;
  }[];
}

/** Output of the built-in alert program if the receiver has given details of a failure: JSON on standard output. */
export interface Refusal extends Partial<RefusedAddresses> {
  /** Whether the receiver refuses this message, and would accept others. */
  readonly isInvalid?: boolean;
  /** Whether the receiver would not accept any other message either. */
  readonly isUnavailable?: boolean;
  readonly retryAfterMs?: number;
}

/** The addresses that a mail server has refused. */
export interface RefusedAddresses {
  /** Addresses refused temporarily (4xx). */
  readonly deferred: readonly string[];
  /** Addresses refused permanently (5xx). */
  readonly rejected: readonly string[];
}

/** The parts of a mail that depend on what it reports. */
export interface MailContent {
  readonly subject: string;
  readonly text: string;
  readonly messageId?: string;
  readonly inReplyTo?: string;
  readonly references?: string;
}

/** Formats each event as one line with a timestamp. */
export function linesOf({ events }: AlertMessage): string[] {
  return events.map(({ atMs, text }) => `${new Date(atMs).toISOString()} ${text}`);
}

/** Whether the event needs an operator's attention: a lost node, fencing or a failed operation. */
export function isSevere({ kind, fields }: AlertMessage['events'][number]): boolean {
  if (kind === 'node') return fields.desc === 'lost';
  return kind === 'fencing' || (kind === 'resource' && fields.rc !== fields.target_rc);
}

/** Returns the incident that the message reports, or undefined if it reports ordinary events. */
export function incidentOf({ events }: AlertMessage): Incident | undefined {
  return events[0]?.incident;
}

/** Escapes the characters with which Slack marks links and mentions, such as `<!channel>`. */
export function escapeForChat(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}
