import type { AgentsReport, MachinesReport, StatusReport } from '@holdfast/client';

/** The result of one check. */
export interface Finding {
  /** The severity. `advice` means that the cluster works but could be safer. */
  readonly level: 'good' | 'advice' | 'problem';
  readonly subject: string;
  readonly text: string;
  /** The suggested fix. */
  readonly action?: string;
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
}
