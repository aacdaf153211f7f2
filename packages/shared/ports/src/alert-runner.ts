export interface AlertRun {
  /** Path of the program. */
  readonly file: string;
  /** @default none */
  readonly args?: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** Data for standard input. @default empty */
  readonly input?: string;
  readonly timeoutMs: number;
  /** Longer output loses its middle. @default 16 KiB */
  readonly maxOutputBytes?: number;
  /** Whether the program prints its own error message, to which exit code 1 adds nothing. @default false */
  readonly printsErrors?: boolean;
  /** Whether root refuses a program that another user can replace. @default false */
  readonly isSecure?: boolean;
  /** Receives the program's standard output before the run resolves. */
  readonly onOutput?: (stdout: string) => void;
  /** The date(1) format of CRM_alert_timestamp, which is built from the _epoch and _usec variables. @default unset */
  readonly timestampFormat?: string;
}

/** Runs alert agents as local processes. */
export interface AlertRunner {
  start(): void;
  /** Resolves to an error message, or undefined on success, within the timeout plus the time to kill. */
  run(run: AlertRun): Promise<string | undefined>;
  /** Kills the running agents. */
  stop(): Promise<void>;
}
