import type { Logger, LogRecord } from '@holdfast/ports';
import { pino } from 'pino';
import { takeJournalStream, withPriority } from './journal-priority.ts';
import { LogFile, STANDARD_OUTPUT } from './log-file.ts';

export interface DaemonLogger extends Logger {
  /** Writes buffered records synchronously before the process exits. */
  flush(): void;
  /** Reopens the log file after rotation. */
  reopen(): void;
  /** The reason that writes currently fail; undefined if they succeed. */
  readonly problem: string | undefined;
}

export interface DaemonLoggerOptions {
  /** The minimum level that is logged. */
  readonly level: string;
  /** The file to append to; null for standard output. */
  readonly file: string | null;
  /** Fields added to every record: node and pid. */
  readonly base: Readonly<Record<string, unknown>>;
  /** Receives the messages that cannot go to the log itself: that writes are failing or have recovered. */
  readonly notifyStatus: (text: string) => void;
}

/** Creates a logger that writes one JSON record per line: level, time (epoch ms), event, msg and fields. */
export function createDaemonLogger({ level, file, base, notifyStatus }: DaemonLoggerOptions): DaemonLogger {
  const destination = new LogFile({
    path: file,
    onProblem: (problem) => notifyStatus(`running, but cannot write the log: ${problem}`),
    onRepaired: (lost) => {
      notifyStatus('logging has resumed');
      log({
        level: 'warn',
        event: 'log-gap',
        message: `${lost} log records were lost before this one`,
        fields: { lost },
      });
    },
  });
  const isJournal = takeJournalStream(process.env, STANDARD_OUTPUT) && file === null;
  const logger = pino(
    { level, base: { ...base }, formatters: { level: (label) => ({ level: label }) }, messageKey: 'msg' },
    { write: (line: string) => destination.write(isJournal ? withPriority(line) : line) },
  );
  const log = ({ level: of, event, fields, message }: LogRecord) => logger[of]({ event, ...fields }, message);
  return {
    log,
    flush: () => destination.flush(),
    reopen: () => destination.reopen(),
    get problem() {
      return destination.problem;
    },
  };
}
