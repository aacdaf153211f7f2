/*
 * A timer's record is a cluster option that tells the next node from when on the timer owes its runs. Its value is the
 * time of the last run, or of the first start, in epoch seconds. A second number is the time at which the record
 * expires.
 */

/**
 * Lowest feature level at which every node keeps the records. An older node would leave one outdated, and a run would
 * be repeated.
 */
export const TIMER_RECORDS_LEVEL = 11;

/** The property set of the records. Sharing one with the options would make the writes conflict with an operator's. */
export const TIMER_RECORDS_SET = 'holdfast-timers';

const PREFIX = 'last-run-of-';

/** Returns the name of the record of a timer unit. It is also valid in an id and in the name of a unit. */
export function timerRecordName(unit: string): string {
  return PREFIX + unit.replace(/[^\w.-]/g, (char) => `.${char.charCodeAt(0)}.`);
}

export function isTimerRecord(name: string): boolean {
  return name.startsWith(PREFIX) && name.endsWith('.timer');
}
