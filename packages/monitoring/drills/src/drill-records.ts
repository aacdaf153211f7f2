import {
  type AttributeBlock,
  type Configuration,
  codec,
  DRILL_CALENDAR_PREFIX,
  DRILLS_SET,
  HoldfastError,
  RUNNING_DRILL,
} from '@holdfast/model';
import { DRILL_KINDS, type DrillAuthor, type DrillRecord, type DrillWish } from '@holdfast/protocol';
import { nextTime, type Schedule } from './drill-calendar.ts';

/** A scheduled drill, as stored in the configuration. */
export interface CalendarRecord extends DrillWish, Schedule {
  readonly by: DrillAuthor;
}

/** The running and scheduled drills stored in the configuration. */
export interface DrillRecords {
  readonly running?: DrillRecord;
  /** Scheduled drills, keyed by `RESOURCE-KIND`. */
  readonly calendar: ReadonlyMap<string, CalendarRecord>;
}

const { accepts, lenient, list, number, text } = codec;
const AUTHOR = lenient({ user: text, host: text, command: text });
const RUNNING = lenient({
  id: text,
  by: AUTHOR,
  runner: text,
  beganAtMs: number,
  forecast: list(text),
  source: text,
  homes: list(lenient({ resource: text, node: text })),
  targets: list(text),
});

/** Reads the drill records from the configuration. Malformed values, such as manual edits, are ignored. */
export function drillRecords({ options }: Configuration): DrillRecords {
  const pairs = options.find(({ id }) => id === DRILLS_SET)?.pairs ?? [];
  const calendar = new Map<string, CalendarRecord>();
  let running: DrillRecord | undefined;
  for (const { name = '', value = '' } of pairs) {
    const record = parsed(value);
    if (record === undefined) continue;
    // A drill can be undone without these fields.
    const drill = { beganAtMs: 0, forecast: [], source: '', targets: [], ...record };
    if (name === RUNNING_DRILL && accepts(RUNNING, drill)) running = drill as unknown as DrillRecord;
    else if (name.startsWith(DRILL_CALENDAR_PREFIX) && isCalendarRecord(record))
      calendar.set(name.slice(DRILL_CALENDAR_PREFIX.length), record);
  }
  return { ...(running ? { running } : {}), calendar };
}

/** Returns the configuration with the running drill set to `record`, or cleared if that is null. */
export function withRunning(configuration: Configuration, record: DrillRecord | null): Configuration {
  return withPair(configuration, RUNNING_DRILL, record);
}

/** Returns the configuration with a calendar entry set to `record`, or removed if that is null. */
export function withCalendar(
  configuration: Configuration,
  name: string,
  record: CalendarRecord | null,
): Configuration {
  return withPair(configuration, DRILL_CALENDAR_PREFIX + name, record);
}

/** Validates a drill's resource, kind and probe. @throws HoldfastError REQUEST_INVALID */
export function parseDrillSpec({ resource, kind, probe }: Readonly<Record<string, unknown>>): DrillWish {
  const isNonEmptyString = (value: unknown): value is string => typeof value === 'string' && value !== '';
  const known = DRILL_KINDS.find((each) => each === kind);
  if (!isNonEmptyString(resource) || !isNonEmptyString(probe) || !known)
    throw new HoldfastError('REQUEST_INVALID', {
      problem: 'a drill requires a resource, a kind and a probe',
    });
  return { resource, kind: known, probe };
}

function isCalendarRecord(
  record: Readonly<Record<string, unknown>>,
): record is Record<string, unknown> & CalendarRecord {
  const { when, zone, handledMs, by } = record;
  if (typeof when !== 'string' || typeof zone !== 'string' || !accepts(AUTHOR, by)) return false;
  try {
    nextTime(when, zone, handledMs as number);
    return Number.isFinite(handledMs);
  } catch {
    return false;
  }
}

function withPair(configuration: Configuration, name: string, record: object | null): Configuration {
  const old = configuration.options.find(({ id }) => id === DRILLS_SET);
  const others = configuration.options.filter((each) => each !== old);
  const kept = old?.pairs.filter((each) => each.name !== name) ?? [];
  const added = record === null ? [] : [{ id: `${DRILLS_SET}-${name}`, name, value: JSON.stringify(record) }];
  const pairs = [...kept, ...added];
  const block: AttributeBlock = { id: DRILLS_SET, rules: [], ...old, pairs };
  return { ...configuration, options: pairs.length === 0 ? others : [...others, block] };
}

function parsed(json: string): Record<string, unknown> | undefined {
  try {
    const value = JSON.parse(json) as unknown;
    if (typeof value !== 'object' || value === null) return undefined;
    const record = value as Record<string, unknown>;
    parseDrillSpec(record);
    return record;
  } catch {
    return undefined;
  }
}
