import type { AgentsReport, MachinesReport, StatusReport } from '@holdfast/client';
import type { WatchdogKind } from '@holdfast/model';
import { type CheckSubject, type CodeWith, FINDINGS, type WarningLevel } from '@holdfast/protocol';

/** The codes that `cluster check` can print. */
export type CheckCode = CodeWith<{ checkSubject: CheckSubject }>;

/** The result of one check. */
export interface Finding {
  /** The severity. `advice` means that the cluster works but could be safer. */
  readonly level: 'good' | 'advice' | 'problem';
  readonly subject: CheckSubject;
  /** Absent if the level is `good`. */
  readonly code?: CheckCode;
  readonly text: string;
  /** The suggested fix. */
  readonly action?: string;
}

/** Returns the level of a finding that has this level in the catalogue or the status. */
export function checkLevel(level: WarningLevel): Finding['level'] {
  return level === 'note' ? 'advice' : 'problem';
}

/**
 * Builds a finding with the subject and the usual level of its code.
 * @param action the fix, or null if the text says it all. The default is the remedy in the catalogue.
 */
export function finding(code: CheckCode, text: string, action: string | null = usualAction(code)): Finding {
  const { level, checkSubject: subject } = FINDINGS[code];
  return { level: checkLevel(level), subject, code, text, ...(action !== null && { action }) };
}

/** Returns a passing finding, noting the nodes that did not respond. */
export function good(subject: CheckSubject, text: string, unheard: readonly string[] = []): Finding {
  const rest = unheard.length === 0 ? '' : ` (unknown for ${listOf(unheard)})`;
  return { level: 'good', subject, text: `${text}${rest}` };
}

export function listOf(names: readonly string[]): string {
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}

/** Turns the Markdown sentence of the catalogue into a clause for the terminal. */
function usualAction(code: CheckCode): string {
  const { remedy } = FINDINGS[code];
  return `${remedy.charAt(0).toLowerCase()}${remedy.slice(1, -1)}`.replaceAll('`', '');
}

export interface CheckInput {
  readonly status: StatusReport;
  readonly machines: MachinesReport;
  /** The result of running the agents' metadata action on every node; absent if it was not run. */
  readonly agents?: Pick<AgentsReport, 'unreadable' | 'unheard'>;
  /** Number of alerts in the configuration; absent if unknown. */
  readonly alerts?: number;
  /** Whether `fencing-watchdog-timeout` is set; absent if unknown. */
  readonly hasWatchdogTimeout?: boolean;
  /** The value of `fencing-watchdog`; absent if it is unknown or not set. */
  readonly watchdogKind?: WatchdogKind | undefined;
}
