import { useRealTimeScheduling } from '@holdfast/executor';
import { CATALOGUE, EXIT, HoldfastError } from '@holdfast/model';
import { AssertionFailure } from '@holdfast/ports';
import { loadLocalConfiguration } from '../configuration/local-configuration.ts';
import { keepGroupForSocket } from '../configuration/operators-group.ts';
import { createDaemonLogger, type DaemonLogger } from '../logging/pino-logger.ts';
import { Daemon } from './daemon.ts';
import { asDiskError } from './disk-error.ts';
import type { NodeAdapters } from './node-adapters.ts';
import { ServiceManager } from './service-manager.ts';
import { shareNameLookups } from './shared-name-lookups.ts';

/** A detection timeout below this needs real-time scheduling. Milliseconds. */
const REAL_TIME_BELOW_MS = 1000;

/**
 * Runs the daemon in this process, with configuration, logging, signals and exit codes. SIGTERM and SIGINT start a
 * clean shutdown, and a second one exits at once. SIGHUP reopens the log file. An error of the node core, the store or
 * the watchdog logs a fatal record and exits, because a node in an unknown state must not keep running. Other uncaught
 * exceptions are only reported: safety never depends on an adapter making progress, and an exit gets the node fenced.
 */
export async function runDaemon(configurationPath: string, adapters: NodeAdapters): Promise<void> {
  let logger: DaemonLogger | undefined;
  const manager = new ServiceManager();
  shareNameLookups();
  let running: Daemon | undefined;
  let isExiting = false;
  const fatal = (thrown: unknown): void => {
    if (isExiting) return;
    isExiting = true;
    const error = asDiskError(thrown);
    logFatal(error, logger);
    // A node whose identity another host uses must not speak for it.
    if (!running || /^MEMBER_(COPIED|REPLACED)$/.test(codeOf(error))) process.exit(exitCodeOf(error));
    void running.announceExit(messageOf(error)).finally(() => process.exit(exitCodeOf(error)));
  };
  const uncaught = (error: unknown): void => {
    if (!running || error instanceof AssertionFailure) fatal(error);
    else running.faults.report('a background task', error);
  };
  process.on('uncaughtException', uncaught);
  process.on('unhandledRejection', uncaught);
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
    let hasAskedForRealTime = configuration.detectionTimeoutMs < REAL_TIME_BELOW_MS;
    const daemon = new Daemon({
      configuration,
      adapters,
      logger,
      socketGroup,
      notifyStatus: (status) => manager.notify(status),
      onStopped: (exitCode) => {
        flushed.flush();
        if (!isExiting) process.exit(exitCode);
      },
      onFatal: fatal,
      onDetectionTimeout: (timeoutMs) => {
        if (hasAskedForRealTime || timeoutMs >= REAL_TIME_BELOW_MS) return;
        hasAskedForRealTime = true;
        requestRealTime(flushed, true);
      },
    });
    stopOnSignals(daemon, flushed);
    await daemon.start();
    running = daemon;
    if (configuration.detectionTimeoutMs < REAL_TIME_BELOW_MS) requestRealTime(flushed);
  } catch (error) {
    fatal(error);
  }
}

function logFatal(error: unknown, logger: DaemonLogger | undefined): void {
  logger?.log({
    level: 'fatal',
    event: 'daemon-failed',
    message: messageOf(error),
    fields: {
      code: codeOf(error),
      ...(error instanceof AssertionFailure ? { details: error.details } : {}),
      stack: error instanceof Error ? error.stack : undefined,
    },
  });
  logger?.flush();
  process.stderr.write(`${describe(error)}\n`);
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

function requestRealTime(logger: DaemonLogger, isMainThreadOnly = false): void {
  const problem = useRealTimeScheduling(isMainThreadOnly);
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
