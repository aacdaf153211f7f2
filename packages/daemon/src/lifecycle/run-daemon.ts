import { useRealTimeScheduling } from '@holdfast/executor';
import { CATALOGUE, EXIT, HoldfastError } from '@holdfast/model';
import { AssertionFailure } from '@holdfast/ports';
import { loadLocalConfiguration } from '../configuration/local-configuration.ts';
import { keepGroupForSocket } from '../configuration/operators-group.ts';
import { createDaemonLogger, type DaemonLogger } from '../logging/pino-logger.ts';
import { Daemon } from './daemon.ts';
import { asDiskError } from './disk-error.ts';
import type { MemberAdapters } from './member-adapters.ts';
import { ServiceManager } from './service-manager.ts';
import { shareNameLookups } from './shared-name-lookups.ts';

/** A detection timeout below this needs real-time scheduling. Milliseconds. */
const REAL_TIME_BELOW_MS = 1000;

/**
 * Runs the daemon in this process, with configuration, logging, signals and exit codes. SIGTERM and SIGINT start a
 * clean shutdown, and a second one exits at once. SIGHUP reopens the log file. Any uncaught error logs a fatal record
 * and exits immediately, because a node in an unknown state must not keep running.
 */
export async function runDaemon(configurationPath: string, adapters: MemberAdapters): Promise<void> {
  let logger: DaemonLogger | undefined;
  const manager = new ServiceManager();
  shareNameLookups();
  const fatal = (thrown: unknown): never => {
    const error = asDiskError(thrown);
    const exitCode = exitCodeOf(error);
    if (logger) {
      logger.log({
        level: 'fatal',
        event: 'daemon-failed',
        message: error instanceof Error ? error.message : String(error),
        fields: {
          code: codeOf(error),
          ...(error instanceof AssertionFailure ? { details: error.details } : {}),
          stack: error instanceof Error ? error.stack : undefined,
        },
      });
      logger.flush();
    }
    process.stderr.write(`${describe(error)}\n`);
    process.exit(exitCode);
  };
  process.on('uncaughtException', fatal);
  process.on('unhandledRejection', fatal);
  try {
    const socketGroup = keepGroupForSocket();
    const configuration = loadLocalConfiguration(configurationPath);
    logger = createDaemonLogger({
      level: configuration.logLevel,
      file: configuration.logFile,
      base: { node: configuration.name, pid: process.pid },
      notifyStatus: (text) => manager.notify(text),
    });
    const flushed = logger;
    const daemon = new Daemon({
      configuration,
      adapters,
      logger,
      socketGroup,
      notifyStatus: (status) => manager.notify(status),
      onStopped: (exitCode) => {
        flushed.flush();
        process.exit(exitCode);
      },
      onFatal: fatal,
    });
    stopOnSignals(daemon, flushed);
    await daemon.start();
    if (configuration.detectionTimeoutMs < REAL_TIME_BELOW_MS) requestRealTime(flushed);
  } catch (error) {
    fatal(error);
  }
}

function requestRealTime(logger: DaemonLogger): void {
  const problem = useRealTimeScheduling();
  if (problem === undefined) return;
  const message = `cannot use real-time scheduling (${problem}): on an overloaded host this node may be declared lost`;
  logger.log({ level: 'warn', event: 'real-time-refused', message, fields: { problem } });
}

function stopOnSignals(daemon: Daemon, logger: DaemonLogger): void {
  let signals = 0;
  for (const [signal, number] of [
    ['SIGTERM', 15],
    ['SIGINT', 2],
  ] as const) {
    process.on(signal, () => {
      signals += 1;
      if (signals === 1) {
        daemon.shutdown();
        return;
      }
      const message = `received ${signal} during shutdown: exiting immediately`;
      logger.log({ level: 'warn', event: 'daemon-interrupted', message, fields: {} });
      logger.flush();
      process.exit(128 + number);
    });
  }
  process.on('SIGHUP', () => logger.reopen());
}

function codeOf(error: unknown): string {
  return error instanceof HoldfastError ? error.code : 'ASSERTION';
}

function exitCodeOf(error: unknown): number {
  return error instanceof HoldfastError ? error.exitCode : EXIT.error;
}

function describe(error: unknown): string {
  if (error instanceof HoldfastError) return joinLines(error.message, error.why, error.action);
  const problem = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return joinLines(CATALOGUE.ASSERTION.what.replace('{problem}', problem), CATALOGUE.ASSERTION.action);
}

/** Joins the parts of an error message. An error may have no `why` or `action`, so empty parts are omitted. */
function joinLines(...parts: readonly string[]): string {
  return parts.filter((part) => part !== '').join('\n');
}
