/** The deadline of something that is not scheduled: later than every time. */
export const NEVER = Number.POSITIVE_INFINITY;
