/** Id of the set of cluster options that stores drills, so that they are replicated. Its names are not options. */
export const DRILLS_SET = 'holdfast-drills';

/** Name of the record of the running drill in that set. */
export const RUNNING_DRILL = 'drill-running';

/** Prefix of the names of scheduled drills in that set. */
export const DRILL_CALENDAR_PREFIX = 'drill-calendar-';
