import type { OperationRecord } from '@holdfast/model';
import type { FieldIndexes, FieldMap } from './field-map.ts';

const TEXTS = {
  transitionKey: 'transition-key',
  transitionMagic: 'transition-magic',
  exitReason: 'exit-reason',
  onNode: 'on_node',
  opDigest: 'op-digest',
  opRestartDigest: 'op-restart-digest',
  opForceRestart: 'op-force-restart',
  opSecureDigest: 'op-secure-digest',
  opSecureParams: 'op-secure-params',
  migrateSource: 'migrate_source',
  migrateTarget: 'migrate_target',
} as const;
const NUMBERS = {
  lastRcChange: 'last-rc-change',
  lastRun: 'last-run',
  execTimeMs: 'exec-time',
  queueTimeMs: 'queue-time',
} as const;
const OPERATION = {
  id: 'id',
  operation: 'operation',
  operationKey: 'operation_key',
  intervalMs: 'interval',
  callId: 'call-id',
  rcCode: 'rc-code',
  opStatus: 'op-status',
} as const;

type OperationField = keyof typeof OPERATION | keyof typeof TEXTS | keyof typeof NUMBERS;

/** The `lrm_rsc_op` attribute name for each field of an operation record. */
export const OPERATION_FIELDS: Readonly<Record<OperationField, string>> = {
  ...OPERATION,
  ...TEXTS,
  ...NUMBERS,
};

type OperationFieldMap = FieldMap<OperationField>;
type OperationFieldIndexes = FieldIndexes<OperationField>;
type Extra = Readonly<Record<string, string>> | undefined;
type Writable<T> = { -readonly [K in keyof T]: T[K] };

/** Builds an operation record from the attribute values of a tag, which must have an `operation`. */
export function readOperation(
  fieldMap: OperationFieldMap,
  values: readonly string[],
  resource: string,
): OperationRecord {
  const { places } = fieldMap;
  const record = new ParsedOperation(places, values, resource);
  const extra = withInvalidNumbers(record, places, values, fieldMap.extra(values));
  if (extra !== undefined) record.extra = extra;
  return record;
}

/**
 * A parsed operation record. There can be hundreds of thousands, so this is a class that assigns field by field:
 * objects that grow after creation take several times the time and memory.
 */
class ParsedOperation implements Writable<OperationRecord> {
  id: string;
  operation: string;
  operationKey: string;
  intervalMs: number;
  callId: number;
  rcCode: number;
  opStatus: number;
  declare transitionKey?: string;
  declare transitionMagic?: string;
  declare exitReason?: string;
  declare onNode?: string;
  declare lastRcChange?: number;
  declare lastRun?: number;
  declare execTimeMs?: number;
  declare queueTimeMs?: number;
  declare opDigest?: string;
  declare opRestartDigest?: string;
  declare opForceRestart?: string;
  declare opSecureDigest?: string;
  declare opSecureParams?: string;
  declare migrateSource?: string;
  declare migrateTarget?: string;
  declare extra?: Readonly<Record<string, string>>;

  constructor(at: OperationFieldIndexes, values: readonly string[], resource: string) {
    this.id = at.id < 0 ? '' : (values[at.id] as string);
    this.operation = values[at.operation] as string;
    this.intervalMs = integerAt(values, at.intervalMs) ?? 0;
    this.operationKey =
      at.operationKey < 0
        ? `${resource}_${this.operation}_${this.intervalMs}`
        : (values[at.operationKey] as string);
    this.callId = integerAt(values, at.callId) ?? 0;
    this.rcCode = integerAt(values, at.rcCode) ?? 0;
    this.opStatus = integerAt(values, at.opStatus) ?? -2;
    if (at.transitionKey >= 0) this.transitionKey = values[at.transitionKey] as string;
    if (at.transitionMagic >= 0) this.transitionMagic = values[at.transitionMagic] as string;
    if (at.exitReason >= 0) this.exitReason = values[at.exitReason] as string;
    if (at.onNode >= 0) this.onNode = values[at.onNode] as string;
    if (at.opDigest >= 0) this.opDigest = values[at.opDigest] as string;
    if (at.opRestartDigest >= 0) this.opRestartDigest = values[at.opRestartDigest] as string;
    if (at.opForceRestart >= 0) this.opForceRestart = values[at.opForceRestart] as string;
    if (at.opSecureDigest >= 0) this.opSecureDigest = values[at.opSecureDigest] as string;
    if (at.opSecureParams >= 0) this.opSecureParams = values[at.opSecureParams] as string;
    if (at.migrateSource >= 0) this.migrateSource = values[at.migrateSource] as string;
    if (at.migrateTarget >= 0) this.migrateTarget = values[at.migrateTarget] as string;
    const change = integerAt(values, at.lastRcChange);
    if (change !== undefined) this.lastRcChange = change;
    const run = integerAt(values, at.lastRun);
    if (run !== undefined) this.lastRun = run;
    const exec = integerAt(values, at.execTimeMs);
    if (exec !== undefined) this.execTimeMs = exec;
    const queue = integerAt(values, at.queueTimeMs);
    if (queue !== undefined) this.queueTimeMs = queue;
  }
}

const NUMBER_FIELDS = Object.keys(NUMBERS) as (keyof typeof NUMBERS)[];

/** Adds numeric attributes whose values are not valid numbers to the extra attributes. */
function withInvalidNumbers(
  record: OperationRecord,
  places: OperationFieldIndexes,
  values: readonly string[],
  rest: Extra,
): Extra {
  let extra = rest;
  for (const field of NUMBER_FIELDS) {
    const index = places[field];
    if (index < 0 || record[field] !== undefined) continue;
    extra = { ...extra, [NUMBERS[field]]: values[index] as string };
  }
  return extra;
}

const HYPHEN = 45;
const ZERO = 48;

function integerAt(values: readonly string[], index: number): number | undefined {
  return index < 0 ? undefined : integerOf(values[index] as string);
}

/** Parses an integer of up to 15 digits, which a number holds exactly. Returns undefined for anything else. */
function integerOf(text: string): number | undefined {
  const start = text.charCodeAt(0) === HYPHEN ? 1 : 0;
  const digits = text.length - start;
  if (digits < 1 || digits > 15) return undefined;
  let value = 0;
  for (let i = start; i < text.length; i++) {
    const digit = text.charCodeAt(i) - ZERO;
    if (digit < 0 || digit > 9) return undefined;
    value = value * 10 + digit;
  }
  return start === 1 && value > 0 ? -value : value;
}
