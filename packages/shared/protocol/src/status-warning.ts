/** `critical`: an outage. `warning`: an operator should investigate. `note`: advice, nothing is wrong now. */
export type WarningLevel = 'critical' | 'warning' | 'note';

/** The level of each warning code. docs/reference/metrics-and-alerts.md describes the codes. */
export const WARNING_LEVELS = {
  NO_QUORUM: 'critical',
  NO_LEADER: 'critical',
  NODE_LOST: 'critical',
  MIGRATION_PENDING: 'critical',
  COMMITS_STALLED: 'critical',
  ALL_RESOURCES_STOPPED: 'critical',
  DRBD_SUSPENDED: 'critical',
  DATABASE_LOST_COMMITS: 'critical',
  TICKET_NOT_RELEASED: 'critical',
  QUORUM_AT_RISK: 'warning',
  FENCING_UNCONFIRMED: 'warning',
  FENCING_UNTESTED: 'warning',
  POWER_ON_FAILED: 'warning',
  NO_FENCING: 'warning',
  UNSAFE_RECOVERY: 'warning',
  WITNESS_OBJECT_UNUSABLE: 'warning',
  WITNESS_OBJECT_VANISHED: 'warning',
  CLUSTER_MAINTENANCE: 'warning',
  CLUSTER_STOPPING: 'warning',
  DISK_STALLED: 'warning',
  LINK_STALLED: 'warning',
  DISK_FULL: 'warning',
  PART_FAILED: 'warning',
  DAEMON_EXITED: 'warning',
  STORE_OUTDATED: 'warning',
  ONE_WAY_LINK: 'warning',
  PATH_DOWN: 'warning',
  ADDRESS_OUTDATED: 'warning',
  TIMING_DIFFERS: 'warning',
  CLOCK_SKEW: 'warning',
  REPEATED_RESETS: 'warning',
  NODE_NEVER_JOINED: 'warning',
  POLICY_ENGINE_FAILED: 'warning',
  CONFIGURATION_IGNORED: 'warning',
  FENCING_UNDECIDED: 'warning',
  SHARED_ADDRESS: 'warning',
  SHARED_DATA: 'warning',
  START_REFUSED: 'warning',
  AGENT_BROKEN: 'warning',
  STOP_FENCING_USED: 'warning',
  NO_PROMOTION_SCORE: 'warning',
  RAN_TWICE: 'warning',
  UNIT_UNCONTROLLED: 'warning',
  NODE_NOT_READY: 'warning',
  FILES_DIFFER: 'warning',
  DATABASE_DEGRADED: 'warning',
  REPLICA_WARNING: 'warning',
  DLM_MEMBER_OFFLINE: 'warning',
  TRACKED_CHECK_FAILING: 'warning',
  ADDRESS_SET_INCOMPLETE: 'warning',
  AGENT_DEGRADED: 'warning',
  DRBD_STANDALONE: 'warning',
  DRBD_DISCONNECTED: 'warning',
  DRBD_RESYNCING: 'warning',
  DRBD_DISK_DEGRADED: 'warning',
  DRBD_STATE_UNKNOWN: 'warning',
  DRBD_UNFENCED: 'warning',
  TICKET_LAPSED: 'warning',
  BOOTH_SILENT: 'warning',
  CERTIFICATE_EXPIRING: 'warning',
  ALERT_UNDELIVERED: 'warning',
  EARLY_WARNING: 'warning',
  LOG_UNWRITABLE: 'warning',
  DRAIN_FAILED: 'warning',
  NODE_DRAINING: 'note',
  MAINTENANCE_ENDS: 'note',
  TWO_VOTERS: 'note',
  UPGRADE_INCOMPLETE: 'note',
} as const satisfies Record<string, WarningLevel>;

/** The stable name of a kind of warning. */
export type WarningCode = keyof typeof WARNING_LEVELS;

