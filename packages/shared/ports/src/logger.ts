/** The severity of a log record. `fatal` is logged just before the daemon exits. */
export type LogLevel = 'debug' | 'info' | 'warn' | 'error' | 'fatal';

/** One structured log record. Fields carry ids: resource, node, transition, term, incarnation. */
export interface LogRecord {
  readonly level: LogLevel;
  /** Stable name, e.g. `member-lost`. */
  readonly event: string;
  readonly message: string;
  readonly fields: Readonly<Record<string, unknown>>;
}

/** A sink for log records. It never throws. */
export interface Logger {
  log(record: LogRecord): void;
}
