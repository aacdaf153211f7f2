import { listed } from '@holdfast/health';
import type { Logger, LogRecord } from '@holdfast/ports';
import type { EventFields, EventName, Outage } from '@holdfast/protocol';

/** Logs an event for the history. */
export function logEvent<Name extends EventName>(
  logger: Logger,
  level: LogRecord['level'],
  event: Name,
  message: string,
  fields: EventFields[Name],
): void {
  logger.log({ level, event, message, fields });
}

/** Records outages that have ended. */
export function logOutages(logger: Logger, outages: readonly Outage[]): void {
  if (outages.length === 0) return;
  const message = `the outage of ${listed(outages.map(({ resource }) => resource))} is over`;
  logEvent(logger, 'info', 'outages-ended', message, { outages });
}