/** A status warning for programs, which should use the code, level and subjects because the text may change. */
export interface StatusWarning {
  /** A newer leader may send other codes. */
  readonly code: WarningCode;
  readonly level: WarningLevel;
  readonly nodes: readonly string[];
  readonly resources: readonly string[];
  /** The entry of `warnings` that this describes. */
  readonly text: string;
  /** The part of `text` that gives the cause, for clients that show it next to the resource. */
  readonly cause?: string;
  /** The start of `text`, which states what is wrong. Absent if that is the whole text. */
  readonly fact?: string;
  /** The sentences of `text` that say what to do, apart from `remedy`. */
  readonly advice?: string;
  /** The command with which `text` ends. */
  readonly remedy?: Remedy;
  /** Tells this warning from others of its code, if its subjects do not. It does not change with the text. */
  readonly key?: string;
  /** Set if the warning only records a past event: its time in epoch milliseconds. An acknowledgement removes it. */
  readonly atMs?: number;
}

/** Identifies a warning across status reports. The nodes of one about a resource change as its instances move. */
export function warningKey({ code, key, nodes, resources }: StatusWarning): string {
  return [code, ...(key !== undefined ? [key] : resources.length > 0 ? resources : nodes)].join(' ');
}

/** A command that resolves a problem or shows its details. */
export interface Remedy {
  /** The arguments of `holdfast`. A word in capitals is a placeholder. */
  readonly arguments: readonly string[];
  /** What must be true before the command is run. Wherever the command is shown, this must be shown with it. */
  readonly precondition?: string;
  /** What the command is for, such as "To turn it off". */
  readonly purpose?: string;
}

/** Returns the command line of a remedy, without its precondition. */
export function commandOf(remedy: Remedy): string {
  return ['holdfast', ...remedy.arguments].join(' ');
}

/** Returns the sentences of a warning or problem that precede its command, including the lead-in to that command. */
export function proseOf(fact: string, { advice, remedy }: Pick<StatusWarning, 'advice' | 'remedy'>): string {
  const leadIn = remedy?.precondition ?? remedy?.purpose;
  return [fact, advice, leadIn && `${leadIn}:`].filter(Boolean).join(' ');
}

/** Builds a warning with the level of its code. */
export function statusWarning(
  code: WarningCode,
  fact: string,
  about: Partial<Omit<StatusWarning, 'code' | 'level' | 'text' | 'fact'>> = {},
): StatusWarning {
  const text = `${proseOf(fact, about)}${about.remedy ? ` ${commandOf(about.remedy)}` : ''}`;
  const level = WARNING_LEVELS[code];
  return { code, level, nodes: [], resources: [], ...about, text, ...(text === fact ? {} : { fact }) };
}

/** Builds the warning about a part of the daemon that has thrown an exception. */
export function partFailedWarning(node: string, part: string, problem: string): StatusWarning {
  const fact = `An internal error occurred in ${part} on ${node} (${problem.slice(0, 200)}).`;
  const purpose = 'Undo any change that may have caused it, and send a bug report with the output of';
  return statusWarning('PART_FAILED', `${fact} That part is retried, and services keep running.`, {
    nodes: [node],
    cause: part,
    remedy: { purpose, arguments: ['report'] },
  });
}

interface WarningFields {
  readonly warnings: readonly string[];
  readonly warningDetails?: readonly StatusWarning[];
  readonly advice?: readonly string[];
}

/** Builds the fields of a status report that carry these warnings. */
export function warningFields(warningDetails: readonly StatusWarning[]): Required<WarningFields> {
  return {
    warnings: warningDetails.map(({ text }) => text),
    warningDetails,
    advice: warningDetails.filter(({ level }) => level === 'note').map(({ text }) => text),
  };
}

/** Returns the warnings of a status. */
export function warningsOf({ warningDetails = [] }: WarningFields): StatusWarning[] {
  return [...warningDetails];
}
