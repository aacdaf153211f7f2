/** Input of the built-in alert program: JSON on standard input. */
export interface AlertMessage {
  readonly by: 'webhook' | 'mail';
  readonly recipient: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly cluster: string;
  /** The member that tells it. */
  readonly member: string;
  readonly events: readonly {
    readonly id: string;
    readonly kind: string;
    readonly atMs: number;
    readonly node: string;
    readonly text: string;
    readonly fields: Readonly<Record<string, string>>;
  }[];
}

/** One line for each event, with its time. */
export function linesOf({ events }: AlertMessage): string[] {
  return events.map(({ atMs, text }) => `${new Date(atMs).toISOString()} ${text}`);
}

/** True of what somebody should get up for: a loss, fencing, an operation that failed. Pacemaker's words tell. */
export function isBad({ kind, fields }: AlertMessage['events'][number]): boolean {
  if (kind === 'node') return fields.desc === 'lost';
  return kind === 'fencing' || (kind === 'resource' && fields.rc !== fields.target_rc);
}
