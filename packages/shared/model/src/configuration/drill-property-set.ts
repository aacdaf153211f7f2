/** Id of the cluster property set in which drills are stored, to replicate them. Its entries are not options. */
export const DRILLS_SET = 'holdfast-drills';

/** Name of the entry in `DRILLS_SET` that records the running drill. */
export const RUNNING_DRILL = 'drill-running';

/** Name prefix of the scheduled drills in `DRILLS_SET`. */
export const DRILL_CALENDAR_PREFIX = 'drill-calendar-';
